access: {}
advice:
  damp:
    above: 70
    kind: humidity
    say: Dry the room.
  stuffy:
    above: 1000
    for: 5min
    hysteresis: 100
    kind: co2
    say: Open a window.
announce:
  hook:
    gets:
      - alerts
    to: webhook
    url: (set http://127.0.0.1:19420)
calendars: {}
chat: {}
devices:
  box:
    name: Box
    offsets:
      temperature: -0.5
    pi: lab-pi
    platform: push
    room: lab
  heater:
    address: 127.0.0.1:19421
    kind: heating
    longest_run: 2h
    name: Heater
    pi: lab-pi
    platform: shelly
    room: lab
history: {}
influx: {}
mqtt: {}
neighbours: {}
occupancy: {}
office:
  quiet: 20:00-07:00
  time_zone: Europe/Lisbon
presence:
  away_after: 20min
rooms:
  lab:
    floor: "1"
    thermostat:
      mode: "off"
      usual: 22
thermostat:
  saving: 15
week: {}
