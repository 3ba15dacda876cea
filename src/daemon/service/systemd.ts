// Sends status messages to systemd with the sd_notify(3) protocol. Node.js can't send datagrams to
// a Unix socket, so each message runs the `systemd-notify` program.

import { spawn } from "node:child_process";
import { cutToBytes } from "#base/bytes/bytes";
import type { Log } from "#base/log";
import { type Millis, SECOND_MS } from "#base/time/time";

/** `systemd-notify` takes 6 ms on a desktop. If it takes this long, it is stuck, and is killed. */
const NOTIFY_MS_MAX = 10 * SECOND_MS;
/** The most messages that can wait to be sent. Further messages are dropped. */
const QUEUE_MAX = 16;
const MICROSECONDS_PER_MS = 1_000;

/**
 * systemd ignores a message of more than 4,096 bytes, including any `READY=1` in it. Don't shorten
 * the status any further, because the installer prints the instructions that it contains.
 */
const STATUS_BYTES_MAX = 4_000;

export type Environment = Record<string, string | undefined>;

/** The service manager that runs this process: systemd, or a fake in tests. */
export interface Supervisor {
  /** The process is restarted if it sends nothing for this long. Undefined without a watchdog. */
  readonly watchdogMs: Millis | undefined;
  /**
   * Sends sd_notify(3) assignments such as `READY=1`. Messages are sent one at a time, in order.
   * Resolves when the message has been sent or has failed, and never rejects.
   */
  notify(...assignments: readonly string[]): Promise<void>;
}

/** Returns the assignment that sets the text shown by `systemctl status`. */
export function statusOf(text: string): string {
  return `STATUS=${cutToBytes(text.replace(/\p{Cc}+/gu, " "), STATUS_BYTES_MAX)}`;
}

/**
 * Returns the connection to systemd, or undefined if systemd didn't start this process. Deletes
 * systemd's notification variables from `env`, so that no other child process can use them.
 */
export function connectToSystemd(env: Environment, pid: number, log: Log): Supervisor | undefined {
  const { NOTIFY_SOCKET: socket, WATCHDOG_USEC: periodUs, WATCHDOG_PID: watchedPid } = env;
  for (const name of ["NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"]) delete env[name];
  if (!socket) return undefined;

  const isWatched = watchedPid === undefined || Number(watchedPid) === pid;
  const watchdogMs = isWatched ? Math.floor(Number(periodUs ?? 0) / MICROSECONDS_PER_MS) : 0;
  return new Systemd(socket, watchdogMs > 0 ? watchdogMs : undefined, log, env.PATH);
}

class Systemd implements Supervisor {
  private lastSend: Promise<void> = Promise.resolve();
  private queued = 0;
  private readonly socket: string;
  readonly watchdogMs: Millis | undefined;
  private readonly log: Log;
  private readonly path;

  constructor(socket: string, watchdogMs: Millis | undefined, log: Log, path = "/usr/bin:/bin") {
    this.socket = socket;
    this.watchdogMs = watchdogMs;
    this.log = log;
    this.path = path;
  }

  notify(...assignments: readonly string[]): Promise<void> {
    if (this.queued >= QUEUE_MAX) return this.lastSend;

    this.queued += 1;
    this.lastSend = this.lastSend.then(async () => {
      const error = await this.send(assignments);
      this.queued -= 1;
      if (error)
        this.log.write("error", "Couldn't report the service's status to systemd.", { error });
    });
    return this.lastSend;
  }

  private send(assignments: readonly string[]): Promise<string | undefined> {
    return new Promise((resolve) => {
      const child = spawn("systemd-notify", assignments, {
        env: { PATH: this.path, NOTIFY_SOCKET: this.socket, LC_ALL: "C" },
        stdio: "ignore",
        timeout: NOTIFY_MS_MAX,
        killSignal: "SIGKILL",
      });
      child.once("error", (error) => resolve(error.message));
      child.once("exit", (code) => {
        resolve(code === 0 ? undefined : `systemd-notify exited with ${code ?? "a signal"}`);
      });
    });
  }
}
