import assert from "node:assert/strict";
import test from "node:test";
import { decode, encode } from "dns-packet";
import { nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { DiscoveryCache } from "#mesh/discovery/discovery-cache";
import type { InterfaceAddress } from "#mesh/discovery/interfaces";
import { Querier } from "#mesh/discovery/mdns-querier";
import { Responder } from "#mesh/discovery/mdns-responder";
import {
  type IncomingPacket,
  type OutgoingPacket,
  PacketBudget,
} from "#mesh/discovery/mdns-socket";
import {
  type AdvertisedNode,
  advertisedNodesIn,
  instanceOf,
  recordsOf,
} from "#mesh/discovery/records";
import { ManualClock, ManualTimers } from "../../support/manual-time.ts";

const TAG = "00112233aabbccdd";
/** All nodes start within this time, like Pis on one power strip. */
const START_MS = 2 * SECOND_MS;

/** A number of nodes on one segment without latency, on virtual time. */
function office(count: number) {
  const clock = new ManualClock();
  const timers = new ManualTimers(clock);
  const random = new SeededRandom(count);
  const receivers: ((packet: IncomingPacket, source: string) => void)[] = [];
  const traffic = { packets: 0, bytes: 0 };
  const caches: DiscoveryCache[] = [];
  // All nodes read the same from a packet, so it is only parsed once.
  const advertised = new WeakMap<IncomingPacket, readonly AdvertisedNode[]>();

  const start = (at: number) => {
    const address = `10.0.${at >> 8}.${at & 255}`;
    const subnets = ["10.0.0.0/16"];
    const segment: InterfaceAddress = {
      key: "eth0",
      name: "eth0",
      family: "IPv4",
      address,
      subnets,
    };
    const id = nodeIdOfKey(new Uint8Array(32).fill(at >> 8, 0, 16).fill(at & 255, 16));
    const sender = {
      send: (packet: OutgoingPacket, done?: (error: Error | undefined) => void) => {
        const bytes = encode(packet);
        traffic.packets += 1;
        traffic.bytes += bytes.length;
        const received = decode(bytes) as unknown as IncomingPacket;
        // Also to the sender: multicast is delivered on its own host too.
        for (const receive of receivers) receive(received, address);
        done?.(undefined);
      },
      reply: () => {},
    };
    const cache = new DiscoveryCache();
    const parts = { sender, budget: new PacketBudget(), clock, timers, random };
    const announcement = { id, port: 7946, host: "::", meshTag: TAG, version: 1 };
    const responder = new Responder(recordsOf(announcement, segment), parts);
    const querier = new Querier(parts, instanceOf(id), () =>
      cache.known("eth0", clock.monotonicMs()),
    );
    caches[at] = cache;
    receivers[at] = (packet, source) => {
      if (packet.type === "query") {
        responder.onQuery(packet, source);
        querier.onQuery(packet, source);
        return;
      }
      responder.onResponse(packet);
      const records = [...(packet.answers ?? []), ...(packet.additionals ?? [])];
      const nodes = advertised.get(packet) ?? advertisedNodesIn(records, TAG, segment).nodes;
      advertised.set(packet, nodes);
      for (const node of nodes) {
        if (node.id !== id) cache.add("eth0", node, clock.monotonicMs());
      }
    };
    responder.announce();
    querier.start();
  };

  for (let at = 0; at < count; at++) {
    receivers[at] = () => {};
    timers.set(random.next() * START_MS, () => start(at));
  }
  return {
    /** Advances one minute and returns its traffic. */
    minute: () => {
      const before = { ...traffic };
      timers.advance(MINUTE_MS);
      return { packets: traffic.packets - before.packets, bytes: traffic.bytes - before.bytes };
    },
    /** The smallest number of nodes that any node knows. */
    known: () => Math.min(...caches.map((cache) => cache.all(clock.monotonicMs()).length)),
  };
}

/** Packets per node in the first minute: two announcements and some answers. */
const FIRST_PACKETS_A_NODE = 8;
/** Packets per node and minute after that: one answer, and sometimes a query. */
const CALM_PACKETS_A_NODE = 2;
const MINUTES = 14;

test("traffic grows with the number of nodes, not with its square", () => {
  for (const count of [15, 30, 60]) {
    const nodes = office(count);
    const first = nodes.minute();
    assert.equal(nodes.known(), count - 1, "every node knows all others");
    const calm = Array.from({ length: MINUTES }, () => {
      const minute = nodes.minute();
      assert.equal(nodes.known(), count - 1, "and still does, with few queries");
      return minute;
    });
    const most = Math.max(...calm.map(({ packets }) => packets));
    const bytes = Math.round(calm.reduce((sum, minute) => sum + minute.bytes, 0) / MINUTES / 1_000);
    console.log(
      `# ${count} nodes, one family: ${first.packets} packets in the first minute, ` +
        `then at most ${most} and ${bytes} kB a minute`,
    );
    assert.ok(first.packets <= FIRST_PACKETS_A_NODE * count, `${first.packets} packets`);
    assert.ok(most <= CALM_PACKETS_A_NODE * count, `${most} packets`);
    assert.ok(most >= count / 2, "nodes still send packets");
  }
});

test("200 nodes send at most 8 packets a second once they know each other", () => {
  const nodes = office(200);
  nodes.minute();
  nodes.minute();

  // A small office would be sending its forced queries by the end of this time.
  for (let minute = 2; minute < 10; minute++) {
    const perSecond = nodes.minute().packets / 60;
    assert.ok(perSecond <= 8, `${perSecond} packets a second in minute ${minute}`);
  }
  assert.equal(nodes.known(), 199);
});
