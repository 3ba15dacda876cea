# Watercooler's configuration for this Pi. All keys are optional. See "man watercooler.yaml".
# After you edit this file, check it and apply your changes:
#   sudo watercooler doctor config && sudo systemctl reload-or-restart watercooler

# The folder for this Pi's key and data. The service isn't allowed to write anywhere else.
data: /var/lib/watercooler

# By default, both the Pi and its room are named after the host name.
#node:
#  name: meeting-room-pi
#  room: meeting-room

# The addresses on which this Pi listens for other Pis and serves the dashboard. Pis on the same
# network discover each other automatically, so you rarely need to list any peers.
#mesh:
#  listen: "0.0.0.0:7946"
#  peers: []
#api:
#  listen: "[::]:8080"

# Devices, rules and other settings that apply to the whole office don't belong in this file.
# Change them on the dashboard, or with "watercooler devices" and "watercooler settings".
