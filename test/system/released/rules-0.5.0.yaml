access: {}
calendars: {}
chat: {}
devices:
  box:
    name: Box
    pi: lab-pi
    platform: push
    room: lab
  climate:
    name: Climate
    pi: lab-pi
    platform: bme280
    room: hall
  fan:
    kind: ventilation
    name: Fan
    pi: lab-pi
    platform: simulated_switch
    room: lab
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
  stuffy:
    above: 1000
    kind: co2
    say: Open a window.
thermostat: {}
updates: {}
week: {}
