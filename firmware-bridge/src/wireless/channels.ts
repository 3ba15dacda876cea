// A device can have several values of one kind, such as a temperature and a dew point. One counts.

import { groupBy } from "#base/group-by";
import { isKind, type Kind } from "#base/readings/kind";

/** The setting `channels`: the name of the value that a person chose, by kind. */
export type ChosenChannels = Readonly<Partial<Record<Kind, string>>>;

/** The values of one kind that a person can choose from. */
export interface ChannelChoice {
  readonly kind: Kind;
  readonly names: readonly string[];
  /** Missing: none counts until a person chooses. */
  readonly used?: string | undefined;
}

export interface NamedChannel {
  readonly kind: string;
  /** It passes `isName`. */
  readonly name: string;
  /** The device has it, but we can't read it. Another one must not take its place unasked. */
  readonly isUnread?: boolean;
}

/** The kinds that describe a room's air, light and sound, with the words for their plain value. */
const AMBIENT: Readonly<Record<string, RegExp>> = {
  temperature: /temp(?:erature|c)?$/,
  humidity: /hum(?:idity)?$/,
  pressure: /pres(?:sure)?$/,
  co2: /(?:co2|carbon.dioxide)$/,
  pm25: /pm.?2.?5$/,
  voc: /voc(?:.index)?$/,
  sound: /(?:sound|noise)$/,
  light: /(?:illuminance|light|lux)$/,
};
/** Computed values, settings and chips have the class and the unit of a measurement too. */
const NOT_MEASURED = [
  /(?:dew|frost|set).?point|heat.?index|humidex|wind.?chill|wet.?bulb|apparent|feels.?like/,
  /(?:^|[_-])(?:dew|absolute|target|threshold|offset|calibration|cpu|mcu|chip)(?:$|[_-])/,
  /[_-](?:min|max)$|^(?:min|max)[_-](?:temp|hum)/,
];

export const isAmbient = (kind: string) => Object.hasOwn(AMBIENT, kind);
export const isMeasurement = (name: string) => !NOT_MEASURED.some((one) => one.test(name));

/**
 * At most one channel of each kind: the chosen one, or else the plain one. If several ambient
 * values compete, none counts. Of other kinds the first does. `choices` has the kinds for which
 * there is something to choose.
 */
export function pickChannels<T extends NamedChannel>(all: readonly T[], chosen: ChosenChannels) {
  const picked: T[] = [];
  const choices: ChannelChoice[] = [];
  for (const [kind, siblings] of groupBy(all, (one): string => one.kind)) {
    const readable = siblings.filter(({ isUnread }) => !isUnread);
    if (!isKind(kind) || readable.length === 0) continue;

    const usual = isAmbient(kind) ? plainOf(kind, siblings) : readable[0];
    const wanted = chosen[kind] ?? usual?.name;
    const used = readable.find(({ name }) => name === wanted);
    if (used !== undefined) picked.push(used);
    if (used !== undefined && readable.length === 1) continue;
    choices.push({ kind, names: readable.map(({ name }) => name), used: used?.name });
  }
  return { picked, choices };
}

/** Like `pickChannels`, but it keeps all meters, contacts and motion sensors. */
export function pickAmbient<T extends NamedChannel>(all: readonly T[], chosen: ChosenChannels) {
  const ambient = all.filter(({ kind }) => isAmbient(kind));
  const { picked, choices } = pickChannels(ambient, chosen);
  return { picked: all.filter((one) => !isAmbient(one.kind) || picked.includes(one)), choices };
}

/** The only measurement, or the one that is named like its kind after a prefix that all share. */
function plainOf<T extends NamedChannel>(kind: Kind, siblings: readonly T[]): T | undefined {
  const measured = siblings.filter(({ name }) => isMeasurement(name));
  if (measured.length === 1) return measured[0];

  return measured.find(({ name }) => {
    const at = AMBIENT[kind]?.exec(name)?.index;
    return at !== undefined && measured.every((other) => other.name.startsWith(name.slice(0, at)));
  });
}
