// Advice on connecting popular sensors that have no platform of their own. It is shown when someone
// enters the name of such a sensor as the platform.

const RADAR =
  "An LD2410 doesn't need a serial port. Connect its OUT pin to a GPIO pin, and add it as a " +
  "motion sensor (gpio)";
const MHZ19 =
  "An MH-Z19 can't be read directly. Connect it to a board that prints lines of JSON (serial)";
const DHT =
  "For a DHT22 or DHT11 on pin 15, add dtoverlay=dht11,gpiopin=22 to /boot/firmware/config.txt " +
  "and restart the Pi. The sensor is then added automatically";
const SENSE_HAT =
  "The Pi's own heat distorts a Sense HAT's readings. Use an SHT4x or AHT20 on a cable instead";

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/^(hlk-?)?ld241\d/i, RADAR],
  [/^mh[-_]?z1\d/i, MHZ19],
  [/^(dht-?(11|21|22)?|am230[12])$/i, DHT],
  [/^sense[-_ ]?hat/i, SENSE_HAT],
];

/** Returns the advice for a name such as `ld2410b` or `MH-Z19`, or undefined if there is none. */
export function adviceForChip(name: string): string | undefined {
  return ADVICE.find(([names]) => names.test(name))?.[1];
}
