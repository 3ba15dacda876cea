import type { LastWill, WillConnection } from "#base/device-broker";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Timers } from "#base/time/timers";

const CHECK_MS = 5 * SECOND_MS;

interface Session {
  readonly will: LastWill;
  /** Whether the client's process runs, and reaches the broker. */
  isAlive(): boolean;
  /** How long the connection has been lost. It is undefined while the client is connected. */
  lostForMs: Millis | undefined;
}

/**
 * The last wills of a broker, as Mosquitto 2.0 treats them. A connection with the same client ID
 * replaces a will without sending it, and so does a clean disconnection.
 */
export class FakeWills {
  /** MQTT 3.1.1 has no delay for a will. */
  version: "5" | "3.1.1" = "5";
  private readonly sessions = new Map<string, Session>();
  private readonly publish: (topic: string, text: string) => void;
  private readonly timers: Timers | undefined;

  /** Without `timers`, no will is ever sent. */
  constructor(publish: (topic: string, text: string) => void, timers?: Timers) {
    this.publish = publish;
    this.timers = timers;
  }

  get count(): number {
    return this.sessions.size;
  }

  open(will: LastWill, isAlive: () => boolean): WillConnection {
    const session: Session = { will, isAlive, lostForMs: undefined };
    this.sessions.set(will.clientId, session);
    this.watch(session);

    const isOpen = () => this.isCurrent(session) && session.lostForMs === undefined && isAlive();
    return {
      isOpen,
      isDelayed: this.version === "5",
      close: async (how) => {
        if (how === "withdraw" && isOpen()) this.sessions.delete(will.clientId);
        session.lostForMs ??= 0;
      },
    };
  }

  private isCurrent(session: Session): boolean {
    return this.sessions.get(session.will.clientId) === session;
  }

  private watch(session: Session): void {
    this.timers?.set(CHECK_MS, () => {
      if (!this.isCurrent(session)) return;

      if (session.lostForMs !== undefined) session.lostForMs += CHECK_MS;
      else if (!session.isAlive()) session.lostForMs = 0;

      const { clientId, topic, text, delayMs } = session.will;
      const isDue = (session.lostForMs ?? -1) >= (this.version === "5" ? delayMs : 0);
      if (!isDue) return this.watch(session);

      this.sessions.delete(clientId);
      this.publish(topic, text);
    });
  }
}
