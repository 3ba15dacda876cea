/** The texts for adding a device, and of its form. They are loaded with those views. */
export const addEnglish = {
  whichKind: "Not listed? Choose what you have",
  /** A title, and one line. */
  kinds: {
    thermometer: ["Thermometer or air sensor", "Temperature, humidity, CO₂ or dust"],
    motion: ["Motion sensor", "Tells whether a room is free"],
    contact: ["Window or door sensor", "An open window pauses the heating"],
    plug: ["Plug or relay", "Switches a heater, a fan or a lamp"],
    valve: ["Radiator valve", "Gives a room a thermostat, by Zigbee"],
    infrared: ["Air conditioner", "By ESPHome, Zigbee or infrared"],
    own: ["Your own board or script", "ESP32, Arduino, a chip, or values by HTTP"],
  },
  whichWay: "How does it connect?",
  ifNotFound: "If the Pis don't find it",
  ways: {
    bluetooth: ["Bluetooth", "Runs on a battery and needs no hub, such as Shelly BLU"],
    zigbee: ["Zigbee", "Through Zigbee2MQTT, such as Sonoff, Aqara or IKEA"],
    wifi: ["Wi-Fi", "Such as Shelly or ESPHome. The Pis find it."],
    bus: ["Wired to a Pi", "Such as AHT20, SHT41, BME280, DHT22, SCD41 or DS18B20"],
    motion: ["Wired to a Pi", "AM312 or HC-SR501 on a pin"],
    window: ["Wired window contact", "A reed contact on a pin of a Pi"],
    door: ["Wired door contact", "A reed contact on a pin of a Pi"],
    door_counter: ["Door counter", "Two light beams on a Pi that count people"],
    relay: ["Relay on a Pi", "Wired to a pin, only for low voltage"],
    serial: ["Serial board", "ESP32, Arduino or Pico on USB"],
    tasmota: ["Tasmota plug", "On Wi-Fi. You enter its address."],
    shelly: ["Shelly plug", "Enter its address"],
    shelly_sensor: ["Shelly sensor", "Enter its address"],
    esphome: ["ESPHome sensor", "Enter its address"],
    dongle: ["ESPHome (recommended)", "A small Wi-Fi board sets its mode and its temperature."],
    esphome_climate: ["ESPHome air conditioner", "Enter its address"],
    airgradient: ["AirGradient", "Enter its address"],
    http: ["Switch with URLs", "One URL for on, one for off"],
    mqtt: ["MQTT switch", "Enter its topics"],
    ir: ["Infrared", "A Pi with an infrared LED sends the codes of the remote."],
    push: ["Values from a script", "Sent by HTTP"],
    i2c: ["I2C chip", "Choose the chip, such as ADS1115"],
  },
  /** The steps that let the Pis find a device. The other ways have a form. */
  steps: {
    bluetooth: [
      "Put in its battery, and hold it near a Pi. You don't have to pair it.",
      "Make it send: press its button, move in front of it, or open the window.",
      "Tap it below, then tap its room. If it does not appear, check that Bluetooth is on in " +
        "that Pi.",
    ],
    zigbee: [
      "Zigbee needs a USB stick, Zigbee2MQTT and an MQTT broker. Enter the broker once, under " +
        "Setup, Connections.",
      "In Zigbee2MQTT, switch on “Home Assistant”. You don't need Home Assistant itself.",
      "In Zigbee2MQTT, choose “Permit join”. Then hold the device's button until it blinks.",
      "Tap it below, then tap its room.",
    ],
    wifi: [
      "Connect it to the network of the Pis, with its own app or page.",
      "Tap it below, then tap its room. If it is in another network, go back and enter its " +
        "address.",
    ],
    dongle: [
      "Get a board for your model: a dongle for its Wi-Fi socket, such as SLWF-01 for Midea, or " +
        "an ESP32 with an infrared sender. Only a dongle knows what the unit really does.",
      "Install ESPHome with the “climate” platform of your brand, and connect the board to the " +
        "network of the Pis. A unit on your MQTT broker is found too.",
      "Tap it below, then tap its room. With an encryption key, add it twice: it first appears " +
        "as a sensor, which you can remove afterwards.",
    ],
    bus: [
      "Switch the Pi off, wire the sensor, and switch the Pi on again.",
      "The Pi uses a sensor that it knows by itself: look under Devices. If one needs a further " +
        "step, it appears below.",
      "Only for a DHT22 or DHT11: connect its data wire to pin 15, add the line " +
        "“dtoverlay=dht11,gpiopin=22” to /boot/firmware/config.txt, and restart the Pi.",
    ],
  } as Readonly<Record<string, readonly string[]>>,
  enterBroker: "Enter the broker",
  /** A title and help for each setting, by `NAME` or `PLATFORM.NAME`. */
  fields: {
    platform: ["Chip"],
    pi: ["Pi", "The Pi that it is connected to, or that usually switches it."],
    place: ["Room", "Choose one, or type a new name."],
    name: ["Name"],
    kind: ["What it is for"],
    mounted_on: ["Window or door", "For a contact. Only an open window pauses the heating."],
    pin: ["Pin"],
    pin_outside: ["Pin of the outer beam"],
    pin_inside: ["Pin of the inner beam"],
    inverted: ["Inverted"],
    "relay.inverted": ["On at a low level", "Many relay boards say “low level trigger”."],
    pull: ["Pull resistor", "A contact to ground needs “up”."],
    chip: ["GPIO chip", "Only if the pin is not on the Pi's header."],
    path: ["Serial port", "A name in /dev/serial/by-id stays the same after a restart."],
    address: ["Address"],
    mac: ["MAC address"],
    channel: ["Channel", "The first one is 0."],
    on_url: ["URL for on", "If the device has a timer, write {seconds} for its time."],
    off_url: ["URL for off"],
    on_code: [
      "Code for on",
      "Such as nec:0x40bf, or a line from “ir-ctl --receive”. Both codes together can have " +
        "about 3,900 characters. For longer ones, use an ESPHome board.",
    ],
    off_code: ["Code for off"],
    for_rooms: ["Shared by these rooms", "A boiler or pump runs while one of them needs it."],
    safe: ["State after a failure"],
    i2c_bus: ["I2C bus"],
    discovery_id: ["Identifier on the broker"],
    sends: ["When it sends", "A sensor that sends only changes may be silent for days."],
    entity: ["Part of the device", "Such as switch_l2, for its second relay."],
    "esphome_climate.entity": ["Name in ESPHome", "In lower case, such as air_conditioner."],
    may_heat: ["Also heats", "Otherwise the thermostat uses it only to cool."],
    regulates_in: [
      "Mode in which it keeps a temperature",
      "Look up the model. Most use “heat”, but Eurotronic and some Tuya stay fully open in it.",
    ],
    "bluetooth.mac": ["Bluetooth address"],
    key: ["Key", "Only for a device that encrypts its values."],
  } as Readonly<Record<string, readonly [title: string, help?: string]>>,
  sends: { regularly: "Regularly", changes: "Only changes" },
  pin: "pin",
  tapPin: "choose one",
  headerHelp: "Hold the Pi with its pins at the right and its card slot at the top.",
  usedBy: (device: string) => `used by ${device}`,
  neededFor: (bus: string) => `needed for ${bus}`,
  onAtStart: "on while the Pi starts",
  useOtherPin: "A pin without a note is safer.",
};
