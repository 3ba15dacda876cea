// Extracts the bookings from iCalendar text (RFC 5545), including the occurrences of recurring
// events.
//
// We give ical.js one event at a time, so that a broken event doesn't affect the others and memory
// use stays low. Recurrence rules are expanded in local time, and the results are converted to UTC
// at the end.

import ICAL from "ical.js";
import { findIana } from "windows-iana";
import { cutToBytes } from "#base/bytes/bytes";
import { groupBy } from "#base/group-by";
import { getOrCreate } from "#base/maps";
import { visibleText } from "#base/text/visible-text";
import { DAY_MS, HOUR_MS, type Millis, SECOND_MS, WALL_MS_MAX } from "#base/time/time";
import { isZone, localDate } from "#base/time/week";
import { TITLE_BYTES_MAX } from "../../rooms/views.ts";
import type { Booking, BookingsQuery, UnplacedBookings } from "./messages.ts";

/** Enough steps to expand a rule that has repeated daily for 80 years, or hourly for three. */
const STEPS_MAX = 60_000;
/** A rule's interval is limited because ical.js counts through it day by day. */
const INTERVAL_MAX = 100_000;
/** The number of rules per event is limited because ical.js can be slow to start a rule. */
const RULES_MAX = 4;
/** How much of the start of a feed is searched for the calendar's name. */
const HEAD_BYTES = 4_096;
/** Only these properties are parsed, so that mistakes in other properties do no harm. */
const USED_PROPERTIES =
  "DTSTART DTEND DURATION RRULE RDATE EXDATE RECURRENCE-ID UID SEQUENCE STATUS TRANSP";
const USED_LINES = new RegExp(
  `^(?:${USED_PROPERTIES.replaceAll(" ", "|")}|CLASS|SUMMARY)[:;].*`,
  "gim",
);
/** A long line is "folded": it continues on the next line, after a space or a tab. */
const LINE_FOLD = /\r?\n[ \t]/g;
const ELLIPSIS_BYTES = 3;
/** The territory code that selects the default IANA zone for a Windows zone. */
const WORLD_TERRITORY = "001";
/** The world's time zones range from UTC+14 to UTC-12. */
const OFFSET_MS_MAX = 14 * HOUR_MS;
const OFFSET_RANGE_MS = 26 * HOUR_MS;

/** Converts a local time to Unix time. An unknown zone returns the earliest possible time. */
interface Zone {
  (localMs: Millis): Millis;
  /** The zone's ID, if the zone is unknown. */
  readonly unknownId?: string;
}

/** If `unknownZone` is set, the booking takes place at some time within this span. */
interface Occurrence extends Booking {
  readonly unknownZone?: string;
}

/** A time as a local clock shows it. */
interface LocalTime {
  /** The local date and time, encoded as if they were in UTC. */
  readonly localMs: Millis;
  /** Whether this is a date without a time of day. */
  readonly isDate: boolean;
  readonly zone: Zone;
  /** The duration, if the value is a period. */
  readonly lengthMs?: Millis | undefined;
}
type ZoneFinder = (tzid: string) => Zone;
type CalendarEvent = ReturnType<typeof parseEvent>;

/** How many steps ical.js has taken for the current event or series, including its time zones. */
let stepCount = 0;

// Patch the library's iterator to throw when a rule takes too many steps. A single call of `next`
// can loop forever, so we also count `check_contracting_rules`, which tests each candidate date.
for (const name of ["next", "check_contracting_rules"] as const) {
  const step: () => unknown = ICAL.RecurIterator.prototype[name];
  Reflect.set(ICAL.RecurIterator.prototype, name, function (this: { rule: ICAL.Recur }) {
    if (++stepCount > STEPS_MAX || this.rule.interval > INTERVAL_MAX)
      throw new Error("endless rule");
    return step.call(this);
  });
}

/**
 * Returns the bookings in the query's span, sorted and without duplicates, and the number of events
 * that couldn't be read. That number includes the events behind `unplaced`. `bytes` is the feed in
 * Latin-1, with one character per byte.
 */
export function bookingsIn(bytes: string, query: BookingsQuery) {
  const zoneOf = createZoneFinder(bytes, query.zone);
  // The name is in a line such as "X-WR-CALNAME:Meeting room".
  const calendarName = /^X-WR-CALNAME[^:\n]*:(.*)/im.exec(
    bytes.slice(0, HEAD_BYTES).replace(LINE_FOLD, ""),
  )?.[1];

  let skipped = 0;
  const tryOrSkip = <T>(step: () => T | T[]): T | T[] => {
    stepCount = 0;
    try {
      return step();
    } catch {
      skipped += 1;
      return [];
    }
  };

  const events = Array.from(componentsIn(bytes, "VEVENT"), (text) =>
    tryOrSkip(() => parseEvent(text, zoneOf, calendarName)),
  ).flat();
  // An event without a UID forms a group of its own.
  const series = [...groupBy(events, (event) => event.uid ?? event).values()];
  const expanded = series.map((versions) =>
    [tryOrSkip(() => expandSeries(versions, query))].flat(),
  );
  skipped += expanded.filter((ofSeries) => ofSeries.some(isUnplaced)).length;

  const occurrences = expanded.flat().sort((a, b) => a.fromMs - b.fromMs || a.toMs - b.toMs);
  const unique = new Map<string, Booking>(
    occurrences
      .filter((booking) => !isUnplaced(booking))
      .map((booking) => [`${booking.fromMs} ${booking.toMs}`, booking]),
  );
  const unplaced = mergeUnplaced(occurrences.filter(isUnplaced));
  return { bookings: [...unique.values()], unplaced, skipped };
}

const isUnplaced = ({ unknownZone }: Occurrence) => unknownZone !== undefined;

/** Merges the overlapping spans of these sorted occurrences. Returns undefined if there are none. */
function mergeUnplaced(occurrences: readonly Occurrence[]): UnplacedBookings | undefined {
  const zone = occurrences[0]?.unknownZone;
  if (zone === undefined) return undefined;

  const periods: { fromMs: Millis; toMs: Millis }[] = [];
  for (const { fromMs, toMs } of occurrences) {
    const last = periods.at(-1);
    if (last !== undefined && fromMs <= last.toMs) last.toMs = Math.max(last.toMs, toMs);
    else periods.push({ fromMs, toMs });
  }
  return { zone: shortenTitle(zone), periods };
}

/** Yields the text of each component with this name, unfolded and decoded as UTF-8. */
function* componentsIn(bytes: string, name: string): Generator<string> {
  for (const [text] of bytes.matchAll(new RegExp(`^BEGIN:${name}[^]*?^END:${name}`, "gim"))) {
    const unfolded = Buffer.from(text.replace(LINE_FOLD, ""), "latin1").toString();
    // These characters end a line in a regular expression, but not in iCalendar.
    yield unfolded.replace(/[\u2028\u2029]/g, " ");
  }
}

/**
 * Returns a function that resolves a time zone's ID. It tries the IANA names, then the feed's own
 * definitions, and then the Windows names. An empty ID means the office's zone.
 */
function createZoneFinder(bytes: string, officeZone: string): ZoneFinder {
  const definitions = [...componentsIn(bytes, "VTIMEZONE")];
  const known = new Map([["", namedZone(officeZone)]]).set("UTC", namedZone("UTC"));
  const find: ZoneFinder = (tzid) => {
    // Some programs add a prefix, as in "/example.org/Europe/Lisbon", so try each ending of the ID.
    const names = tzid.split("/").map((_, index, parts) => parts.slice(index).join("/"));
    const name = names.find(isZone);
    if (name !== undefined) return namedZone(name);

    const zone = definitions
      .map((text) => new ICAL.Timezone({ component: text }))
      .find((candidate) => candidate.tzid === tzid);
    if (zone !== undefined)
      return (localMs) => localMs - zone.utcOffset(timeAt(localMs)) * SECOND_MS;

    const [ianaName] = findIana(tzid, WORLD_TERRITORY);
    if (ianaName !== undefined) return namedZone(ianaName);
    // Don't guess the zone. A guess could be hours off, and make a booked room look free.
    return Object.assign((localMs: Millis) => localMs - OFFSET_MS_MAX, { unknownId: tzid });
  };

  return (tzid) => getOrCreate(known, tzid, () => find(tzid));
}

/**
 * Returns the converter for an IANA time zone. If a clock change skips or repeats a local time, the
 * offset from before the change applies.
 */
function namedZone(name: string): Zone {
  const offsetAt = (atMs: Millis) => localDate(name, atMs).getTime() - atMs;
  return (localMs) => {
    // Try the UTC offsets of the day before and the day after, and use the first one that fits.
    const offsets = [offsetAt(localMs - DAY_MS), offsetAt(localMs + DAY_MS)] as const;
    return (
      localMs - (offsets.find((offset) => offsetAt(localMs - offset) === offset) ?? offsets[0])
    );
  };
}

const localMsOf = ({ year, month, day, hour, minute, second }: ICAL.Time) =>
  Date.UTC(year, month - 1, day, hour, minute, second);
const timeAt = (localMs: Millis) =>
  ICAL.Time.fromDateTimeString(new Date(localMs).toISOString().slice(0, 19));
const utcOf = ({ zone, localMs }: LocalTime) => zone(localMs);
/**
 * Returns the duration between two times. Within one zone, it compares the local times, so that
 * daylight saving time doesn't shift an occurrence.
 */
const durationBetween = (first: LocalTime, last: LocalTime) =>
  first.zone === last.zone ? last.localMs - first.localMs : utcOf(last) - utcOf(first);

/** Parses the text of one VEVENT. Throws if the event is invalid. */
function parseEvent(text: string, zoneOf: ZoneFinder, calendarName: string | undefined) {
  const withoutAlarms = text.replace(/^BEGIN:VALARM[\s\S]*?^END:VALARM/gim, "");
  const lines = (withoutAlarms.match(USED_LINES) ?? [])
    .join("\n")
    // Many programs write a date as "DTSTART:20270104", so add the missing ";VALUE=DATE".
    .replace(/^(?:DTSTART|DTEND|EXDATE|RECUR)[^:\n]*(?=:\d{8}(?:,|$))/gim, "$&;VALUE=DATE");
  const event = ICAL.Component.fromString(`BEGIN:VEVENT\n${lines}\nEND:VEVENT`);

  const readText = (name: string) => event.getFirstPropertyValue(name)?.toString();
  const readTimes = (name: string) =>
    event.getAllProperties(name).flatMap((property) =>
      property.getValues().map((value: ICAL.Time | ICAL.Period): LocalTime => {
        const isPeriod = value instanceof ICAL.Period;
        const time = isPeriod ? value.start : value;
        const tzid = time.zone?.tzid === "UTC" ? "UTC" : property.getFirstParameter("tzid");
        const lengthMs = isPeriod ? value.getDuration().toSeconds() * SECOND_MS : undefined;
        const zone = zoneOf(time.isDate ? "" : (tzid ?? ""));
        return { localMs: localMsOf(time), isDate: time.isDate, zone, lengthMs };
      }),
    );

  const [start] = readTimes("dtstart");
  const [end] = readTimes("dtend");
  // An event that changes one occurrence of a series names that occurrence's original start.
  const [replaces] = readTimes("recurrence-id");
  const rules = event
    .getAllProperties("rrule")
    .map((property) => property.getFirstValue() as ICAL.Recur);
  if (start === undefined || rules.length > RULES_MAX) throw new Error("invalid event");

  const duration = event.getFirstPropertyValue("duration") as ICAL.Duration | null;
  const durationMs = (duration?.toSeconds() ?? 0) * SECOND_MS || (start.isDate ? DAY_MS : 0);
  return {
    uid: readText("uid"),
    // The event's revision number.
    sequence: Number(readText("sequence") ?? 0),
    start,
    lengthMs: end ? durationBetween(start, end) : durationMs,
    unknownZone: start.zone.unknownId ?? end?.zone.unknownId,
    rules,
    added: readTimes("rdate"),
    removed: readTimes("exdate"),
    replaces,
    // Whether the change also applies to all later occurrences.
    changesLater: event.getFirstProperty("recurrence-id")?.getParameter("range") !== undefined,
    isBusy:
      !/^cancelled$/i.test(readText("status") ?? "") &&
      // A "transparent" event doesn't block the room.
      !/^transp/i.test(readText("transp") ?? "") &&
      !hasRoomDeclined(withoutAlarms, calendarName),
    isPublic: /^public$/i.test(readText("class") ?? "public"),
    title: readText("summary"),
  };
}

