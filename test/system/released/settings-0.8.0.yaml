access: {}
calendars: {}
chat: {}
comfort_range: {}
devices:
  box-gtmh:
    name: Box
    node: lab-pi
    platform: push
    room: lab
heartbeat: {}
history: {}
influx: {}
mqtt: {}
neighbours: {}
notifications: {}
occupancy: {}
office: {}
presence:
  away_after: 20min
rooms: {}
rules:
  frost:
    below: 5
    each_sensor: true
    for: 2min
    hysteresis: 1
    kind: temperature
    say: There is a risk of frost.
    severity: critical
  leak:
    above: 0
    each_sensor: true
    kind: leak
    say: There is a water leak.
    severity: critical
  overheating:
    above: 38
    each_sensor: true
    for: 2min
    hysteresis: 1
    kind: temperature
    say: The room is overheating.
    severity: critical
  stuffy:
    above: 1000
    for: 5min
    hysteresis: 100
    kind: co2
    say: Open a window.
thermostat: {}
updates: {}
week: {}
