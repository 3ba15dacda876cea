import { reasonOf } from "#base/http-request";
import { type Fault, fault } from "#base/problems/fault";
import { LASTING_MS } from "#base/problems/problem-types";
import type { Service } from "#base/service";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { AlertDocument } from "#office/alerts/schemas";
import { AlertNews, type AlertSource } from "./alerts/alert-news.ts";
import { isReminderMark, Reminders } from "./alerts/reminders.ts";
import {
  type AnnouncerRole,
  announcerOf,
  currentRecords,
  type News,
  type NewsSource,
  recordAfter,
  toldTopics,
} from "./announcements.ts";
import type { IntegrationContext } from "./context.ts";
import { Attempts, type Delivery, pauseMs, REFUSED_MS } from "./delivery.ts";
import { reportNews } from "./news.ts";
import type { Content, Notifier } from "./notifier.ts";
import type { IntegrationDocument } from "./schemas.ts";

const CHECK_INTERVAL_MS = SECOND_MS;
/** Announcements of one type to one destination in a minute. The rest waits. */
const PER_MINUTE_MAX = 12;
/**
 * A Pi that reaches neither the office nor the destination is cut off. If it tried again soon, its
 * old news could get out just before it hears from the others.
 */
const CUT_OFF_MS = HOUR_MS;
/** A Pi counts as cut off after this many failed attempts in a row, which take about 15 s. */
const CUT_OFF_FAILURES = 5;
/**
 * After its start, a Pi leaves warnings to those that have timed the problems for longer. This ends
 * before its first alert can be due, so Pis that start together agree on the announcer by then.
 */
const FRESH_MS = LASTING_MS - 30 * SECOND_MS;
/**
 * A node waits this long before its first message to a destination. Nodes learn of a new
 * destination at nearly the same time, and at first each one believes that only it can send there.
 * The wait lets them hear from each other, and lets a node that is already sending record its
 * message.
 */
const NEW_DESTINATION_MS = 3 * SECOND_MS;
const TEST_TEXT = "This is a test message from Watercooler. Your notifications will arrive here.";

type JobType = Notifier["events"][number];

/** How often to look for each type of message. Looking for warnings runs all checks. */
const POLL_MS: Readonly<Record<JobType, Millis>> = {
  critical: 0,
  warning: 5 * SECOND_MS,
  info: 0,
  report: 20 * SECOND_MS,
};

interface Pending {
  readonly topics: string;
  /** When this node first wanted to send it, by its own clock, for people only. */
  readonly atWallMs: Millis;
  state: "waiting" | "sending" | "sent";
  failures: number;
  /** When to try again. */
  nextMs: Millis;
  /** Until then it waits for the other Pis, because this one seems to have no network. */
  cutOffUntilMs?: Millis;
}

/** One of the things that a destination gets. It has its own records and its own announcer. */
interface Job {
  readonly type: JobType;
  readonly source: NewsSource;
  /** Times of the announcements in the last minute. */
  readonly sentMs: Millis[];
  pollMs: Millis;
  pending?: Pending | undefined;
}

interface Destination {
  readonly notifier: Notifier;
  /** A notifier with `recipients` has one destination for each of them. */
  readonly recipient: string | undefined;
  readonly jobs: readonly Job[];
  readonly attempts: Attempts;
  isUsed: boolean;
  /** When this node learned the destination's id. A chat only has an id after signing in. */
  knownSinceMs?: Millis;
}

/** Sends this node's share of the announcements, each once for the whole mesh. */
export class Announcer implements Service {
  private readonly all: readonly Destination[];
  private readonly startedMs: Millis;
  /** The jobs of one update share the lists of problems. */
  private problems: Partial<Record<AnnouncerRole, readonly AlertDocument[]>> = {};

  constructor(
    private readonly context: IntegrationContext,
    private readonly notifiers: readonly Notifier[],
  ) {
    this.startedMs = context.clock.monotonicMs();
    const addressed = notifiers.flatMap((notifier) =>
      (notifier.recipients ?? [undefined]).map((recipient) => ({ notifier, recipient })),
    );
    this.all = addressed.map(({ notifier, recipient }) => ({
      notifier,
      recipient,
      jobs: [...new Set(notifier.events)].map((type) => {
        const source = this.createSource(type, notifier);
        return { type, source, sentMs: [], pollMs: -Infinity };
      }),
      attempts: new Attempts(context.clock),
      isUsed: false,
    }));
  }

