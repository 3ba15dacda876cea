// Delays API requests while the node is starting, and rejects them while it is stopping.

import { refusal } from "#base/problems/refusals";
import type { Service } from "#base/service";
import { Refused } from "#feature/operation";

/**
 * Lets requests through only while all features of the node are running.
 *
 * The API opens its ports before the features start, and closes them after the features have
 * stopped. During those two gaps, an operation would give a wrong answer. For example, it would
 * reject a reading because its sensor is not open yet, and the client would not send that reading
 * again. The gate must be the last service to start, which also makes it the first to stop.
 */
export class RequestGate implements Service {
  private state: "starting" | "running" | "stopping" = "starting";
  private endWait: () => void = () => {};
  private readonly started = new Promise<void>((resolve) => {
    this.endWait = resolve;
  });

  start(): void {
    this.state = "running";
    this.endWait();
  }

  stop(): void {
    this.state = "stopping";
    this.endWait();
  }

  /** Waits while the node is starting. Throws a `Refused` with status 503 if it is stopping. */
  async pass(): Promise<void> {
    if (this.state === "starting") await this.started;
    if (this.state === "stopping") throw new Refused(503, refusal("pi-stopping"));
  }
}
