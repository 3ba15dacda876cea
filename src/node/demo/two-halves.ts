import type { ChildProcess } from "node:child_process";
import type { NodeId } from "../../base/id.ts";
import type { RoomTargetDocument } from "../../office/rooms/schemas.ts";
import type { DemoMessage, DemoRequest, NumberedRequest } from "./demo-channel.ts";
import { send } from "./play-office.ts";
import { DEMO_OWNER, type DemoDocument } from "./schemas.ts";

export interface HalfNode {
  readonly id: NodeId;
  readonly api: string;
  readonly room: { readonly name: string };
  readonly child: ChildProcess;
}

const TARGET = "/v1/targets/open-space/temperature";

/** Cuts the demo's network in two and heals it, and sets a target in each half. */
export class TwoHalves {
  private readonly halves: readonly (readonly HalfNode[])[];
  private isCut = false;

  constructor(private readonly nodes: readonly HalfNode[]) {
    const half = Math.ceil(nodes.length / 2);
    this.halves = [nodes.slice(0, half), nodes.slice(half)];
  }

  /** Answers the pages of all nodes. */
  start(): void {
    for (const { child } of this.nodes) {
      child.on("message", async ({ number, request }: NumberedRequest) => {
        await this.act(request);
        tell(child, { number, answer: await this.view() });
      });
    }
  }

  private async act(request: DemoRequest): Promise<void> {
    if (request === "look") return;
    if (typeof request === "object") {
      const api = this.halves[request.half]?.find(isRunning)?.api;
      // The next answer shows whether it worked.
      if (api !== undefined)
        await send("PUT", api + TARGET, { value: request.targetC }).catch(() => {});
      return;
    }
    this.isCut = request === "cut";
    for (const [at, half] of this.halves.entries()) {
      const others = this.isCut ? (this.halves[1 - at] ?? []) : [];
      for (const { child } of half) tell(child, { away: others.map(({ id }) => id) });
    }
  }

  private async view(): Promise<DemoDocument> {
    const halves = this.halves.map(async (half) => {
      const api = half.find(isRunning)?.api;
      const target = api === undefined ? null : await targetAt(api);
      return { rooms: half.map(({ room }) => room.name), page: api ?? null, target_c: target };
    });
    return { cut: this.isCut, halves: await Promise.all(halves), administrator: DEMO_OWNER };
  }
}

async function targetAt(api: string): Promise<number | null> {
  try {
    const reply = await fetch(api + TARGET);
    return reply.ok ? Number(((await reply.json()) as RoomTargetDocument).value) : null;
  } catch {
    return null;
  }
}

function isRunning({ child }: HalfNode): boolean {
  return child.connected;
}

/** Sends a message to a node, if it still runs. */
function tell(child: ChildProcess, message: DemoMessage): void {
  if (child.connected) child.send(message);
}
