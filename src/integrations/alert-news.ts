import { groupBy } from "../base/group-by.ts";
import { nameOfRoomKey } from "../base/text/room-name.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "../base/time/time.ts";
import type { AlertDocument } from "../office/alerts/schemas.ts";
import { fitting, type News, type NewsSource } from "./announcements.ts";
import type { IntegrationContext } from "./context.ts";
import { Conditions, isAmong, LASTING_MS } from "./news.ts";
import { harmless, type Notifier } from "./notifier.ts";

/** Alerts that begin or end within this time of each other are one message. Guesses. */
const GATHER_MS = 90 * SECOND_MS;
const GATHER_MS_MAX = 5 * MINUTE_MS;
/** Each time a fault returns within a day, it must be gone this many times longer to be over. */
const FLAPPING_FACTOR = 5;
const NAMES_MAX = 6;
const LINES_MAX = 10;

type Line = Pick<AlertDocument, "name" | "room" | "text">;

/** One message when alerts have lasted, and one when they are over. The topics are their causes. */
export class AlertNews implements NewsSource {
  private readonly present = new Conditions();
  private readonly absent = new Conditions();
  /** The causes of the last day: how often each was announced, and its last alert. */
  private readonly past = new Map<string, { times: number; toldMs: Millis; last?: Line }>();
  private told: readonly string[] = [];

  constructor(
    private readonly context: IntegrationContext,
    private readonly to: Notifier,
  ) {}

  next(told: readonly string[], nowMs: Millis): News | undefined {
    const { alerts, office } = this.context.services;
    const pis = office.nodes().filter(({ state }) => state !== "stopped");
    // With two Pis, nobody can tell which one is cut off.
    const isAlone = pis.length > 2 && pis.filter(({ state }) => state === "alive").length === 1;
    const all = alerts.list().filter((alert) => (alert.about === "contact") === isAlone);
    const causes = groupBy(
      all.filter((alert) => this.mayTell(alert)),
      ({ cause }) => cause,
    );
    this.remember(told, causes, nowMs);
    const untold = [...causes.keys()].filter((cause) => !told.includes(cause));
    const begun = fitting(told, gathered(this.present.update(untold, nowMs), waitMs, nowMs));
    const over = this.over(isAlone ? [] : told.filter((cause) => !causes.has(cause)), nowMs);
    if (begun.length === 0) return over;
    const lines = begun.flatMap((cause) => causes.get(cause) ?? []);
    const text = this.textOf("Needs attention", lines);
    return { begun, ended: [], content: () => ({ type: "alert", text, causes: begun }) };
  }

  /** A destination is not told of its own failure: that is over when the message arrives. */
  private mayTell({ about, room }: AlertDocument): boolean {
    const { name, rooms } = this.to;
    const withheld = ["recovery-key", `announce ${name}`, `chat ${name.split(" ")[0]}`];
    return !withheld.includes(about) && isAmong(rooms, room);
  }

  private remember(told: readonly string[], causes: Map<string, Line[]>, nowMs: Millis): void {
    for (const [cause, { toldMs }] of this.past) {
      if (nowMs - toldMs > DAY_MS) this.past.delete(cause);
    }
    for (const cause of told) {
      const before = this.past.get(cause);
      const times = (before?.times ?? 0) + (this.told.includes(cause) ? 0 : 1);
      const last = causes.get(cause)?.[0] ?? before?.last;
      this.past.set(cause, { times, toldMs: nowMs, ...(last && { last }) });
      if (causes.has(cause)) this.absent.end(cause);
    }
    this.told = told;
  }

