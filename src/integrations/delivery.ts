import { type HttpReply, type HttpRequest, reasonOf, request } from "#base/http-request";
import { type Clock, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/** The result of sending something to another system. */
export type Delivery =
  | { readonly outcome: "delivered"; readonly answer?: string }
  /** Try again, not before `afterMs` if the other system asked for a pause. */
  | {
      readonly outcome: "later";
      readonly reason: string;
      readonly afterMs?: Millis;
      /** The other system has answered, so the network works. */
      readonly isAnswer?: true;
    }
  /** Somebody has to change something first: the same message would be refused again. */
  | {
      readonly outcome: "refused";
      readonly reason: string;
      /** Any other Pi would be refused too, as with a wrong password, so none should take over. */
      readonly isSameForAllPis?: true;
    };

export type Failure = Exclude<Delivery, { readonly outcome: "delivered" }>;

export const DELIVERED: Delivery = { outcome: "delivered" };

/** Pauses between attempts double up to a limit: a failure outlives its cause by that. */
const PAUSE_MS_MIN = SECOND_MS;
const PAUSE_MS_MAX = MINUTE_MS;
const DOUBLINGS_MAX = 20;
/** A refused message is tried again after this, in case somebody fixed the problem. */
export const REFUSED_MS = 10 * MINUTE_MS;
/** After this long without success, another node takes over. */
const FAILING_MS = MINUTE_MS;
/** The longest pause that another system can ask for. */
const AFTER_MS_MAX = 60 * MINUTE_MS;

/** The pause after a number of failures in a row. `jitter` in [0, 1) spreads the nodes. */
export function pauseMs(failures: number, jitter: number): Millis {
  const doubled = PAUSE_MS_MIN * 2 ** Math.min(Math.max(0, failures - 1), DOUBLINGS_MAX);
  return Math.min(PAUSE_MS_MAX, doubled) * (0.75 + jitter / 2);
}

/** The pause that another system asks for. */
export function requestedPauseMs(seconds: unknown): Millis | undefined {
  const spanMs = Number(seconds) * SECOND_MS;
  return Number.isFinite(spanMs) && spanMs >= 0 ? Math.min(AFTER_MS_MAX, spanMs) : undefined;
}

/** Remembers how the attempts to reach one system went. */
export class Attempts {
  /** The number of failures in a row. */
  failures = 0;
  /** Whether the last attempt succeeded. It is false before the first attempt. */
  hasSucceeded = false;
  private last: { readonly failure: Failure; readonly atMs: Millis } | undefined;
  private failingSinceMs: Millis = 0;

  constructor(private readonly clock: Clock) {}

  succeed(): void {
    this.hasSucceeded = true;
    this.last = undefined;
    this.failures = 0;
  }

  /** Shows a failure as a fault, without counting it against this node. */
  note(failure: Failure): void {
    this.last = { failure, atMs: this.clock.monotonicMs() };
  }

  fail(failure: Failure): void {
    this.hasSucceeded = false;
    if (this.failures === 0) this.failingSinceMs = this.clock.monotonicMs();
    const isShared = failure.outcome === "refused" && failure.isSameForAllPis;
    this.failures = isShared ? 0 : this.failures + 1;
    this.note(failure);
  }

  /** Whether another node should take over. After a while this one tries again. */
  isFailing(): boolean {
    const nowMs = this.clock.monotonicMs();
    if (!this.last || this.failures === 0 || nowMs - this.last.atMs >= REFUSED_MS) return false;
    return this.last.failure.outcome === "refused" || nowMs - this.failingSinceMs >= FAILING_MS;
  }

  /**
   * Why the last attempt failed, if it did. That is a fault only while this node has work that is
   * waiting, because without another attempt nothing would end it.
   */
  get reason(): string | undefined {
    return this.last?.failure.reason;
  }

  /** Describes the connection. `working` says what it does while it works. */
  describe(working: string): string {
    const { reason } = this;
    return reason === undefined ? working : `${working}; this Pi's last attempt failed: ${reason}`;
  }
}

/** Never rejects. */
export async function deliver(options: HttpRequest): Promise<Delivery> {
  try {
    return deliveryOf(await request(options));
  } catch (error) {
    return { outcome: "later", reason: reasonOf(error) };
  }
}

export function deliveryOf({ status, headers }: HttpReply): Delivery {
  const reason = `HTTP ${status}`;
  if (status >= 200 && status < 300) return { outcome: "delivered", answer: reason };
  if (status !== 408 && status !== 425 && status !== 429 && status < 500) {
    return { outcome: "refused", reason };
  }
  // A date is ignored: the clock of this machine can be years off.
  const afterMs = requestedPauseMs(headers["retry-after"] ?? headers["x-ratelimit-reset"]);
  return {
    outcome: "later",
    reason,
    isAnswer: true,
    ...(afterMs === undefined ? {} : { afterMs }),
  };
}
