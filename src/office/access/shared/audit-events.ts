// Describes audit events in words. For each LWW map, a function turns a change into a phrase such
// as "set Lab from 21 to 23 °C", to which `sentence.ts` adds the author.
// `test/office/access/sentences.test.ts` fails if an LWW map is missing here.

import { mappingOf } from "#base/settings/values";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import { spanText } from "#base/time/duration";
import { WEEKDAYS } from "#base/time/week";
import { zonedText } from "#base/time/zoned-text";
import { COMFORT_FIELDS } from "#config/shared/comfort-range";
import { THERMOSTAT_MODES } from "#config/shared/thermostat-modes";
import type { AuditEventName, Wording } from "./wording.ts";

/** A change, as it is recorded in the audit log. */
export interface LoggedChange {
  readonly key: string;
  readonly deleted: boolean;
  /** The IP address that the request came from. */
  readonly address?: string | undefined;
  /** The new value. It is omitted if it is private. */
  readonly value?: unknown;
  /** The previous value. It is null if there was none, and omitted if it is unknown or private. */
  readonly before?: unknown;
}

interface ParsedChange extends LoggedChange {
  /** The parts of the key after the LWW map's name. */
  readonly first: string;
  readonly second: string;
  /** The fields of `value` and of `before`. */
  readonly now: Fields;
  readonly old: Fields;
  /** Whether the author is the administrator with this name. */
  isAuthor(name: string | undefined): boolean;
}
type Fields = Readonly<Record<string, unknown>>;

/**
 * Returns one phrase, or a phrase for each part that changed. It returns an empty list for a change
 * that only accompanies another change.
 */
type AuditEventText = (change: ParsedChange, words: Wording) => string | readonly string[];

export const AUDIT_EVENTS: Readonly<Record<string, AuditEventText>> = {
  target,
  thermostat,
  room,
  device,
  pi,
  setting,
  exclusion,
  action,

  "history-import"({ deleted, now, old }, words) {
    const { name, digest } = deleted ? old : now;
    if (!deleted) return words.say("history-import", { name: textOf(name) });
    return words.say("history-import-undone", { name: digest ? textOf(name) : undefined });
  },

  switch({ first, second, now: { state, forMs } }, words) {
    const span = typeof forMs === "number" ? spanText(forMs) : undefined;
    const name = state === "on" || state === "off" ? (`switch-${state}` as const) : "switch-auto";
    return words.say(name, { device: words.device(second), room: words.reader.room(first), span });
  },
  // The log can still contain these events from version 0.5.0.
  "chosen-sensor"({ first, second, deleted, value, before }, words) {
    // The key of a sensor is `DEVICE` or `DEVICE.PART`.
    const sensor = (key: unknown) => textOf(key) && words.device(String(key).split(".")[0] ?? "");
    return words.say(deleted ? "sensor-reset" : "sensor", {
      room: words.reader.room(first),
      kind: words.kind(second),
      from: sensor(before),
      to: sensor(value),
    });
  },
  plan: ({ first, deleted }, words) =>
    words.say(deleted ? "plan-removed" : "plan", { room: words.reader.room(first) }),
  "plan-picture": ({ deleted, now, old }, words) =>
    words.say(deleted ? "picture-removed" : "picture", { floor: textOf(now.floor ?? old.floor) }),
  silence: ({ deleted, now, old }, words) =>
    words.say(deleted ? "silence-removed" : "silence", { title: textOf(now.title ?? old.title) }),
  "plan-picture-part": () => [],
  calendar: ({ first, deleted }, words) =>
    words.say(deleted ? "calendar-removed" : "calendar", { room: words.reader.room(first) }),

  "device-password"({ first, deleted, before }, words) {
    // Removing any device deletes its password too.
    if (deleted && (before === null || words.reader.device(first) === undefined)) return [];
    const name = deleted ? "device-password-removed" : "device-password";
    return words.say(name, { device: words.device(first) });
  },
  successor: ({ first, deleted, value }, words) =>
    words.say(deleted ? "successor-removed" : "successor", {
      from: words.reader.pi(first),
      pi: words.pi(String(value)),
    }),
  "removed-pi"({ first, now }, words) {
    const name = textOf(now.name) ?? words.reader.pi(first);
    return words.say(name ? "pi-removed" : "pi-removed-unnamed", { name });
  },
  update: ({ deleted, now }, words) =>
    words.say(deleted ? "update-ended" : "update", { to: textOf(now.version) }),
  "update-cancel": ({ deleted, now }, words) =>
    words.say(deleted ? "update-cancel-removed" : "update-cancel", { to: textOf(now.version) }),
  "update-skip": ({ first, deleted }, words) =>
    words.say(deleted ? "update-skip-removed" : "update-skip", { pi: words.pi(first) }),
  restart: ({ first, deleted }, words) =>
    words.say(deleted ? "restart-removed" : "restart", { pi: words.pi(first) }),
  "removed-reporter": ({ now }, words) => words.say("reporter-removed", { name: textOf(now.name) }),
  "dismissed-conflict": (_, words) => words.say("conflict-settled"),
  phone({ deleted, before }, words) {
    if (deleted) return words.say("phone-removed");
    return words.say(before === null ? "phone-added" : "phone-changed");
  },
  "host-label"({ deleted, before }, words) {
    if (deleted) return words.say("host-unnamed");
    return words.say(before === null ? "host-named" : "host-changed");
  },
  "last-history": () => [],
  "join-code": ({ deleted, now: { uses } }, words) =>
    words.say(deleted ? "code-deleted" : "code-created", {
      uses: Number(uses) > 1 ? String(uses) : undefined,
    }),
  "revoked-code": (_, words) => words.say("code-revoked"),

  administrator({ now, old, before, isAuthor }, words) {
    const name = textOf(now.name);
    if (before === null && isAuthor(name)) return words.say("first-administrator");
    if (!before) return words.say("administrator-added", { name });
    return words.say("administrator-renamed", { from: textOf(old.name), to: name });
  },
  "removed-administrator": ({ now }, words) =>
    words.say("administrator-removed", { name: textOf(now.name) }),
  // Adding and removing an administrator also write the password.
  password: ({ first, deleted, before, isAuthor }, words) => {
    if (deleted || before === null) return [];

    const name = words.administrator(first);
    return words.say(isAuthor(name) ? "own-password" : "password", { name });
  },
  token({ now }, words) {
    const role = (["view", "use", "push", "admin"] as const).find((name) => name === now.role);
    const figures = { name: textOf(now.name), role: role && words.say(`role-${role}`) };
    return words.say("token-created", figures);
  },
  "revoked-token": ({ now }, words) => words.say("token-revoked", { name: textOf(now.name) }),
};