/**
 * Whether the room has declined an event. A declined event stays in the room's feed.
 *
 * The room is the attendee that the calendar is named after. If there is no such attendee, all
 * rooms that were invited must have declined.
 */
function hasRoomDeclined(text: string, calendarName: string | undefined): boolean {
  const name = Buffer.from(calendarName ?? "", "latin1")
    .toString()
    .trim()
    .toLowerCase();
  // A line looks like "ATTENDEE;CUTYPE=ROOM;PARTSTAT=DECLINED;CN=Lab:mailto:lab@example.org".
  const attendees = (text.match(/^ATTENDEE[:;].*/gim) ?? []).map((line) => {
    // Remove quoted values that contain separators, because they could look like parameters.
    const plain = line
      .replace(/"[^"]*[;:][^"]*"/g, "")
      .replaceAll('"', "")
      .toLowerCase();
    return {
      isOwner: plain.endsWith(`mailto:${name}`) || /;cn=([^;:]+)/.exec(plain)?.[1] === name,
      isRoom: /;cutype=(?:room|resource)[;:]/.test(plain),
      hasDeclined: /;partstat=declined[;:]/.test(plain),
    };
  });

  const owners = attendees.filter(({ isOwner }) => isOwner);
  const rooms = owners.length > 0 ? owners : attendees.filter(({ isRoom }) => isRoom);
  return rooms.length > 0 && rooms.every(({ hasDeclined }) => hasDeclined);
}

/**
 * Returns the bookings of all events that share a UID. These events are a recurring series, and the
 * changes to individual occurrences of it.
 */
function expandSeries(versions: readonly CalendarEvent[], query: BookingsQuery): Occurrence[] {
  // Keep only the latest revision of the series and of each change.
  const events = versions.filter(({ replaces, sequence }) =>
    versions.every(
      (other) => other.replaces?.localMs !== replaces?.localMs || other.sequence <= sequence,
    ),
  );

  // Ignore a change if a later revision has removed its occurrence.
  const changes = events
    .flatMap((event) => (event.replaces ? { event, originalStart: event.replaces } : []))
    .filter(({ event, originalStart }) =>
      events.every(
        (other) => other.sequence <= event.sequence || !isAmong(other.removed, originalStart),
      ),
    )
    .sort((a, b) => a.originalStart.localMs - b.originalStart.localMs);
  // A change with `RANGE=THISANDFUTURE` also moves all later occurrences.
  const moves = changes.filter(({ event }) => event.changesLater);

  const occurrences = changes.map(({ event }) => ({ event, start: event.start }));
  for (const series of events.filter(({ replaces }) => replaces === undefined)) {
    // Search beyond the query's span, because long or moved occurrences can reach into it.
    const reachesMs = moves.map(
      ({ event, originalStart }) =>
        Math.abs(event.start.localMs - originalStart.localMs) + event.lengthMs,
    );
    const marginMs = 2 * DAY_MS + Math.max(series.lengthMs, ...reachesMs);
    const excluded = [...series.removed, ...changes.map(({ originalStart }) => originalStart)];
    for (const start of listStarts(series, query.fromMs - marginMs, query.toMs + marginMs)) {
      if (isAmong(excluded, start)) continue;
      const move = moves.findLast(({ originalStart }) => utcOf(originalStart) < utcOf(start));
      const localMs =
        start.localMs + (move ? durationBetween(move.originalStart, move.event.start) : 0);
      occurrences.push({ event: move?.event ?? series, start: { ...start, localMs } });
    }
  }

  // Hide all titles if any event is private, because a changed occurrence doesn't have to repeat
  // that its series is private.
  const hasTitle = query.hasTitles && events.every(({ isPublic }) => isPublic);
  // A move from or to an unknown zone can shift the later occurrences either way.
  const zoneOfMove = moves
    .map(({ event, originalStart }) => originalStart.zone.unknownId ?? event.start.zone.unknownId)
    .find((id) => id !== undefined);
  const earlierMs = zoneOfMove === undefined ? 0 : OFFSET_RANGE_MS;

  return occurrences.flatMap(({ event, start }): Occurrence | [] => {
    const unknownZone = start.zone.unknownId ?? event.unknownZone ?? zoneOfMove;
    const laterMs = unknownZone === undefined ? 0 : OFFSET_RANGE_MS;
    const fromMs = Math.max(0, utcOf(start) - earlierMs);
    const endMs = start.zone(start.localMs + (start.lengthMs ?? event.lengthMs));
    const toMs = Math.min(WALL_MS_MAX, Math.max(endMs, utcOf(start)) + laterMs);
    const overlapsQuery = toMs > Math.max(fromMs, query.fromMs) && fromMs < query.toMs;
    if (!event.isBusy || !overlapsQuery) return [];
    if (unknownZone !== undefined) return { fromMs, toMs, unknownZone };
    return { fromMs, toMs, title: hasTitle && event.title ? shortenTitle(event.title) : undefined };
  });
}

