// Keeps one live socket open to the office, even when a Pi goes offline. The dashboard, the `watch`
// command and `watercooler/client` all use this, and each passes in its own way to open a socket.
//
// It connects in rounds. Each round first tries "home", the address that the user chose, and
// shortly afterwards a few other Pis. Each of these sockets is an "attempt", and the first one to
// deliver a snapshot becomes the live socket. If none does, the next round starts after a pause
// that grows exponentially. A new round also starts when the live socket closes or goes silent.

import { tryOrUndefined } from "#base/result";
import type { Timers } from "#base/time/timers";
import type { LiveMessage, LiveSnapshot } from "./live-messages.ts";

/** The time limit for an attempt to reach a Pi. A running Pi responds in a tenth of this time. */
export const ATTEMPT_MS_MAX = 4_000;
const FIRST_PAUSE_MS = 500;
const PAUSE_MS_MAX = 15_000;
const PAUSE_GROWTH = 1.7;
/** Pauses vary by up to this fraction, so that an office's clients don't all retry at once. */
const JITTER = 0.4;
/**
 * Reconnect after this long without a message. A Pi sends one at least every 4 s, and a Pi that
 * loses its power or network never closes the socket.
 */
const SILENCE_MS_MAX = 7_000;
/** The last part of that timeout, which gives the platform time to deliver queued messages. */
const UNREAD_MS = 1_000;
/** Home is tried this long before the others. */
const HEAD_START_MS = 300;
/** How many other Pis to try at once. */
const OTHERS_MAX = 4;

export type FailoverState =
  | { readonly state: "connecting" }
  | { readonly state: "live"; readonly origin: string }
  /** `pauseMs` is the time until the next round. */
  | { readonly state: "lost"; readonly pauseMs: number };

/** The events of a socket, which must not report any before it has been returned. */
export interface SocketEvents {
  received(text: string): void;
  closed(): void;
}

export interface LiveSocket {
  close(): void;
}

/** One try to reach a Pi. */
export interface Attempt<Socket> {
  readonly origin: string;
  /** False once the round is over. The attempt then opens no socket. */
  isWanted(): boolean;
  /** `onLive` is called after the socket has become live and its snapshot has been delivered. */
  open(create: (events: SocketEvents) => Socket, onLive?: () => void): void;
}

export interface Platform<Socket> {
  readonly home: string;
  readonly timers: Timers;
  /** Returns a number from 0 up to 1. */
  random(): number;
  /** Returns the origins of the office's Pis, with the most promising one first. */
  others(): readonly string[];
  /** Opens the attempt's socket. If `opensLate` is true, it may do that later, or not at all. */
  attempt(attempt: Attempt<Socket>): void;
  /** Whether a round has to use its full time, because sockets may still be opened. */
  opensLate?(): boolean;
  /** Whether a snapshot may make its socket the live one. By default, every snapshot may. */
  accepts?(origin: string, snapshot: LiveSnapshot): boolean;
  /** Returns a lower limit for the pause between two rounds, if one applies at the moment. */
  longestPauseMs?(): number | undefined;
}

export interface FailoverListener {
  message(message: LiveMessage): void;
  /** Reports each new state, except for the rounds that start while there is no connection. */
  state(state: FailoverState): void;
  roundStarted?(): void;
  attemptFailed?(origin: string): void;
  /** Called before a new live socket's snapshot is delivered. */
  socketAdopted?(origin: string, snapshot: LiveSnapshot, by: "round" | "replacement"): void;
  socketLost?(): void;
}

export class Failover<Socket extends LiveSocket> {
  private live: Socket | undefined;
  private current: FailoverState = { state: "connecting" };
  private readonly attempts = new Set<Socket>();
  /** Increases whenever attempts are cancelled, so that an outdated attempt opens no socket. */
  private round = 0;
  private roundTimers: (() => void)[] = [];
  private cancelSilenceTimer: (() => void) | undefined;
  private pauseMs = FIRST_PAUSE_MS;
  /** The origins that have been tried in this round. */
  private tried: "home" | "all" = "home";
  private isStopped = false;
  private readonly platform: Platform<Socket>;
  private readonly listener: FailoverListener;

  constructor(platform: Platform<Socket>, listener: FailoverListener) {
    this.platform = platform;
    this.listener = listener;
  }

  /** The live socket, if there is one. */
  get socket(): Socket | undefined {
    return this.live;
  }

  get state(): FailoverState {
    return this.current;
  }

  /** Drops the live socket, if there is one, and starts a new round of attempts at once. */
  connect(): void {
    if (this.live !== undefined) {
      this.dropSocket();
      this.listener.socketLost?.();
    }

    this.cancelAttempts();
    this.setState({ state: "connecting" });
    if (this.isStopped) return;

    this.tried = "home";
    this.listener.roundStarted?.();

    const { home } = this.platform;
    this.attempt(home);
    const others = this.platform.others().filter((origin) => origin !== home);
    this.after(HEAD_START_MS, () => {
      this.tried = "all";
      for (const origin of others.slice(0, OTHERS_MAX)) this.attempt(origin);
      this.pauseIfAllFailed();
    });

    this.after(ATTEMPT_MS_MAX, () => this.pause());
  }

