watercooler:
  vars:
    ansible_user: pi
    watercooler_deb_dir: ../../dist/packages
    # From "watercooler pis add --uses 3 --expires 1d". Pis that are already in an office ignore it.
    watercooler_join_code: ""
    # Or from a file: "{{ lookup('file', 'office.yaml') | from_yaml }}"
    watercooler_office:
      devices:
        kitchen-motion: { platform: gpio, name: Motion, node: kitchen-pi, pin: 17, kind: motion }
      presence:
        away_after: 20min
  hosts:
    meeting-room-pi.local:
      watercooler_room: meeting-room
    kitchen-pi.local:
      watercooler_room: kitchen
    hall-pi.local:
