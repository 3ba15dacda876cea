import type { NodeId } from "../../base/id.ts";
import type { Millis } from "../../base/time/time.ts";
import type { LinkTransport } from "../../mesh/links/port.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import { hostTable } from "../../office/people/tables.ts";
import { type NetworkPlan, SUBNET } from "./network.ts";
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

/** A phone that was in the office before the demo started. */
export interface Arrival {
  readonly mac: string;
  readonly ip: string;
  readonly sinceWallMs: Millis;
  /** Undefined: it is still there. */
  readonly leftWallMs: Millis | undefined;
}

/**
 * The demo tells a node who is in already, or which other nodes it must not reach, or answers one
 * of its requests.
 */
export type DemoMessage =
  | { readonly arrivals: readonly Arrival[] }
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
  listen(context: NodeContext, links: LinkTransport): void {
    process.on("message", (message: DemoMessage) => {
      if ("away" in message) {
        this.away = message.away;
        for (const peer of this.away) links.close(peer);
      } else if ("arrivals" in message) {
        // As if this node had seen the phones since their owners came in.
        for (const { mac, ip, sinceWallMs, leftWallMs } of message.arrivals) {
          const seenWallMs = leftWallMs ?? Math.round(context.clock.wallMs());
          const state = leftWallMs === undefined ? ("here" as const) : ("gone" as const);
          const host = { state, ips: [ip], version: 1, sinceWallMs, seenWallMs };
          hostTable.set(context, { mac, subnet: SUBNET }, host);
        }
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
