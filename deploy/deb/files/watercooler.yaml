# The configuration of Watercooler. "man watercooler.yaml" describes all keys. All are optional.
# After a change: sudo watercooler doctor config && sudo systemctl reload-or-restart watercooler

# The folder for the Pi's key and data. The service can't write anywhere else.
data: /var/lib/watercooler

# Default: the host name, and a room named after it.
#node:
#  name: meeting-room-pi
#  room: meeting-room

# The addresses for other Pis and for the dashboard. Pis on the same network find each other.
#mesh:
#  listen: "0.0.0.0:7946"
#  peers: []
#api:
#  listen: "[::]:8080"

# Devices, rules and other settings of the whole office are not in this file. Set them on the
# dashboard, or with "watercooler device" and "watercooler settings".