  private over(missing: readonly string[], nowMs: Millis): News | undefined {
    if (missing.length === 0) return undefined;
    const { alerts, nodes } = this.context.services;
    const subjectOf = alerts.subjects();
    const isOfOffice = (cause: string) => cause.startsWith("office/");
    const isRemoved = (cause: string) => !isOfOffice(cause) && subjectOf(cause) === undefined;
    const gone = missing.filter((cause) =>
      isOfOffice(cause) ? !nodes.isInSmallerPart() : (subjectOf(cause)?.isKnown ?? true),
    );
    const calmMs = (cause: string) => {
      const returns = isRemoved(cause) ? 0 : Math.max(0, (this.past.get(cause)?.times ?? 0) - 1);
      return Math.min(DAY_MS, GATHER_MS * FLAPPING_FACTOR ** returns);
    };
    const ended = gathered(this.absent.update(gone, nowMs), calmMs, nowMs);
    if (ended.length === 0) return undefined;
    const lines = ended.map((cause): Line => {
      const about = cause.replace(/^(?:office|\w+\/[^/]*)\//, "");
      const solved = SOLVED.get(about) ?? `the check "${about}" passes again`;
      if (isOfOffice(cause)) return { name: "The office", room: "", text: solved };
      const { name = "A Pi or device", room = "" } =
        subjectOf(cause) ?? this.past.get(cause)?.last ?? {};
      return { name, room, text: isRemoved(cause) ? "removed from the office" : solved };
    });
    const text = this.textOf("Solved", lines);
    return { begun: [], ended, content: () => ({ type: "solved", text, causes: ended }) };
  }

  /** One line for each different text, with the Pis and devices that have it. */
  private textOf(heading: string, all: readonly Line[]): string {
    const rooms = new Map(this.context.services.office.rooms().map((one) => [one.room, one]));
    const named = ({ name, room }: Line) =>
      room === "" ? name : `${name} (${rooms.get(room)?.name ?? nameOfRoomKey(room)})`;
    const lines = [...groupBy(all, ({ text }) => text)].map(([text, some]) => {
      const [floor, ...others] = new Set(some.map(({ room }) => rooms.get(room)?.floor));
      const where = floor && others.length === 0 && some.length > 1 ? `, on floor ${floor}` : "";
      return harmless(`${shortened(some.map(named), NAMES_MAX).join(", ")}${where}: ${text}`);
    });
    return [`${heading}:`, ...shortened(lines, LINES_MAX)].join(lines.length > 1 ? "\n" : " ");
  }
}

const SOLVED = new Map([
  ["offline", "back in contact"],
  ["contact", "back in contact"],
  ["missing", "back on the network"],
  ["failing", "working again"],
  ["battery", "the battery is fine again"],
  ["mqtt", "the MQTT broker can be used again"],
]);

/** How long a cause must last. Guesses. */
function waitMs(cause: string): Millis {
  // Pis are updated one by one, and a Pi that is alone is probably just cut off.
  if (cause.endsWith("/version")) return DAY_MS;
  if (cause.endsWith("/contact")) return HOUR_MS;
  // One failed fetch stands until the next one, five minutes later.
  return cause.startsWith("calendar/") ? 12 * MINUTE_MS : LASTING_MS;
}

/** The causes that have lasted for their time. None while others are about to follow them. */
function gathered(
  since: ReadonlyMap<string, Millis>,
  lastingMs: (cause: string) => Millis,
  nowMs: Millis,
): readonly string[] {
  const all = [...since].map(([cause, sinceMs]) => ({ cause, dueMs: sinceMs + lastingMs(cause) }));
  const due = all.filter(({ dueMs }) => dueMs <= nowMs);
  const times = due.map(({ dueMs }) => dueMs);
  const untilMs = Math.min(Math.max(...times) + GATHER_MS, Math.min(...times) + GATHER_MS_MAX);
  const isGrowing = all.some(({ dueMs }) => dueMs > nowMs && dueMs <= untilMs);
  return isGrowing ? [] : due.map(({ cause }) => cause);
}

function shortened(items: readonly string[], most: number): readonly string[] {
  if (items.length <= most) return items;
  return [...items.slice(0, most - 1), `and ${items.length - most + 1} more`];
}
