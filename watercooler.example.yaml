# An example configuration file for one Pi. All keys are optional, and the values shown here are
# not necessarily the defaults. See docs/configuration.md for a description of every key.
# To check a file for errors, run: watercooler doctor config FILE
node:
  name: meeting-room-pi
  room: meeting-room
mesh:
  listen: "0.0.0.0:7946"
  # If the Pis don't discover each other, list the others here, such as ["192.168.1.20:7946"].
  peers: []
  discovery: auto # auto or off
api:
  listen: "[::]:8080"
  # To use HTTPS, uncomment these lines. See docs/security.md for details.
  # https:
  #   listen: "[::]:8443"
  #   certificate_file: /etc/watercooler/https.crt
  #   key_file: /etc/watercooler/https.key
# Watercooler looks for hosts on the network to tell who is in the office. See docs/security.md.
neighbours:
  read: true
  # By default, only private subnets are scanned, and only if Watercooler is installed as a service.
  # scan: no

# Devices, rules and other settings that apply to the whole office don't belong in this file.
# Change them on the dashboard, or with "watercooler devices" and "watercooler settings".
