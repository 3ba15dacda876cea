import type { Check, Service } from "../base/service.ts";
import { MINUTE_MS, type Millis, SECOND_MS } from "../base/time/time.ts";
import type { Advised } from "../office/control/advice.ts";
import type { RoomView } from "../office/rooms/views.ts";
import { belongsTo, type OfficeAnnouncement, planAnnouncements } from "./announcements.ts";
import type { IntegrationContext } from "./context.ts";
import { Attempts, pauseMs, REFUSED_MS } from "./delivery.ts";
import type { Notification, Notifier } from "./notifier.ts";

const CHECK_INTERVAL_MS = SECOND_MS;
/** Announcements to one destination in a minute. The rest waits. A guess. */
const PER_MINUTE_MAX = 12;

interface Pending {
  readonly episode: number;
  /** When this node first wanted to send it, by its own clock, for people only. */
  readonly atWallMs: Millis;
  state: "waiting" | "sending" | "sent";
  failures: number;
  /** When to try again. */
  nextMs: Millis;
}

interface Destination {
  readonly notifier: Notifier;
  readonly attempts: Attempts;
  isUsed: boolean;
  /** Times of the announcements in the last minute. */
  readonly sentMs: Millis[];
}

/** Sends this node's share of the announcements, each once for the whole mesh. */
export class Announcer implements Service {
  private readonly pending = new Map<string, Pending>();
  private readonly all: readonly Destination[];

  constructor(
    private readonly context: IntegrationContext,
    private readonly notifiers: readonly Notifier[],
  ) {
    this.all = notifiers.map((notifier) => ({
      notifier,
      attempts: new Attempts(context.clock, `Can't send to ${notifier.name}`),
      isUsed: false,
      sentMs: [],
    }));
  }

  start(): void {
    this.context.records.every(CHECK_INTERVAL_MS, () => this.update());
  }

  /** Ids of the destinations that this node can send to, and of those that fail here. */
  destinations(): { readonly configured: readonly string[]; readonly failing: readonly string[] } {
    const failing = this.all.flatMap(({ notifier, attempts }) =>
      attempts.isFailing() ? notifier : [],
    );
    return { configured: idsOf(this.notifiers), failing: idsOf(failing) };
  }

  checks(): readonly Check[] {
    const records = this.context.records.announcements();
    const announced = records.filter(({ state }) => state === "announced");
    return this.all.map(({ notifier, attempts, isUsed }) => {
      const id = notifier.id();
      const ids = announced.flatMap((one) =>
        id !== undefined && belongsTo(id, one.id) ? one.id : [],
      );
      const current = `${new Set(ids).size} current announcements`;
      const working = `${isUsed ? "works" : "not used yet"}, ${current}`;
      const isWaiting = [...this.pending].some(
        ([key, { state }]) => id !== undefined && belongsTo(id, key) && state !== "sent",
      );
      return attempts.check(`announce ${notifier.name}`, isWaiting ? "waiting" : "none", working);
    });
  }

  private update(): void {
    if (!this.context.readiness.isReady()) return;
    const { records, services } = this.context;
    // Computing the rooms each second is a large part of a Pi's work.
    const rooms = this.all.some(({ notifier }) => notifier.id()) ? services.office.rooms() : [];
    const advised = rooms.length > 0 ? services.advice.states(rooms) : [];
    const [online, all] = [records.online(), records.announcements()];
    const due = new Set<string>();
    for (const to of this.all) {
      const { notifier } = to;
      const destination = notifier.id();
      if (destination === undefined) continue;
      const plan = planAnnouncements(
        {
          self: records.self,
          online,
          destination,
          able: records.able(destination),
          advised: advised.filter(({ room, kind }) => accepts(notifier, room, kind)),
          records: all,
        },
        records.hash,
      );
      for (const record of plan.end) records.writeAnnouncement({ ...record, state: "over" });
      for (const id of plan.drop) records.deleteAnnouncement(id);
      for (const announcement of plan.send) {
        due.add(announcement.id);
        this.sendWhenDue(to, announcement, rooms);
      }
    }
    for (const id of this.pending.keys()) if (!due.has(id)) this.pending.delete(id);
    this.dropRecordsOfRemovedDestinations();
  }

  private dropRecordsOfRemovedDestinations(): void {
    const { records } = this.context;
    const ids = idsOf(this.notifiers);
    if (ids.length < this.notifiers.length) return;
    for (const { by, id } of records.announcements()) {
      if (by === records.self && !ids.some((destination) => belongsTo(destination, id))) {
        records.deleteAnnouncement(id);
      }
    }
  }

  private sendWhenDue(to: Destination, one: OfficeAnnouncement, rooms: readonly RoomView[]): void {
    const nowMs = this.nowMs();
    let pending = this.pending.get(one.id);
    if (pending === undefined || pending.episode !== one.episode) {
      const atWallMs = Math.round(this.context.clock.wallMs());
      const { episode } = one;
      pending = { episode, atWallMs, state: "waiting", failures: 0, nextMs: nowMs };
      this.pending.set(one.id, pending);
    }
    const { sentMs } = to;
    while ((sentMs[0] ?? nowMs) < nowMs - MINUTE_MS) sentMs.shift();
    if (pending.state !== "waiting" || pending.nextMs > nowMs) return;
    if (sentMs.length >= PER_MINUTE_MAX) return;
    sentMs.push(nowMs);
    pending.state = "sending";
    void this.send(to, one, pending, this.messageOf(one, pending, rooms));
  }

  private async send(
    to: Destination,
    one: OfficeAnnouncement,
    pending: Pending,
    message: Notification,
  ): Promise<void> {
    const { records, counters, random } = this.context;
    const { notifier, attempts } = to;
    const delivery = await notifier.send(message);
    to.isUsed = true;
    counters.add("watercooler_announcements_total", delivery.outcome);
    if (delivery.outcome === "delivered") {
      attempts.succeed();
      // Even if the record can't be written, this process does not send it again.
      pending.state = "sent";
      records.writeAnnouncement({ id: one.id, episode: one.episode, state: "announced" });
      return;
    }
    attempts.fail(delivery);
    pending.state = "waiting";
    pending.failures += 1;
    const refused = delivery.outcome === "refused";
    const requested = delivery.outcome === "later" ? delivery.afterMs : undefined;
    const pause = Math.max(requested ?? 0, pauseMs(pending.failures, random.next()));
    pending.nextMs = this.nowMs() + (refused ? REFUSED_MS : pause);
    counters.warn(`announcing to ${notifier.name} failed`, delivery.reason);
  }

  private messageOf(
    { room, kind, text, id }: OfficeAnnouncement,
    { atWallMs }: Pending,
    rooms: readonly RoomView[],
  ): Notification {
    const { name, readings = [] } = rooms.find((view) => view.room === room) ?? {};
    const reading = readings.find((view) => view.kind === kind);
    return {
      id: `${id}-${atWallMs}`,
      room,
      roomName: name,
      kind,
      text,
      ...(reading === undefined ? {} : { value: reading.value, unit: reading.unit }),
      node: this.context.services.node.view().name,
      atWallMs,
    };
  }

  private nowMs(): Millis {
    return this.context.clock.monotonicMs();
  }
}

/** The ids of the destinations or connections that know theirs. */
export function idsOf(all: readonly Pick<Notifier, "id">[]): readonly string[] {
  return all.flatMap((one) => one.id() ?? []);
}

function accepts({ rooms, kinds }: Notifier, room: string, kind: Advised["kind"]): boolean {
  return (
    (rooms.length === 0 || rooms.includes(room)) && (kinds.length === 0 || kinds.includes(kind))
  );
}
