// Decides whether the destinations were told what `docs/alerts.md` promises. It only knows what the
// sensors reported, what failed, and what arrived, and it shares no code with Watercooler.

import {
  AUDIENCES,
  type Destination,
  type History,
  type Incident,
  SENSOR_NAMES,
  SENSORS,
  type Sensor,
  type Span,
} from "./history.ts";

/** A Pi needs this long to notice an alert and save it, or to pass news on to a connected Pi. */
const NOTICE_S = 3;
/** After a failure, the Pis need this long to reconnect, to catch up, and to hear each sensor. */
const RECOVERY_S = 75;

type Types = readonly Incident["type"][];
const CRASHES: Types = ["crash", "power cut"];
const STOPS: Types = [...CRASHES, "shutdown"];
const SEPARATIONS: Types = [...STOPS, "partition", "no Wi-Fi"];
const OUTAGES: Types = ["no Internet", "server error", "lost responses"];
const FAILURES: Types = [...SEPARATIONS, ...OUTAGES, "full card"];

interface WebhookBody {
  readonly type: string;
  readonly text: string;
  readonly node_name: string;
  readonly causes?: readonly string[];
  readonly alerts?: readonly { id: string; started_at: string; resolved_at: string | null }[];
}

export interface Observations {
  /** The Unix time of the history's second 0. */
  readonly startWallMs: number;
  /** The readings that a Pi accepted. */
  readonly readings: { atS: number; sensor: Sensor; isAlarming: boolean }[];
  readonly messages: { atS: number; destination: Destination; body: WebhookBody }[];
  /** When a Pi accepted each destination. */
  readonly addedS: Record<Destination, number>;
}

/** One message's statement about one sensor. */
interface Claim {
  readonly atS: number;
  readonly sender: string;
  readonly says: "current" | "past" | "all-clear";
  /** When the alert began and ended, according to the message. NaN if it doesn't say. */
  readonly span: Span;
}

/** Everything that one destination has heard about one sensor, and what really happened. */
interface Thread {
  readonly destination: Destination;
  readonly sensor: Sensor;
  readonly claims: readonly Claim[];
  /** The periods from an alarming reading to the next normal one. */
  readonly alarms: readonly Span[];
}

export class Oracle {
  readonly threads: readonly Thread[];

  constructor(
    private readonly history: History,
    private readonly seen: Observations,
  ) {
    this.threads = (Object.keys(AUDIENCES) as Destination[]).flatMap((destination) =>
      SENSOR_NAMES.map((sensor) => ({
        destination,
        sensor,
        claims: listClaims(seen, destination, sensor),
        alarms: listAlarms(seen, sensor),
      })),
    );
  }

  /** Returns one line for each broken promise. The kind of fault comes before the colon. */
  findFaults(): string[] {
    const wrong = this.threads.flatMap((thread) =>
      thread.claims.flatMap((claim) => {
        const fault = this.judge(thread, claim);
        return fault ? `${fault}: ${thread.sensor} to ${thread.destination} at ${claim.atS} s` : [];
      }),
    );
    return [...this.findMissingMessages(), ...wrong];
  }

  findMissingMessages(): string[] {
    return this.threads.filter(isSubscribed).flatMap((thread) => {
      const { sensor, destination, alarms, claims } = thread;
      const lost = alarms.find((alarm) => this.isOwed(thread, alarm) && !isTold(thread, alarm));
      if (lost) return `never told: ${sensor} of ${lost.fromS} s to ${destination}`;

      const isFiring = alarms.at(-1)?.untilS === Infinity;
      const last = claims.at(-1);
      if (last === undefined || isFiring === (last.says === "current")) return [];
      if (isFiring) return `believed to be over: ${sensor} at ${destination}`;

      // The all-clear of a warning that keeps returning can take up to a day.
      const isFlapping = SENSORS[sensor].severity === "warning" && alarms.length > 1;
      if (isFlapping || !this.canSave(last.sender, last.atS)) return [];
      return `no all-clear: ${sensor} to ${destination}`;
    });
  }

  /** Whether an alarm has certainly raised an alert that some Pi was able to keep. */
  isOwed({ sensor, destination }: Thread, { fromS, untilS }: Span): boolean {
    const addedS = this.seen.addedS[destination];
    if (untilS === Infinity) return addedS < Infinity;

    const firedS = fromS + SENSORS[sensor].forS;
    if (untilS < firedS + NOTICE_S || firedS < addedS + NOTICE_S) return false;

    const source = this.history.wiring[sensor];
    if (this.hasFailed(STOPS, [source], fromS, firedS + NOTICE_S)) return false;

    const isWitness = (pi: string) =>
      pi === source ||
      !this.hasFailed(SEPARATIONS, [pi, source], fromS - RECOVERY_S, firedS + NOTICE_S);
    return this.history.pis.some((pi) => isWitness(pi) && this.canSave(pi, firedS));
  }

  /** Whether a Pi keeps running until its card has what the Pi learnt at this time. */
  private canSave(pi: string, atS: number): boolean {
    let savedS = atS + NOTICE_S;
    for (const { type, target, fromS, untilS } of this.history.incidents) {
      const isInTheWay = type === "full card" && target === pi && fromS <= savedS;
      if (isInTheWay) savedS = Math.max(savedS, untilS + RECOVERY_S);
    }
    return !this.hasFailed(STOPS, [pi], atS, savedS);
  }