  start(): void {
    this.context.records.every(CHECK_INTERVAL_MS, () => this.update());
  }

  /** Ids of the destinations that this node can send to, and of those that fail here. */
  destinations(): { readonly configured: readonly string[]; readonly failing: readonly string[] } {
    const failing = this.all.flatMap((to) => (to.attempts.isFailing() ? to.notifier : []));
    return { configured: idsOf(this.notifiers), failing: idsOf(failing) };
  }

  isFresh(): boolean {
    const hasAlerts = this.notifiers.some(({ events }) => events.includes("warning"));
    return hasAlerts && this.context.clock.monotonicMs() - this.startedMs < FRESH_MS;
  }

  faults(): readonly Fault[] {
    return this.notifiers.flatMap((notifier) => {
      const failed = this.all.find((to) => to.notifier === notifier && isHeldUp(to));
      const reason = failed?.attempts.reason;
      if (reason === undefined) return [];
      return fault("destination-failing", { destination: notifier.name, reason });
    });
  }

  states(): readonly IntegrationDocument[] {
    return this.all.map((to) => {
      const { notifier, recipient, jobs, attempts, isUsed } = to;
      const told = jobs.flatMap((job) =>
        job.type === "report"
          ? []
          : toldTopics(this.context.records.announcements(this.keyOf(to, job))),
      );
      const count = told.filter((topic) => !isReminderMark(topic)).length;
      const active = `${count} active notification${count === 1 ? "" : "s"}`;
      const working = `${isUsed ? "in use" : "not used yet"}, ${active}`;
      const name = recipient === undefined ? notifier.name : `${notifier.name} to ${recipient}`;
      return { system: "notifications", name, detail: attempts.describe(working) };
    });
  }

  /** Sends a test to the destination at this place of `notifications`. Never rejects. */
  test(at: number): Promise<Delivery> | undefined {
    const notifier = this.notifiers[at];
    const atWallMs = Math.round(this.context.clock.wallMs());
    const content = () => ({ type: "test", text: TEST_TEXT }) as const;
    return (
      notifier &&
      this.deliver({ notifier, recipient: undefined }, content, { topics: "test", atWallMs })
    );
  }

  private update(): void {
    const { records, readiness, clock } = this.context;
    for (const to of this.all) {
      if (to.notifier.id() !== undefined) to.knownSinceMs ??= clock.monotonicMs();
    }

    if (!readiness.isReady()) return;
    this.problems = {};
    const keys: string[] = [];
    for (const to of this.all) {
      const destination = to.notifier.id();
      if (destination === undefined) continue;
      for (const job of to.jobs) {
        const key = this.keyOf(to, job);
        keys.push(key);
        if (clock.monotonicMs() < job.pollMs || job.pending?.state === "sending") continue;
        job.pollMs = nextMultiple(clock.monotonicMs(), POLL_MS[job.type]);
        this.poll(to, job, key, destination);
      }
    }
    // The others belong to destinations that were removed or changed.
    if (idsOf(this.notifiers).length === this.notifiers.length) records.keepAnnouncements(keys);
  }

  private createSource(type: JobType, to: Notifier): NewsSource {
    const { context } = this;
    if (type === "report") return reportNews(context);

    const list: AlertSource = (role) => {
      if (type !== "warning") return context.services.alerts.listOfRules(type);

      this.problems[role] ??= this.listProblems(role);
      return this.problems[role];
    };
    const news = new AlertNews(context, to, type, list);
    return type === "critical" ? new Reminders(context, news) : news;
  }

  /** Only the announcer computes rooms. A Pi that takes over begins to time their problems. */
  private listProblems(role: AnnouncerRole): readonly AlertDocument[] {
    const { alerts } = this.context.services;
    return role === "announcer" ? alerts.listToAnnounce() : alerts.listWithoutRooms();
  }

