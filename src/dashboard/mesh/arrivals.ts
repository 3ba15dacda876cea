// Follows each Pi's latest reading, so that the pictures of the mesh can light a Pi up when one
// arrives. Nothing in those pictures moves unless a Pi has really sent something.

import { useRef } from "preact/hooks";
import { oncePer } from "#base/once-per";
import { SECOND_MS } from "#base/time/time";
import type { ReadingDocument, RoomReadingDocument } from "#office/rooms/schemas";
import { listReadings } from "#office/rooms/shared/document-readings";
import type { LiveOffice } from "../connection/office.ts";

/** A Pi's latest reading. */
export interface Arrival {
  /** When the reading was measured, in RFC 3339. It tells one reading from the next. */
  readonly at: string;
  /** The same moment on the clock of `performance.now()`. */
  readonly measuredMs: number;
  /** Whether the reading arrived while the picture was on the screen. */
  readonly isNew: boolean;
}

/** Only a reading this young lights its Pi up. An older one is merely news to this page. */
const NEW_MS_MAX = 10 * SECOND_MS;
const NO_READINGS: readonly ReadingDocument[] = [];
const receivedMsOf = oncePer((_readings: readonly ReadingDocument[]) => performance.now());

/**
 * Returns the latest reading of each Pi that has any, by its ID. The rooms' live values lack some
 * sensors, such as meters, so a page that shows ages also passes the answer of `GET /v1/readings`.
 */
export function useArrivals(
  { rooms }: LiveOffice,
  loaded = NO_READINGS,
): ReadonlyMap<string, Arrival> {
  const { current: arrivals } = useRef(new Map<string, Arrival>());
  const { current: openedMs } = useRef(performance.now());

  const note = ({ node, at, age_s }: RoomReadingDocument, receivedMs: number) => {
    const measuredMs = receivedMs - age_s * SECOND_MS;
    const known = arrivals.get(node);
    if (known !== undefined && (at === known.at || measuredMs <= known.measuredMs)) return;

    const isRecent = measuredMs > Math.max(openedMs, performance.now() - NEW_MS_MAX);
    arrivals.set(node, { at, measuredMs, isNew: isRecent && !document.hidden });
  };

  for (const room of rooms.values()) {
    for (const reading of listReadings(room)) {
      // A value that combines the sensors of several Pis doesn't say which of them was the latest.
      const isFromOnePi = reading.sensors.every((name) => name.startsWith(`${reading.node_name}/`));
      if (isFromOnePi) note(reading, room.receivedMs);
    }
  }
  for (const reading of loaded) note(reading, receivedMsOf(loaded));
  return arrivals;
}
