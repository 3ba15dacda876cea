import { randomInt } from "node:crypto";
import { statSync } from "node:fs";
import { join } from "node:path";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";

const NODES = 4;
/** How often the last node is killed and restarted. */
const CHURN_MS = 15_000;
const PUSH_MS = 250;
const POLL_MS = 10_000;
const START_MS_MAX = 60_000;

export interface RealPoll {
  readonly minutes: number;
  /** The highest value of all nodes that did not restart. */
  readonly rssMib: number;
  readonly heapMib: number;
  readonly fds: number;
  readonly fileKib: number;
}

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Runs real nodes with a workload, restarts one repeatedly and measures the others. */
export async function growReal(
  minutes: number,
  onPoll: (poll: RealPoll) => void,
): Promise<readonly RealPoll[]> {
  const office = new RealOffice();
  const nodes = await addNodes(office);
  const [churned] = nodes.slice(-1);
  const polls: RealPoll[] = [];
  try {
    for (const node of nodes) node.start();
    const startedMs = performance.now();
    while (!nodes.every(({ api }) => api !== undefined)) {
      if (performance.now() - startedMs > START_MS_MAX) throw new Error("a node did not start");
      await pause(100);
    }
    let churnMs = performance.now() + CHURN_MS;
    let pollMs = performance.now() + POLL_MS;
    const endMs = performance.now() + minutes * 60_000;
    for (let turn = 0; performance.now() < endMs; turn++) {
      await work(nodes, turn);
      if (performance.now() > churnMs && churned !== undefined) {
        churnMs = performance.now() + CHURN_MS;
        await churned.end("SIGKILL");
        churned.start();
      }
      if (performance.now() > pollMs) {
        pollMs = performance.now() + POLL_MS;
        const took = (performance.now() - startedMs) / 60_000;
        const poll = await pollNodes(nodes.slice(0, -1), took);
        onPoll(poll);
        polls.push(poll);
      }
      await pause(PUSH_MS);
    }
    return polls;
  } finally {
    await office.remove();
  }
}

function addNodes(office: RealOffice): Promise<readonly NodeProcess[]> {
  const sensors = [
    { platform: "push", name: "box" },
    { platform: "simulated", name: "climate", update_interval: "1s" },
  ];
  return office.add(...Array.from({ length: NODES }, (_, at) => ({ name: `pi-${at}`, sensors })));
}

/** Writes a reading, and sometimes a target or a person's device. */
async function work(nodes: readonly NodeProcess[], turn: number): Promise<void> {
  const node = nodes[turn % nodes.length];
  await node?.push("box", 15 + (turn % 40) / 2);
  if (turn % 5 === 0) {
    const target = `/v1/targets/room-${randomInt(20)}/temperature?create=yes`;
    await node?.write("PUT", target, { value: 15 + (turn % 20) / 2 });
  }
  if (turn % 20 === 0) {
    const device = `/v1/people/Ana/hosts/3c:22:fb:00:00:${String(10 + randomInt(20))}`;
    await node?.write(turn % 40 === 0 ? "PUT" : "DELETE", device);
  }
  if (turn % 7 === 0) await node?.get("/v1/rooms");
}

async function pollNodes(nodes: readonly NodeProcess[], minutes: number): Promise<RealPoll> {
  const texts = await Promise.all(nodes.map((node) => node.text("/metrics")));
  const most = (metric: string) =>
    Math.max(
      ...texts.map((text) => Number(new RegExp(`^${metric} (\\S+)`, "m").exec(text)?.[1] ?? 0)),
    );
  const bytes = nodes.map(({ plan }) =>
    ["state.db", "state.db-wal", "history.db", "history.db-wal"]
      .map((name) => statSync(join(plan.data, name), { throwIfNoEntry: false })?.size ?? 0)
      .reduce((sum, size) => sum + size, 0),
  );
  return {
    minutes,
    rssMib: most("process_resident_memory_bytes") / 2 ** 20,
    heapMib: most("nodejs_heap_size_used_bytes") / 2 ** 20,
    fds: most("process_open_fds"),
    fileKib: Math.max(...bytes) / 2 ** 10,
  };
}