/** Describes an event that isn't a change to an LWW map. `first` is the name of the action. */
function action({ first, address, now, isAuthor }: ParsedChange, words: Wording): string {
  const name = textOf(now.name);
  if (first === "session-ended" && isAuthor(name)) return words.say("own-session-ended");
  if (first === "failed-sign-in" && Number(now.attempts) > 1) {
    return words.say("failed-sign-ins", { name, attempts: String(now.attempts) });
  }

  if (first === "test-notification") {
    // A destination's ID begins with its type, as in `webhook-x7k2`.
    return words.say("action-test-notification", {
      destination: words.destination(name?.split("-")[0]),
    });
  }

  // A newer version may record actions that this version has no text for.
  return words.say(`action-${first}` as AuditEventName, { name, address }, "unknown");
}

function target({ first, second: kind, now, old }: ParsedChange, words: Wording): string {
  const removed = now.value === undefined ? old.value : undefined;
  const from = now.from ?? now.before ?? removed;
  const amounts = words.amounts(kind, from === now.value ? undefined : from, now.value);
  const figures = { ...amounts, room: words.reader.room(first), kind: words.kind(kind) };

  const { preset } = now;
  if (preset === "comfort" || preset === "eco") return words.say(`preset-${preset}`, figures);
  if (typeof now.value !== "number") return words.say("target-removed", figures);
  return words.say(kind === "temperature" ? kind : "target", figures);
}

/** `second` names what changed: a comfort temperature, standby, the working hours or the mode. */
function thermostat(
  { first, second, deleted, value, before }: ParsedChange,
  words: Wording,
): string {
  const room = words.reader.room(first);
  if (second === "comfort" || second === "comfort_cooling") {
    const amounts = words.amounts("temperature", before, value);
    return words.say(deleted ? `${second}-reset` : second, { ...amounts, room });
  }

  if (second === "standby_offset") {
    if (typeof value !== "number" || value === 0) return words.say("standby-off", { room });
    return words.say("standby", { room, to: words.differences("temperature", 0, value).to });
  }

  if (second === "hours") {
    const from = before ? hoursText(before, words) : "";
    const to = value ? hoursText(value, words) : "";
    return words.say(deleted ? "hours-reset" : "hours", { room, from, to });
  }

  const modeText = (given: unknown) => {
    const mode = THERMOSTAT_MODES.find((name) => name === given);
    return mode && words.say(mode);
  };
  const from = modeText(before);
  const to = modeText(value);
  return words.say(deleted ? "mode-reset" : "mode", { room, from, to });
}