  /**
   * Replaces the live socket with a new one to `origin`, as after signing in. The old socket stays
   * open meanwhile, which is the only time when an attempt and a live socket exist together.
   */
  replaceSocket(origin: string): void {
    if (this.live === undefined) return this.connect();

    this.cancelAttempts();
    this.attempt(origin);
  }

  /** Closes all sockets and cancels all timers for good. A listener may call this at any time. */
  stop(): void {
    this.isStopped = true;
    this.dropSocket();
    this.cancelAttempts();
  }

  private attempt(origin: string): void {
    const { round } = this;
    const isWanted = () => round === this.round;
    this.platform.attempt({
      origin,
      isWanted,
      open: (create, onLive) => {
        if (isWanted()) this.open(origin, create, onLive);
      },
    });
  }

  private open(
    origin: string,
    create: (events: SocketEvents) => Socket,
    onLive?: () => void,
  ): void {
    // A socket that is neither live nor an attempt has been discarded, so its events are ignored.
    const socket: Socket = create({
      received: (text) => {
        const message = parseMessage(text);
        if (message === undefined) return;
        if (socket === this.live) return this.deliver(message);
        if (message.type !== "snapshot" || !this.attempts.has(socket)) return;
        if (this.platform.accepts?.(origin, message) === false) return this.fail(socket, origin);

        this.adopt(socket, origin, message);
        onLive?.();
      },
      closed: () => {
        if (socket === this.live) this.connect();
        else if (this.attempts.has(socket)) this.fail(socket, origin);
      },
    });
    this.attempts.add(socket);
  }

  private fail(socket: Socket, origin: string): void {
    this.attempts.delete(socket);
    socket.close();
    // A replacement has failed. Drop the live socket too, because it still has the rights of the
    // previous credential.
    if (this.live !== undefined) return this.connect();

    this.listener.attemptFailed?.(origin);
    this.pauseIfAllFailed();
  }

  /** Makes a successful attempt the live socket, and cancels all other attempts. */
  private adopt(socket: Socket, origin: string, snapshot: LiveSnapshot): void {
    this.attempts.delete(socket);
    this.cancelAttempts();
    const by = this.live === undefined ? "round" : "replacement";
    this.dropSocket();
    this.live = socket;
    this.pauseMs = FIRST_PAUSE_MS;

    this.listener.socketAdopted?.(origin, snapshot, by);
    this.deliver(snapshot);
    if (by === "round") this.setState({ state: "live", origin });
  }

  private deliver(message: LiveMessage): void {
    this.restartSilenceTimer();
    this.listener.message(message);
  }

  private restartSilenceTimer(): void {
    const { timers } = this.platform;
    this.cancelSilenceTimer?.();
    // Wait in two steps. If the program itself was busy, messages may be queued behind the first
    // timer.
    this.cancelSilenceTimer = timers.set(SILENCE_MS_MAX - UNREAD_MS, () => {
      this.cancelSilenceTimer = timers.set(UNREAD_MS, () => this.connect());
    });
  }

  private pauseIfAllFailed(): void {
    const hasAllFailed = this.tried === "all" && this.attempts.size === 0;
    if (hasAllFailed && !this.platform.opensLate?.()) this.pause();
  }

  /**
   * Reports the connection as lost, and schedules the next round. The current attempts stay open
   * until then, because a busy Pi or client may just be slow.
   */
  private pause(): void {
    if (this.current.state === "lost" || this.isStopped) return;

    this.clearRoundTimers();
    // Vary the pause by a random fraction between -JITTER and +JITTER.
    const pauseMs = this.pauseMs * (1 + JITTER * (2 * this.platform.random() - 1));
    const longestMs = this.platform.longestPauseMs?.() ?? PAUSE_MS_MAX;
    this.pauseMs = Math.min(longestMs, this.pauseMs * PAUSE_GROWTH);
    this.after(pauseMs, () => this.connect());
    this.setState({ state: "lost", pauseMs });
  }

  private setState(next: FailoverState): void {
    const isRetry = next.state === "connecting" && this.current.state !== "live";
    this.current = next;
    // The next round will probably fail too, so the connection still counts as lost meanwhile.
    if (isRetry || this.isStopped) return;

    this.listener.state(next);
  }

  private after(delayMs: number, callback: () => void): void {
    this.roundTimers.push(this.platform.timers.set(delayMs, callback));
  }

  private clearRoundTimers(): void {
    for (const cancel of this.roundTimers) cancel();
    this.roundTimers = [];
  }

  private dropSocket(): void {
    const { live } = this;
    this.live = undefined;
    this.cancelSilenceTimer?.();
    live?.close();
  }

  private cancelAttempts(): void {
    this.round++;
    this.clearRoundTimers();
    const cancelled = [...this.attempts];
    this.attempts.clear();
    for (const socket of cancelled) socket.close();
  }
}

function parseMessage(text: string): LiveMessage | undefined {
  const parsed: unknown = tryOrUndefined(() => JSON.parse(text));
  return typeof parsed === "object" && parsed !== null ? (parsed as LiveMessage) : undefined;
}
