# The folder on your own computer with the packages, and the version to install. Without a version it
# is the newest one in the folder.
watercooler_deb_dir: "{{ playbook_dir }}"
watercooler_version: ""

# The name and room of the Pi. An empty room means the name of the Pi, without -pi.
watercooler_name: "{{ inventory_hostname_short }}"
watercooler_room: ""

# A join code, from "watercooler pis add --uses N", or "new" for the first Pi of an office. Without
# one, a Pi makes an office if it sees none, and otherwise waits for "watercooler join".
watercooler_join_code: ""

# Pis on other networks as host:port, because mDNS can't find them.
watercooler_peers: []

# Other keys of watercooler.yaml, such as api.
watercooler_config: {}

# The devices, rooms and settings of the whole office, as "watercooler settings export" prints them.
# They are imported through the last Pi that is on. All Pis that they name must be in the office.
watercooler_office: {}

# Whether to remove what is missing from a section of watercooler_office, such as a device.
watercooler_prune: false

# The address to check after the installation. Leave it empty if api.listen is off.
watercooler_health_url: http://127.0.0.1:8080/v1/health

# The configuration file of the service.
watercooler_file_path: /etc/watercooler/watercooler.yaml
