/**
 * The sensor platforms that can deliver the office's own measurements. The others read fixed
 * fields, which have no names.
 */
export const NAMED_PLATFORMS = ["ads1115", "esphome", "mqtt_sensor", "push", "serial"];
