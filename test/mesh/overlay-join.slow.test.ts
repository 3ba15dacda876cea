// Real nodes enter the overlay as in section 4.3 of the HyParView paper.
import test from "node:test";
import type { NodeProcess } from "../support/node-process.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";

const SENT = "watercooler_frames_sent_total";
const RECEIVED = "watercooler_frames_received_total";

async function countReceived(nodes: readonly NodeProcess[], type: string): Promise<number> {
  const counts = await Promise.all(nodes.map((node) => node.readMetric(RECEIVED, type)));
  return counts.reduce((all, count) => all + count, 0);
}

async function waitUntilAllAreNeighbours(nodes: readonly NodeProcess[]): Promise<void> {
  for (const node of nodes) {
    await until(`${node.plan.name} has exactly the others as neighbours`, async () => {
      return (await node.readMetric("watercooler_peers", "active")) === nodes.length - 1;
    });
  }
}

/** Starts a Pi. Any of the others may become its contact. */
async function expectJoin(joiner: NodeProcess, others: readonly NodeProcess[]): Promise<void> {
  // A contact only forwards a JOIN if it has other neighbours.
  await waitUntilAllAreNeighbours(others);
  const joins = await countReceived(others, "join");
  const forwarded = await countReceived(others, "forward-join");

  await joiner.up();

  await until("the Pi sends JOIN", async () => (await joiner.readMetric(SENT, "join")) > 0);
  await until("a contact receives it", async () => (await countReceived(others, "join")) > joins);
  await until("the contact's neighbours receive FORWARD-JOIN", async () => {
    return (await countReceived(others, "forward-join")) > forwarded;
  });
  await waitUntilAllAreNeighbours([joiner, ...others]);
}

test("a Pi enters the overlay with JOIN and FORWARD-JOIN", async (t) => {
  const office = await RealOffice.start(t);
  const others = [...office.nodes];
  const [added] = await office.add({ name: "pi-3", sensors: [] });

  await t.test("when it is added", () => expectJoin(added, others));

  await t.test("when it restarts, and only knows the peers that it remembers", async () => {
    await added.end("SIGTERM");

    // It gets the same data folder but a new port, so that the others can't dial it first.
    const [restarted] = await office.add({ name: "pi-3", sensors: [], peerPorts: [] });
    await expectJoin(restarted, others);
  });
});
