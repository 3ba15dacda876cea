/** The settings of a heater that is switched through Zigbee2MQTT. */
export const ZIGBEE = {
  topic: "zigbee2mqtt/heater/set",
  state_topic: "zigbee2mqtt/heater",
  on_text: '{"state":"ON","on_time":{seconds}}',
  off_text: "OFF",
  safe: "off",
} as const;
