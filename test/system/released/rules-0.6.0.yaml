access: {}
calendars: {}
chat: {}
comfort_range: {}
devices:
  box:
    name: Box
    node: lab-pi
    platform: push
    room: lab
  climate:
    name: Climate
    node: lab-pi
    platform: bme280
    room: hall
  fan:
    kind: ventilation
    name: Fan
    node: lab-pi
    platform: simulated_switch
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
  airing:
    above: 1200
    kind: co2
    room: lab
    switch: ventilation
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
    kind: co2
    say: Open a window.
thermostat: {}
updates: {}
week: {}
