// Some names in a sensor's settings can pass to other hardware. Linux hands out `/dev/ttyUSB0` and
// `iio:device0` in order of arrival, and Tasmota numbers its probes anew when one of them fails. A
// room could then be heated according to another room's thermometer. So at its first reading, a
// driver pins such a name to one that lasts, and only uses that one from then on.

import { splitList } from "#base/readings/lines/fields";
import type { LineOptions } from "#base/readings/lines/read-line";

/** The pinned names of one device. They are kept until the setting with the name is changed. */
export interface LastingNames {
  /** Returns the lasting name to which a name from the settings is pinned. */
  get(name: string): string | undefined;
  /** Pins a name, unless it is already pinned. */
  pin(name: string, lastingName: string): void;
}

/** Returns options that read the pinned fields, and that pin a numbered probe when they find it. */
export function withLastingFields<Options extends LineOptions>(
  options: Options,
  names: LastingNames | undefined,
): Options {
  if (names === undefined || options.field === undefined) return options;

  const fields = splitList(options.field).map((field) => names.get(field) ?? field);
  return { ...options, field: fields.join(", "), onNumberedProbe: names.pin };
}
