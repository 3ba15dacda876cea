import type { NodeId } from "#base/id";
import { Refused } from "#feature/operation";
import type { ConnectionTransport } from "#mesh/connections/port";
import type { NetworkPlan } from "./network.ts";
import type { DemoDocument, EmergencyChange } from "./schemas.ts";

/** The demo sets this variable for its nodes, to a `NetworkPlan` as JSON. */
export const DEMO_VARIABLE = "WATERCOOLER_DEMO_NODE";

export type DemoRequest =
  | "poll"
  | "partition"
  | "heal"
  | EmergencyChange
  | { readonly isWireConnected: boolean }
  | { readonly hasAddedBme280: boolean }
  | { readonly half: number; readonly targetC: number }
  | { readonly pi: string; readonly isPluggedIn: boolean };

/** `status` is that of HTTP. */
export interface DemoRefusal {
  readonly status: number;
  readonly refusal: string;
}
export type DemoAnswer = DemoDocument | DemoRefusal;

/** A node passes on the request of a page to the demo, which answers with the same number. */
export interface NumberedRequest {
  readonly number: number;
  readonly request: DemoRequest;
}

/** The demo tells a node which other nodes it must not reach, or answers one of its requests. */
export type DemoMessage =
  { readonly away: readonly NodeId[] } | { readonly number: number; readonly answer: DemoAnswer };

/** Connects a node to the demo that started it. */
export class DemoChannel {
  /** The nodes in the other half of a partitioned office. Their hellos are refused. */
  away: readonly NodeId[] = [];
  private readonly waiting = new Map<number, (answer: DemoAnswer) => void>();
  private last = 0;

  private constructor(readonly network: NetworkPlan) {}

  /** Undefined if this process is not a node of the demo. */
  static open(): DemoChannel | undefined {
    const plan = process.env[DEMO_VARIABLE];
    return plan && process.send ? new DemoChannel(JSON.parse(plan)) : undefined;
  }

  /** Follows the demo's messages from now on. */
  listen(connections: ConnectionTransport): void {
    process.on("message", (message: DemoMessage) => {
      if ("away" in message) {
        this.away = message.away;
        for (const peer of this.away) connections.close(peer);
      } else {
        this.waiting.get(message.number)?.(message.answer);
        this.waiting.delete(message.number);
      }
    });
    // A listener would keep the channel, and with it the process, open.
    process.channel?.unref();
  }

  /** Returns the state after the request. Throws `Refused` if the demo does not follow it. */
  async ask(request: DemoRequest): Promise<DemoDocument> {
    const answer = await new Promise<DemoAnswer>((resolve) => {
      this.last += 1;
      this.waiting.set(this.last, resolve);
      process.send?.({ number: this.last, request } satisfies NumberedRequest);
    });
    if ("refusal" in answer) throw new Refused(answer.status, answer.refusal);
    return answer;
  }
}