  private judge(thread: Thread, claim: Claim): string | undefined {
    const { sensor, destination } = thread;
    if (!isSubscribed(thread)) return "wrong destination";

    const begun = thread.alarms.filter(({ fromS }) => fromS <= claim.atS);
    const latest = begun.at(-1);
    if (latest === undefined) return "invented";

    const source = this.history.wiring[sensor];
    const knowsOf = (eventS: number) => this.findKnownS(eventS, [source, claim.sender]) < claim.atS;
    if (claim.says === "current" && knowsOf(latest.untilS)) return "called current";

    const isFiring = claim.atS < latest.untilS && knowsOf(latest.fromS + SENSORS[sensor].forS);
    if (claim.says === "all-clear" && isFiring) return "false all-clear";
    if (claim.says === "past" && !this.hasTrueTimes(thread, claim)) return "wrong times";
    if (this.findKnownS(latest.untilS) < this.seen.addedS[destination]) return "sent the past";

    return this.isNeedlessDuplicate(thread, claim, begun.length) ? "duplicate" : undefined;
  }

  /** A summary may cover several alarms, from the start of one to the end of another. */
  private hasTrueTimes({ sensor, alarms }: Thread, { span }: Claim): boolean {
    const { forS } = SENSORS[sensor];
    const isTrueStart = ({ fromS }: Span) =>
      fromS <= span.fromS && span.fromS <= this.findKnownS(fromS + forS) + forS;
    const isTrueEnd = ({ untilS }: Span) =>
      untilS <= span.untilS && span.untilS <= this.findKnownS(untilS);
    return alarms.some(isTrueStart) && alarms.some(isTrueEnd);
  }

  /**
   * A message may only be repeated if a failure has kept its sender from knowing that it arrived.
   * That includes the end of an outage, when a Pi can take over while another awaits its response.
   */
  private isNeedlessDuplicate({ claims, destination }: Thread, claim: Claim, alarmCount: number) {
    const { pis } = this.history;
    const targets = [...pis, destination, "office"];
    const isCutOff = this.hasFailed(SEPARATIONS, pis, claim.atS - RECOVERY_S, claim.atS);
    // Only the sender saves its record at once, so another Pi can forget it and restart alone.
    const isForgotten = ({ sender, atS }: Claim) =>
      isCutOff &&
      sender !== claim.sender &&
      this.hasFailed(CRASHES, [claim.sender], atS, claim.atS);

    const confirmed = claims
      .slice(0, claims.indexOf(claim))
      .filter(({ says }) => (says === "all-clear") === (claim.says === "all-clear"))
      .filter(({ atS }) => !this.hasFailed(FAILURES, targets, atS - RECOVERY_S, atS + NOTICE_S))
      .filter((earlier) => !isForgotten(earlier));
    return confirmed.length >= alarmCount;
  }

  /** Returns the time by which these Pis must all know of a reading. */
  private findKnownS(readingS: number, pis = this.history.pis): number {
    const obstacles = new Set(pis).size === 1 ? STOPS : SEPARATIONS;
    let knownS = readingS + NOTICE_S;
    for (const { type, target, fromS, untilS } of this.history.incidents) {
      if (!pis.includes(target) || fromS > knownS) continue;

      const isForgotten = type === "full card" && !this.canSave(target, knownS - NOTICE_S);
      if (obstacles.includes(type) || isForgotten) knownS = Math.max(knownS, untilS + RECOVERY_S);
    }
    return knownS;
  }

  private hasFailed(types: Types, targets: readonly string[], fromS: number, untilS: number) {
    return this.history.incidents
      .filter(({ type, target }) => types.includes(type) && targets.includes(target))
      .some((failure) => failure.fromS <= untilS && failure.untilS > fromS);
  }
}

export function isSubscribed({ destination, sensor }: Thread): boolean {
  const { events, rooms }: Record<"events" | "rooms", string[]> = AUDIENCES[destination];
  return (
    events.includes(SENSORS[sensor].severity) && (rooms.length === 0 || rooms.includes(sensor))
  );
}

/** An alert that returns before its all-clear has been sent needs no second message. */
function isTold({ claims, sensor }: Thread, { fromS, untilS }: Span): boolean {
  const firedS = fromS + SENSORS[sensor].forS;
  if (claims.findLast(({ atS }) => atS < firedS)?.says === "current") return true;

  return claims.some(({ says, atS, span }) =>
    says === "current" ? atS >= fromS : span.fromS <= untilS && span.untilS >= fromS,
  );
}

function listAlarms({ readings }: Observations, sensor: Sensor): Span[] {
  const own = readings.filter((reading) => reading.sensor === sensor);
  const changes = own.filter(({ isAlarming }, at) => isAlarming !== own[at - 1]?.isAlarming);
  return changes.flatMap(({ atS, isAlarming }, at) =>
    isAlarming ? { fromS: atS, untilS: changes[at + 1]?.atS ?? Infinity } : [],
  );
}

function listClaims(seen: Observations, destination: Destination, sensor: Sensor): Claim[] {
  const isAboutSensor = (id: string) => id.startsWith(`room/${sensor}/rule/`);
  const toSeconds = (time?: string | null) =>
    Math.round((Date.parse(time ?? "") - seen.startWallMs) / 1000);

  return seen.messages
    .filter(
      (message) => message.destination === destination && message.body.causes?.some(isAboutSensor),
    )
    .map(({ atS, body }) => {
      const alert = body.alerts?.findLast(({ id }) => isAboutSensor(id));
      const span = { fromS: toSeconds(alert?.started_at), untilS: toSeconds(alert?.resolved_at) };
      const tense = alert?.resolved_at ? "past" : "current";
      return {
        atS,
        sender: body.node_name,
        says: body.type === "solved" ? "all-clear" : tense,
        span,
      };
    });
}
