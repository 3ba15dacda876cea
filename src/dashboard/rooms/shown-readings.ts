// Chooses the readings that stand for a room, so that its card, its wall tile and its page agree on
// which one comes first.

import { isOfType } from "#base/problems/fault";
import { ROOM_KINDS } from "#base/readings/kind";
import type { RoomDocument } from "#office/rooms/schemas";
import { sensorName } from "#office/rooms/shared/sensor-name";
import type { ProblemList } from "../problems/reader-problems.ts";
import type { LocaleFormat, ReadingKind } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";

/** The kinds of reading that people look for most often. */
const FIRST_KINDS: readonly ReadingKind[] = [
  "temperature",
  "co2",
  "humidity",
  "sound",
  "motion",
  "contact",
  "light",
];
/** The order in which a room's readings are shown. */
export const KIND_ORDER = [...new Set([...FIRST_KINDS, ...ROOM_KINDS])];

export type RoomReading = RoomDocument["readings"][string];
export type Measurement = NonNullable<RoomDocument["measurements"]>[number];

export interface KindReading {
  readonly kind: ReadingKind;
  readonly reading: RoomReading;
  /** The name of a custom measurement, which belongs to one device rather than to the room. */
  readonly label?: string;
}

interface ShownValues {
  /** The value in large type. It is only undefined if the room has no reading at all. */
  readonly main: KindReading | undefined;
  /** The readings and the custom measurements besides the main value. */
  readonly readings: readonly KindReading[];
  readonly measurements: readonly Measurement[];
}

/** Chooses a room's main value: its first reading, else a custom measurement, and else motion. */
export function shownValues(room: RoomDocument, problems: ProblemList): ShownValues {
  const { measurements = [] } = room;
  const [first, ...readings] = shownReadings(room, problems);
  if (first !== undefined) return { main: first, readings, measurements };

  const [own, ...others] = measurements;
  if (own !== undefined) {
    const main = { kind: own.kind, reading: staleIfOffline(own, problems), label: own.label };
    return { main, readings, measurements: others };
  }

  const { motion } = room.readings;
  const main = motion && { kind: "motion" as const, reading: staleIfOffline(motion, problems) };
  return { main, readings, measurements };
}

/**
 * Returns a room's readings, the most important first. Motion is left out, because the room's state
 * already says whether it is free.
 */
export function shownReadings(
  { readings }: RoomDocument,
  problems: ProblemList,
): readonly KindReading[] {
  return KIND_ORDER.flatMap((kind) => {
    const reading = readings[kind];
    if (reading === undefined || kind === "motion") return [];
    return [{ kind, reading: staleIfOffline(reading, problems) }];
  });
}

/** An offline Pi's reading is stale at once, although thermostats use it for a few more seconds. */
function staleIfOffline(reading: RoomReading, problems: ProblemList): RoomReading {
  const isOffline = problems.some(
    (problem) =>
      problem.subject.id === reading.node &&
      isOfType(problem, "pi-offline", "pi-stopped", "pi-restarting"),
  );
  return isOffline ? { ...reading, stale: true } : reading;
}

/** Returns what a reading measures, such as "Humidity", "Door" or "Tank level". */
export function useReadingTitle({ kind, reading: { mounted_on }, label }: KindReading): string {
  const { t, format } = useLocale();
  return label ?? (mounted_on ? t(`contacts.${mounted_on}`) : format.kindTitle(kind));
}

/** Returns the tooltip of a reading, which names its sensors and its time. */
export function sourceText({ sensors, at }: RoomReading, format: LocaleFormat): string {
  return `${sensors.map(sensorName).join(", ")}, ${format.clock(at)}`;
}
