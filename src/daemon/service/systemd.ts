import { spawn } from "node:child_process";
import { cutToBytes } from "#base/bytes/bytes";
import type { Log } from "#base/log";
import { type Millis, SECOND_MS } from "#base/time/time";

/** A message takes 6 ms on a desktop. One that takes this long hangs, and is stopped. */
const NOTIFY_MS_MAX = 10 * SECOND_MS;
/** The limit of the queue. Further messages are dropped. */
const QUEUE_MAX = 16;
const MICROSECONDS_PER_MS = 1_000;

/**
 * systemd ignores a message of more than 4,096 bytes, including any `READY=1` in it. Don't shorten
 * the status any further, because the installer prints the instructions that it contains.
 */
const STATUS_BYTES_MAX = 4_000;

export type Environment = Record<string, string | undefined>;

/** Runs this process as a service: systemd, or a test. */
export interface Supervisor {
  /** It restarts a process that sends no message for this time; undefined if it never does. */
  readonly watchdogMs: Millis | undefined;
  /**
   * Sends assignments of sd_notify(3), such as `READY=1`, one message after the other. Resolves
   * when the message was sent or has failed; never rejects.
   */
  notify(...assignments: readonly string[]): Promise<void>;
}

/** The assignment for the text in `systemctl status`. */
export function statusOf(text: string): string {
  return `STATUS=${cutToBytes(text.replace(/\p{Cc}+/gu, " "), STATUS_BYTES_MAX)}`;
}

/**
 * The connection to systemd (sd_notify(3)); undefined if systemd does not run this process.
 *
 * Node.js can't send datagrams to a Unix socket, so each message starts `systemd-notify`. The
 * variables for it are removed from `env`, so that no other child process can use them.
 */
export function systemdOf(env: Environment, pid: number, log: Log): Supervisor | undefined {
  const { NOTIFY_SOCKET: socket, WATCHDOG_USEC: period, WATCHDOG_PID: watched } = env;
  for (const name of ["NOTIFY_SOCKET", "WATCHDOG_USEC", "WATCHDOG_PID"]) delete env[name];
  if (!socket) return undefined;
  const isWatched = watched === undefined || Number(watched) === pid;
  const watchdogMs = isWatched ? Math.floor(Number(period ?? 0) / MICROSECONDS_PER_MS) : 0;
  return new Systemd(socket, watchdogMs > 0 ? watchdogMs : undefined, log, env.PATH);
}

class Systemd implements Supervisor {
  private last: Promise<void> = Promise.resolve();
  private queued = 0;

  constructor(
    private readonly socket: string,
    readonly watchdogMs: Millis | undefined,
    private readonly log: Log,
    private readonly path = "/usr/bin:/bin",
  ) {}

  notify(...assignments: readonly string[]): Promise<void> {
    if (this.queued >= QUEUE_MAX) return this.last;
    this.queued += 1;
    this.last = this.last.then(async () => {
      const error = await this.send(assignments);
      this.queued -= 1;
      if (error)
        this.log.write("error", "Couldn't report the service's status to systemd.", { error });
    });
    return this.last;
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
