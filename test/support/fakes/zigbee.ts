import type { FakeBroker } from "./broker.ts";

/** An entity as `COMPONENT/OBJECT`, and the fields that are its own. */
type Entities = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

const measuring = (device_class: string, unit: string) => ({
  device_class,
  unit_of_measurement: unit,
});
const BATTERY = {
  "sensor/battery": { ...measuring("battery", "%"), entity_category: "diagnostic" },
  "sensor/voltage": { ...measuring("voltage", "mV"), entity_category: "diagnostic" },
  "sensor/linkquality": { unit_of_measurement: "lqi", entity_category: "diagnostic" },
};
const STATE = '{{ value_json["state"] }}';

/** In the shape in which Zigbee2MQTT 2.14 announces them. `@` stands for the device's topic. */
export const ZIGBEE_MODELS = {
  thermometer: {
    "sensor/temperature": measuring("temperature", "°C"),
    "sensor/external_temperature": measuring("temperature", "°C"),
    "sensor/pressure": measuring("atmospheric_pressure", "kPa"),
    ...BATTERY,
  },
  window: {
    "binary_sensor/battery_low": {
      device_class: "battery",
      entity_category: "diagnostic",
      payload_on: true,
      payload_off: false,
    },
    "binary_sensor/contact": { device_class: "door", payload_on: false, payload_off: true },
    "sensor/device_temperature": {
      ...measuring("temperature", "°C"),
      entity_category: "diagnostic",
    },
    ...BATTERY,
  },
  motion: {
    "binary_sensor/occupancy": { device_class: "occupancy", payload_on: true, payload_off: false },
    ...BATTERY,
  },
  plug: {
    "switch/switch": { command_topic: "@/set", value_template: STATE },
    "switch/switch_protect": { command_topic: "@/set/protect" },
    "sensor/power": measuring("power", "W"),
    "sensor/energy": measuring("energy", "kWh"),
    "sensor/temperature": measuring("temperature", "°C"),
  },
  lamp: { "light/light": { command_topic: "@/set", value_template: undefined } },
} satisfies Readonly<Record<string, Entities>>;

/** A Tuya TS011F, which has a timer and a power-on state. */
export const TUYA_PLUG = {
  "switch/switch": { command_topic: "@/set", value_template: STATE },
  "number/countdown": {
    command_topic: "@/set/countdown",
    min: 0,
    max: 43_200,
    unit_of_measurement: "s",
  },
  "select/power_outage_memory": {
    command_topic: "@/set/power_outage_memory",
    entity_category: "config",
    options: ["on", "off", "restore"],
  },
} satisfies Entities;

export const zigbeeAddress = (number: number) => `0x00124b${String(number).padStart(10, "0")}`;
export const zigbeeId = (number: number) => `zigbee2mqtt_${zigbeeAddress(number)}`;

/** The discovery topics and messages of a device. */
export function zigbeeDiscovery(number: number, name: string, entities: Entities) {
  const topic = `zigbee2mqtt/${name}`;
  return Object.entries(entities).map(([entity, own]) => {
    const [component, object] = entity.split("/");
    const message = {
      availability: ["zigbee2mqtt/bridge/state", `${topic}/availability`].map((one) => ({
        topic: one,
        value_template: "{{ value_json.state }}",
      })),
      availability_mode: "all",
      device: { identifiers: [zigbeeId(number)], model_id: "M1", name },
      origin: { name: "Zigbee2MQTT" },
      state_topic: topic,
      value_template: `{{ value_json["${object}"] }}`,
      ...own,
    };
    const text = JSON.stringify(message).replaceAll("@", topic);
    return [`homeassistant/${component}/${zigbeeAddress(number)}/${object}/config`, text] as const;
  });
}

export function announceZigbee(
  broker: FakeBroker,
  ...device: Parameters<typeof zigbeeDiscovery>
): void {
  for (const [topic, text] of zigbeeDiscovery(...device)) broker.publish(topic, text, "retained");
}