/**
 * Whether `times` contains `start`. A date without a time matches the whole day, and a time in an
 * unknown zone only matches times in that zone.
 */
function isAmong(times: readonly LocalTime[], start: LocalTime): boolean {
  return times.some((time) =>
    time.isDate || start.isDate
      ? Math.floor(time.localMs / DAY_MS) === Math.floor(start.localMs / DAY_MS)
      : time.zone.unknownId === start.zone.unknownId &&
        Math.abs(time.localMs - start.localMs) < 2 * DAY_MS &&
        utcOf(time) === utcOf(start),
  );
}

/**
 * Returns the start times of a series, including at least all those between two local times. Throws
 * if that takes too many steps.
 */
function listStarts({ start, rules, added }: CalendarEvent, fromMs: Millis, toMs: Millis) {
  const starts = [start, ...added].filter((time) => time.localMs + (time.lengthMs ?? 0) >= fromMs);
  for (const rule of rules) {
    // We apply COUNT and UNTIL ourselves, because ical.js counts some occurrences twice and doesn't
    // know the time zone for UNTIL.
    const { until, count } = rule;
    const restOfDayMs = until?.isDate ? DAY_MS - 1 : 0;
    const untilMs = until ? localMsOf(until) + restOfDayMs : Infinity;
    if (untilMs + DAY_MS < fromMs) continue;

    Object.assign(rule, { until: null, count: null });
    const iterator = rule.iterator(timeAt(start.localMs));
    const matches = iterator.check_contracting_rules.bind(iterator);
    let occurrenceCount = 0;
    // Pretend that any date after the span matches, which ends the search. Otherwise, ical.js would
    // search forever for a day that doesn't exist, such as 30 February.
    iterator.check_contracting_rules = () => localMsOf(iterator.last) > toMs || matches();

    for (let next = iterator.next(); next && localMsOf(next) <= toMs; next = iterator.next()) {
      const occurrence = { ...start, localMs: localMsOf(next) };
      if (occurrenceCount === count) break;
      occurrenceCount += 1;
      if (occurrence.localMs < fromMs) continue;

      const startMs = until?.zone?.tzid === "UTC" ? utcOf(occurrence) : occurrence.localMs;
      if (startMs > untilMs) break;
      starts.push(occurrence);
    }
  }
  return starts;
}

/** Returns a title as a single line of at most `TITLE_BYTES_MAX` bytes. */
function shortenTitle(title: string): string {
  const line = visibleText(title.replace(/\s+/g, " ").trim());
  if (Buffer.byteLength(line) <= TITLE_BYTES_MAX) return line;

  return `${cutToBytes(line, TITLE_BYTES_MAX - ELLIPSIS_BYTES)}…`;
}