/** Formats working hours, such as "Mon–Fri 08:00-18:00, Sat–Sun closed". */
function hoursText(hours: unknown, words: Wording): string {
  const names = WEEKDAYS.map((day) => words.say(day));
  const days = WEEKDAYS.map((day) => String(Object(hours)[day]));

  // Consecutive days with the same hours are written as one range.
  const starts = [...days.keys()].filter((index) => days[index] !== days[index - 1]);
  const parts = starts.map((start, index) => {
    const end = (starts[index + 1] ?? days.length) - 1;
    const range = start === end ? names[start] : `${names[start]}–${names[end]}`;
    if (days[start] === "closed") return `${range} ${words.say("closed")}`;
    return `${range} ${days[start]}`;
  });
  return `“${parts.join(", ")}”`;
}

function room({ first, deleted, before, now, old }: ParsedChange, words: Wording) {
  const room = words.reader.room(first);
  if (deleted) return words.say("room-reset", { room });

  const from = textOf(old.name) ?? nameOfRoomKey(first);
  const to = textOf(now.name) ?? nameOfRoomKey(first);
  if (now.deleted) return words.say("room-deleted", { room: now.name ? to : from });

  const parts = [
    ...placeChanges(room, old, now, words),
    ...bookableChanges(room, old, now, words),
    ...comfortChanges(room, old, now, words),
  ];
  if (before && from !== to) parts.unshift(words.say("room-renamed", { from, to }));

  const existed = before && !old.deleted;
  if (existed && parts.length > 0) return parts;

  // A room that only had sensors gets its first row when it is renamed or moved, and isn't new.
  const isNew = (before === null || old.deleted) && parts.length === 0 && roomKey(to) === first;
  return [words.say(isNew ? "room-added" : "room-saved", { room: to }), ...parts];
}

/** Describes a change of a room's floor, its building, or both. */
function placeChanges(room: string, old: Fields, now: Fields, words: Wording): string[] {
  const floor = textOf(now.floor);
  const building = textOf(now.building);
  if (floor && building && !old.floor && !old.building)
    return [words.say("floor-and-building", { room, floor, building })];

  return (["floor", "building"] as const).flatMap((place) => {
    if (now[place] === old[place]) return [];

    const figures = { room, from: textOf(old[place]), to: textOf(now[place]) };
    if (figures.to === undefined) return words.say(`${place}-removed`, figures);
    return words.say(place, figures);
  });
}

function comfortChanges(room: string, old: Fields, now: Fields, words: Wording): string[] {
  const before = mappingOf(old.comfort_range);
  const after = mappingOf(now.comfort_range);
  if (COMFORT_FIELDS.every((field) => before[field] === after[field])) return [];
  return [words.say("comfort-range", { room })];
}

/** A room is bookable unless its field is explicitly false. */
function bookableChanges(room: string, old: Fields, now: Fields, words: Wording): string[] {
  const isBookable = now.bookable !== false;
  const wasBookable = old.bookable !== false;
  if (isBookable === wasBookable) return [];
  return [words.say(isBookable ? "bookable" : "not-bookable", { room })];
}

function device({ first, deleted, before, now, old }: ParsedChange, words: Wording) {
  const name = textOf(now.name ?? old.name) ?? words.reader.device(first);
  const device = name === undefined ? words.device(first) : `“${name}”`;
  const roomOf = ({ room }: Fields) => textOf(room) && words.reader.room(String(room));
  if (deleted) return words.say(name ? "device-removed" : "device-removed-unnamed", { device });
  if (before === null) return words.say("device-added", { device, room: roomOf(now) });
  if (before === undefined) return words.say("device-changed", { device });

  const parts = changedKeys(old, now).flatMap((field) => {
    if (field === "name") {
      return words.say("device-renamed", { from: textOf(old.name), to: name });
    }
    if (field === "room" && now.room !== undefined) {
      return words.say("device-moved", { device, from: roomOf(old), to: roomOf(now) });
    }
    if (field === "pi") {
      const from = words.pi(String(old.pi));
      const to = words.pi(String(now.pi));
      return words.say("device-moved", { device, from, to });
    }
    if (field === "counts_for_room") return words.say("device-counting", { device });
    if (field === "offsets")
      return offsetChanges(device, Object(old[field]), Object(now[field]), words);
    return words.say("device-changed", { device });
  });
  if (parts.length === 0) return words.say("device-changed", { device });

  // Several fields can produce the same general phrase.
  return [...new Set(parts)];
}