  private poll(to: Destination, job: Job, key: string, destination: string): void {
    const { records, clock } = this.context;
    const all = records.announcements(key);
    const nowMs = clock.monotonicMs();
    const own = all.find(({ by }) => by === records.self);
    if (own && !currentRecords(all).includes(own)) records.deleteAnnouncement(key);

    const told = toldTopics(all);
    const able = records.able(destination);
    const announcer = announcerOf(all, job.type === "warning" ? records.seasoned(able) : able);
    const role = announcer === records.self ? "announcer" : "standby";
    job.source.watch?.(told, nowMs, role);

    const news = role === "announcer" ? job.source.next(told, nowMs) : undefined;
    if (news?.content === undefined) {
      job.pending = undefined;
      if (news !== undefined) this.record(key, news);
      return;
    }
    const topics = JSON.stringify([key, news.begun, news.ended]);
    if (job.pending?.topics !== topics) {
      const atWallMs = Math.round(clock.wallMs());
      job.pending = { topics, atWallMs, state: "waiting", failures: 0, nextMs: nowMs };
    }

    const { pending, sentMs } = job;
    while ((sentMs[0] ?? nowMs) < nowMs - MINUTE_MS) sentMs.shift();
    if (pending.state !== "waiting" || pending.nextMs > nowMs) return;
    if (nowMs - (to.knownSinceMs ?? nowMs) < NEW_DESTINATION_MS) return;
    const isCutOff = (pending.cutOffUntilMs ?? nowMs) > nowMs;
    if (isCutOff && this.context.services.nodes.isInSmallerPart()) return;
    if (sentMs.length >= PER_MINUTE_MAX) return;
    sentMs.push(nowMs);
    pending.state = "sending";
    void this.deliver(to, news.content, pending).then((delivery) => {
      this.note(to, job, pending, delivery);
      if (delivery.outcome === "delivered") this.record(key, news);
    });
  }

  private async deliver(
    { notifier, recipient }: Pick<Destination, "notifier" | "recipient">,
    content: () => Content | Promise<Content>,
    { topics, atWallMs }: Pick<Pending, "topics" | "atWallMs">,
  ): Promise<Delivery> {
    const { records, services } = this.context;
    const id = `${records.idOf(topics)}-${atWallMs}`;
    const node = services.node.view().name;
    try {
      return await notifier.send({ ...(await content()), id, node, atWallMs, recipient });
    } catch (error) {
      return { outcome: "later", reason: reasonOf(error) };
    }
  }

  private note(to: Destination, job: Job, pending: Pending, delivery: Delivery): void {
    const { counters, random, services, clock } = this.context;
    to.isUsed = true;
    counters.add("watercooler_notifications_total", delivery.outcome);
    // Even if the record can't be written, this process does not send it again.
    pending.state = delivery.outcome === "delivered" ? "sent" : "waiting";
    if (delivery.outcome === "delivered") return to.attempts.succeed();
    to.attempts.fail(delivery);
    pending.failures += 1;
    const requested = delivery.outcome === "later" ? (delivery.afterMs ?? 0) : REFUSED_MS;
    const usual = pauseMs(pending.failures, random.next());
    pending.nextMs = clock.monotonicMs() + Math.max(requested, usual);

    const isSilent = delivery.outcome === "later" && !delivery.isAnswer;
    const isCutOff =
      isSilent && pending.failures >= CUT_OFF_FAILURES && services.nodes.isInSmallerPart();
    const canWait = job.type === "warning" || job.type === "report";
    if (isCutOff && canWait) pending.cutOffUntilMs = clock.monotonicMs() + CUT_OFF_MS;
    counters.warn(`sending a notification to ${to.notifier.name} failed`, delivery.reason);
  }

  private record(key: string, news: News): void {
    const { records, random } = this.context;
    records.writeAnnouncement(key, recordAfter(records.announcements(key), news, random.next()));
  }

  private keyOf({ notifier, recipient = "" }: Destination, { type }: Job): string {
    const { id, rooms, kinds } = notifier;
    return this.context.records.idOf(`${id() ?? ""}${recipient}`, type, ...rooms, "/", ...kinds);
  }
}

/** Whether the last attempt failed, and a message is still waiting. */
function isHeldUp({ jobs, attempts }: Destination): boolean {
  const isWaiting = jobs.some(({ pending }) => pending && pending.state !== "sent");
  return isWaiting && attempts.reason !== undefined;
}

/** Jobs of one type poll at the same times, also after one of them was busy sending. */
function nextMultiple(nowMs: Millis, everyMs: Millis): Millis {
  return everyMs === 0 ? nowMs : (Math.floor(nowMs / everyMs) + 1) * everyMs;
}

/** The ids of the destinations or connections that know theirs. */
export function idsOf(all: readonly Pick<Notifier, "id">[]): readonly string[] {
  return all.flatMap((one) => one.id() ?? []);
}
