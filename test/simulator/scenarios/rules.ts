import { addressOf } from "#base/id";
import { SECOND_MS } from "#base/time/time";
import { OTHERS_FLUSH_MS } from "#mesh/persistence";
import { sendForged } from "../forgery.ts";
import { realCodec } from "../frames.ts";
import type { SimHost } from "../host.ts";
import { checkDisks } from "../settle.ts";
import { MESH_PORT } from "../transport.ts";
import { simRemoval } from "../trust.ts";
import { World } from "../world.ts";
import { at, expect, type Scenario, whole } from "./scenario.ts";

const HOSTS = 14;
const ROUNDS = 12;
/** With small views and messages, a few nodes reach all limits of the protocol. */
const SMALL = { activeMax: 3, passiveMax: 6, syncBytesMax: 2_000 };

function writeAll(host: SimHost, round: number): void {
  host.write(`setting ${round % 3}`, `${round}`, "durable");
  // These come last, so that only the regular saving puts them on the disk.
  for (let key = 0; key < 5; key++) host.write(`reading ${key}`, `${round}`, "batched");
}

/** The power comes back for a moment only. So the disk has nearly nothing of the last start. */
function flicker(host: SimHost): void {
  for (let time = 0; time < 5; time++) {
    host.start();
    host.powerCut();
  }
}

/** Ends a host in a different way each time. */
function end(host: SimHost, round: number): void {
  if (round % 3 === 0) host.stop();
  else if (round % 3 === 1) host.powerCut();
  else host.kill();
}

/** Accepts requests that nobody sent. */
function sendUnaskedReplies({ process }: SimHost): void {
  const reply = { type: "neighbor-reply", answer: "accepted", contacts: [] } as const;
  for (const { peer } of process?.transport.stats() ?? []) {
    process?.transport.send(peer, realCodec.encode(reply));
  }
}

/** A little of everything, so that each rule of the protocol applies at least once. */
export const rules: readonly Scenario[] = [
  {
    name: "small-views",
    about: "14 nodes with 3 neighbours each join, restart, are removed and lose frames: rules hold",
    run: (options) => {
      const world = new World({ ...options, parameters: SMALL });
      const hosts = Array.from({ length: HOSTS }, (_, number) => world.add(`pi-${number}`));
      // Each one knows only the address of the first, and sends it a JOIN.
      world.multicastWorks = false;
      const addresses = [addressOf(at(hosts, 0).name, MESH_PORT)];
      for (const host of hosts) {
        host.start();
        host.process?.node.onHint({ id: undefined, addresses, source: "configured" });
        writeAll(host, 0);
        world.run(SECOND_MS);
      }
      world.multicastWorks = true;
      sendForged(world, at(hosts, 1));
      const [admin, removed, frozen, ...others] = hosts as [
        SimHost,
        SimHost,
        SimHost,
        ...SimHost[],
      ];
      world.run(2 * SECOND_MS);
      // A stop saves the entries of all others. So this disk has those of the node removed next.
      at(others, 0).stop();
      at(others, 0).start();
      // One removed node does not answer, and one node hears of both removals late.
      frozen.isFrozen = true;
      const late = at(others, 1);
      const reconnect = world.partition(
        [late],
        hosts.filter((host) => host !== late),
      );
      for (const { id } of [removed, frozen]) {
        const done = admin.process?.node.write(...simRemoval(id), "durable");
        expect(done?.ok, "a node removes another");
      }
      world.run(10 * SECOND_MS);
      reconnect();
      frozen.kill();
      expect(!removed.isMember, "the removed node knows it");
      expect(removed.write("setting", "late", "durable") === "refused", "it writes no more");
      for (const host of others) sendUnaskedReplies(host);
      const { conditions } = world.network;
      world.network.conditions = { ...conditions, loss: 0.1 };
      for (let round = 0; round < ROUNDS; round++) {
        const host = at(others, (round * 5) % others.length);
        end(host, round);
        // Once for so long that its neighbours notice.
        world.run(round === 1 ? 12 * SECOND_MS : SECOND_MS);
        if (round === 2) flicker(host);
        host.start();
        const full = at(others, round % others.length);
        if (round === 3) full.disk.fail("full");
        const answer = full.write("answer", `${round}`, "durable");
        for (const one of others) writeAll(one, round);
        world.run(3 * SECOND_MS);
        full.disk.fail(undefined);
        const isShown = full.read(full.id, "answer") === `${round}`;
        expect(isShown === (answer === "acked"), "a write shows if it succeeded");
      }
      world.network.conditions = conditions;
      // This disk is full when the entries of others are due to be saved.
      const full = at(others, 0);
      full.disk.fail("full");
      at(others, 1).write("setting", "last", "durable");
      world.run(OTHERS_FLUSH_MS + 5 * SECOND_MS);
      full.disk.fail(undefined);
      const tookMs = whole(world, 90_000);
      checkDisks(world.members());
      world.throwViolation();
      return { "one mesh after, ms": tookMs };
    },
  },
];