/** Describes the changes to a device's offsets, whose keys are `KIND` or `PART.KIND`. */
function offsetChanges(device: string, old: Fields, now: Fields, words: Wording): string[] {
  return changedKeys(old, now).map((channel) => {
    const kind = channel.split(".").at(-1) ?? "";
    const amounts = words.differences(kind, Number(old[channel] ?? 0), Number(now[channel] ?? 0));
    return words.say("device-offset", { ...amounts, device, kind: words.kind(kind) });
  });
}

/** A Pi can be renamed and moved to another room in the same change. */
function pi({ first, now, old }: ParsedChange, words: Wording) {
  const name = textOf(now.name);
  const pi = name === undefined ? words.pi(first) : `“${name}”`;
  const from = textOf(old.room) && words.reader.room(String(old.room));
  const to = textOf(now.room) && words.reader.room(String(now.room));
  const isMoved = to !== undefined && to !== from;

  const parts: string[] = [];
  if (name !== undefined && (name !== old.name || !isMoved)) {
    const former = old.name === name ? undefined : textOf(old.name);
    parts.push(words.say(former ? "pi-renamed" : "pi-named", { from: former, to: name }));
  }
  if (isMoved || (to && !name)) parts.push(words.say("pi-moved", { pi, from, to }));

  if (parts.length === 0) return words.say("pi-reset", { pi });
  return parts;
}

/** Matches an ID such as `rule-x7k2`, or such as `mybo81bj-m0r` from version 0.5.0. */
const GENERATED_RULE_ID = /^rule-|^[m-p][a-z\d]{7}-[a-z\d]{3}$/;

function setting({ key, deleted, before, now, old }: ParsedChange, words: Wording): string {
  const { reader } = words;
  const path = key.slice("setting/".length);
  const describe = (value: unknown) => {
    if (value === undefined || value === null) return undefined;

    const text = reader.settingValue(path, value);
    if (!path.startsWith("rules.")) return `“${text}”`;

    // A rule is a sentence of its own, which often quotes a message.
    return /[.!?]”?$/.test(text) ? text : `${text}.`;
  };
  const from = describe(old.value);
  const to = describe(now.value);

  const [section, id = "", field] = path.split(".");
  if (section === "notifications" && field === "to" && (deleted || before === null)) {
    const destination = words.destination(deleted ? old.value : now.value);
    return words.say(deleted ? "destination-removed" : "destination-added", { destination });
  }
  if (section !== "rules") {
    const figures = { setting: reader.setting(path), from, to };
    return words.say(deleted ? "setting-reset" : "setting", figures);
  }

  const isRemoved = deleted || now.value === null;
  // A generated ID would tell the reader nothing.
  if (GENERATED_RULE_ID.test(id)) {
    if (isRemoved) return words.say("unnamed-rule-removed", { from });
    return words.say(before === null ? "unnamed-rule-added" : "unnamed-rule", { from, to });
  }

  const name = nameOfRoomKey(id);
  if (isRemoved) return words.say("rule-removed", { name });
  return words.say(before === null ? "rule-added" : "rule", { name, from, to });
}

/** An exclusion marks the readings of a device during some period as wrong. */
function exclusion({ deleted, now, old }: ParsedChange, words: Wording): string {
  const { device, kind, fromMs, toMs, zone } = deleted ? old : now;
  const timeOf = (atMs: unknown) =>
    typeof atMs === "number" ? zonedText(String(zone), atMs) : undefined;
  const readings = words.say("readings", {
    device: words.device(String(device)),
    kind: textOf(kind) && words.kind(String(kind)),
  });
  const figures = { readings, from: timeOf(fromMs), to: timeOf(toMs) };
  return words.say(deleted ? "exclusion-removed" : "exclusion", figures);
}

function changedKeys(old: Fields, now: Fields): string[] {
  const keys = Object.keys({ ...old, ...now });
  return keys.filter((key) => JSON.stringify(old[key]) !== JSON.stringify(now[key]));
}

/** Returns the value if it is a non-empty string, and otherwise undefined. */
function textOf(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}
