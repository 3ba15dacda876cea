// The record of sent announcements. Alerts and the weekly report both work the same way: one
// Pi compares the topics that were announced with the present, sends the difference, and writes the
// new list of topics.

import { utf8 } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import type { Content } from "./notifier.ts";
import { RECORD_ID_MAX, REPLACED_MAX, TOPIC_BYTES_MAX, TOPICS_BYTES_MAX } from "./tables.ts";

/** A row of `announcedTable`. */
export interface AnnouncementRecord {
  readonly id: number;
  /** The ids of the records that its writer knew. They no longer count. */
  readonly replaces: readonly number[];
  readonly topics: readonly string[];
}

export interface RecordOfPi extends AnnouncementRecord {
  readonly by: NodeId;
}

/** A change of the announced topics. */
export interface News {
  readonly begun: readonly string[];
  readonly ended: readonly string[];
  /** Makes its message. Without this, only the record changes. */
  readonly content?: () => Content | Promise<Content>;
}

/** Whether this Pi sends a destination's messages now, or would take over from the Pi that does. */
export type AnnouncerRole = "announcer" | "standby";

export interface NewsSource {
  /** Keeps times, so that any Pi can take over. Every Pi calls it, and before each `next`. */
  watch?(told: readonly string[], nowMs: Millis, role: AnnouncerRole): void;
  /** Finds the next news, from the announced topics. Only the Pi that announces calls it. */
  next(told: readonly string[], nowMs: Millis): News | undefined;
}

/**
 * The records that count. There are several if both parts of a partitioned office have announced.
 */
export function currentRecords(records: readonly RecordOfPi[]): readonly RecordOfPi[] {
  return records.filter(({ id }) => !records.some(({ replaces }) => replaces.includes(id)));
}

export function toldTopics(records: readonly RecordOfPi[]): readonly string[] {
  return [...new Set(currentRecords(records).flatMap(({ topics }) => topics))];
}

/**
 * The Pi that announces. The last one goes on while it is able to, so a Pi that comes back does not
 * take over with old knowledge.
 */
export function announcerOf(
  records: readonly RecordOfPi[],
  able: readonly NodeId[],
): NodeId | undefined {
  const writers = currentRecords(records).flatMap(({ by }) => (able.includes(by) ? by : []));
  return (writers.length > 0 ? writers : able).toSorted()[0];
}

/** The record that replaces all known ones. `random` is in [0, 1). */
export function recordAfter(
  records: readonly RecordOfPi[],
  { begun, ended }: News,
  random: number,
): AnnouncementRecord {
  const kept = toldTopics(records).filter((topic) => !ended.includes(topic));
  const ids = new Set([...currentRecords(records), ...records].map(({ id }) => id));
  return {
    id: Math.floor(random * RECORD_ID_MAX),
    replaces: [...ids].slice(0, REPLACED_MAX),
    topics: fitting([], [...new Set([...kept, ...begun])]),
  };
}

/** The new topics for which a record has space. Others wait, or they would be repeated for ever. */
export function fitting(told: readonly string[], wanted: readonly string[]): readonly string[] {
  const sizeOf = (topic: string) => utf8(topic).length + 2;
  let bytes = told.reduce((sum, topic) => sum + sizeOf(topic), 0);
  return wanted.filter((topic) => {
    bytes += sizeOf(topic);
    return bytes <= TOPICS_BYTES_MAX && sizeOf(topic) <= TOPIC_BYTES_MAX;
  });
}
