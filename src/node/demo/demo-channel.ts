import type { NodeId } from "../../base/id.ts";
import type { LinkTransport } from "../../mesh/links/port.ts";
import type { NetworkPlan } from "./network.ts";
import type { DemoDocument } from "./schemas.ts";

/** The demo sets this variable for its nodes, to a `NetworkPlan` as JSON. */
export const DEMO_VARIABLE = "WATERCOOLER_DEMO_NODE";

export type DemoRequest =
  | "look"
  | "cut"
  | "heal"
  | { readonly half: number; readonly targetC: number };

/** A node passes on the request of a page to the demo, which answers with the same number. */
export interface NumberedRequest {
  readonly number: number;
  readonly request: DemoRequest;
}

/** The demo tells a node which other nodes it must not reach, or answers one of its requests. */
export type DemoMessage =
  | { readonly away: readonly NodeId[] }
  | { readonly number: number; readonly answer: DemoDocument };

/** Connects a node to the demo that started it. */
export class DemoChannel {
  /** The nodes in the other half of a cut office. Their hellos are refused. */
  away: readonly NodeId[] = [];
  private readonly waiting = new Map<number, (answer: DemoDocument) => void>();
  private last = 0;

  private constructor(readonly network: NetworkPlan) {}

  /** Undefined if this process is not a node of the demo. */
  static open(): DemoChannel | undefined {
    const plan = process.env[DEMO_VARIABLE];
    return plan && process.send ? new DemoChannel(JSON.parse(plan)) : undefined;
  }

  /** Follows the demo's messages from now on. */
  listen(links: LinkTransport): void {
    process.on("message", (message: DemoMessage) => {
      if ("away" in message) {
        this.away = message.away;
        for (const peer of this.away) links.close(peer);
      } else {
        this.waiting.get(message.number)?.(message.answer);
        this.waiting.delete(message.number);
      }
    });
    // A listener would keep the channel, and with it the process, open.
    process.channel?.unref();
  }

  ask(request: DemoRequest): Promise<DemoDocument> {
    return new Promise((resolve) => {
      this.last += 1;
      this.waiting.set(this.last, resolve);
      process.send?.({ number: this.last, request } satisfies NumberedRequest);
    });
  }
}
