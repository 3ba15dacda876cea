access:
  visitors: view
advice:
  cold:
    below: 17
    for: 10min
    kind: temperature
    say: It is cold in here.
  fan:
    above: 1000
    kind: co2
    room: meeting-room
    switch: ventilation
  stuffy:
    above: 1000
    for: 5min
    hysteresis: 100
    kind: co2
    say: Open a window.
announce:
  broker:
    to: mqtt
  facilities:
    gets:
      - alerts
      - report
    to: webhook
    url: (set https://hooks.example)
calendars:
  titles: true
chat: {}
devices:
  air:
    name: Air
    pi: hall-pi
    platform: push
    room: meeting-room
  board:
    address: 118
    name: Board
    pi: lab-pi
    platform: bme280
  cooler:
    kind: cooling
    name: Cooler
    pi: hall-pi
    platform: simulated_switch
  door:
    kind: contact
    name: Door
    pi: hall-pi
    pin: 17
    platform: gpio
    pull: up
  fan:
    kind: ventilation
    name: Fan
    pi: hall-pi
    platform: simulated_switch
    room: meeting-room
  heater:
    address: 127.0.0.1:9
    kind: heating
    longest_run: 2h
    name: Heater
    pi: lab-pi
    platform: tasmota
  lab-climate:
    name: Lab climate
    offsets:
      temperature: -0.5
    pi: lab-pi
    platform: push
    temperature:
      filters:
        - median: 5
history: {}
influx: {}
mqtt:
  password: (set)
  url: mqtt://127.0.0.1:9
  username: pi
neighbours: {}
occupancy: {}
office:
  language: en
  time_zone: Europe/Lisbon
presence:
  away_after: 20min
rooms:
  hall:
    bookable: false
    floor: "1"
    thermostat:
      mode: "off"
      usual_cooling: 25
  lab:
    building: North
    floor: "2"
    sensors:
      temperature: lab-climate
    thermostat:
      hours:
        friday: 07:00-15:00
        monday: 07:00-15:00
        saturday: closed
        sunday: closed
        thursday: 07:00-15:00
        tuesday: 07:00-15:00
        wednesday: 07:00-15:00
      mode: heat
      usual: 20.5
  meeting-room:
    calendar: (set)
    floor: "1"
    name: Sala de reuniões
  store: {}
thermostat:
  head_start: 45min
updates: {}
week: {}
