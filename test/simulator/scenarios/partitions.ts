import { addressOf } from "#base/id";
import { silentLog } from "#base/log";
import { ConfiguredPeers } from "#mesh/discovery/configured";
import { whyUnsettled } from "../checks.ts";
import type { SimHost } from "../host.ts";
import { MESH_PORT } from "../transport.ts";
import { World, type WorldOptions } from "../world.ts";
import { at, expect, type Scenario, settledOffice, whole, within } from "./scenario.ts";

/** Two meshes with full views that have never met, and a partition between them. */
function halvesThatNeverMet(options: WorldOptions) {
  const world = new World({ ...options, parameters: { activeMax: 3 } });
  const hosts = Array.from({ length: 8 }, (_, place) => world.add(`pi-${place}`));
  const reconnect = world.partition(hosts.slice(0, 4), hosts.slice(4));
  for (const host of hosts) host.start();
  whole(world, 60_000, hosts.slice(0, 4));
  whole(world, 60_000, hosts.slice(4));
  world.run(30_000);
  world.multicastWorks = false;
  return { world, one: at(hosts, 0), other: at(hosts, 4), reconnect };
}

function failedDials({ process }: SimHost): number {
  return process?.counters.total("watercooler_dials_failed_total") ?? 0;
}

/** Network partitions between groups of nodes. */
export const partitions: readonly Scenario[] = [
  {
    name: "halves-with-a-configured-peer",
    about: "two halves start apart; one node has the address of another: they meet, with few dials",
    run: (options) => {
      const { world, one, other, reconnect } = halvesThatNeverMet(options);
      const { clock, random } = one.parts;
      const peers = [addressOf(other.name, MESH_PORT)];
      const source = new ConfiguredPeers({ peers, clock, timers: clock, random, log: silentLog });
      void source.start((hint) => one.process?.node.onHint(hint));
      world.run(600_000);
      const dials = failedDials(one);
      expect(dials > 0 && dials <= 25, `${dials} dials in ten minutes`);
      reconnect();
      return { "one mesh after, ms": whole(world, 100_000), "dials in ten minutes": dials };
    },
  },
  {
    name: "halves-with-one-hint",
    about: "two halves start apart; one node once heard of another: they meet, with few dials",
    run: (options) => {
      const { world, one, other, reconnect } = halvesThatNeverMet(options);
      const addresses = [addressOf(other.name, MESH_PORT)];
      one.process?.node.onHint({ id: other.id, addresses, source: "dns-sd" });
      world.run(120_000);
      const dials = failedDials(one);
      expect(dials > 0 && dials <= 5, `${dials} dials in two minutes`);
      reconnect();
      return { "one mesh after, ms": whole(world, 300_000), "dials in two minutes": dials };
    },
  },
  {
    name: "halves-with-full-views",
    about: "30 nodes are cut into halves for 10 minutes: they are one mesh again within 20 s",
    run: (options) => {
      // So few that the views of each half are full without the other half.
      const parameters = { activeMax: 4, passiveMax: 5 };
      const { world, hosts } = settledOffice({ ...options, parameters }, 30);
      const reconnect = world.partition(hosts.slice(0, 15), hosts.slice(15));
      // So the halves must find each other by themselves.
      world.multicastWorks = false;
      world.run(600_000);
      for (const host of hosts) host.write("k", `${host.name} while partitioned`, "durable");
      world.run(5_000);
      expect(whyUnsettled(hosts.slice(0, 15)) === undefined, "the nodes of the first half agree");
      expect(whyUnsettled(hosts.slice(15)) === undefined, "the nodes of the second half agree");
      expect(whyUnsettled(hosts) !== undefined, "the halves differ");
      reconnect();
      return { "one mesh again after, ms": whole(world, 20_000) };
    },
  },
  {
    name: "heal-without-a-storm",
    about: "two halves reconnect: few views change, and no node joins again",
    run: (options) => {
      const { world, hosts } = settledOffice(options, 24);
      const reconnect = world.partition(hosts.slice(0, 12), hosts.slice(12));
      world.run(120_000);
      let changes = 0;
      for (const host of hosts) {
        host.process?.node.onOverlay(() => {
          changes += 1;
        });
      }
      const joins = world.network.byType.get("join") ?? 0;
      reconnect();
      const tookMs = whole(world, 20_000);
      world.run(60_000 - tookMs);
      const each = changes / hosts.length;
      expect(each <= 12, `${each.toFixed(1)} changes per view in a minute`);
      expect((world.network.byType.get("join") ?? 0) === joins, "no node joined again");
      return { "one mesh after, ms": tookMs, "changes per view in a minute": each };
    },
  },
  {
    name: "hears-but-is-not-heard",
    about:
      "for 5 minutes one node receives but nothing it sends arrives: the others stay connected",
    run: (options) => {
      const { world, hosts } = settledOffice(options, 10);
      const mute = at(hosts, 4);
      const rest = hosts.filter((host) => host !== mute);
      const undo = rest.map((host) => world.network.block(mute.name, host.name));
      let apart = 0;
      for (let second = 0; second < 300; second++) {
        at(rest, second % rest.length).write("k", `v ${second}`, "batched");
        world.run(1_000);
        const silent = rest.some((host) =>
          rest.some((other) => {
            const value = host.process?.replica.get(other.id, "k");
            return other !== host && second > 60 && value === undefined;
          }),
        );
        if (silent) apart += 1;
      }
      expect(apart === 0, `for ${apart} s a node had no data of another`);
      whole(world, 10_000, rest);
      for (const reconnect of undo) reconnect();
      return { "all together again after, ms": whole(world, 20_000) };
    },
  },
  {
    name: "core-goes-on",
    about: "three nodes stay connected, all other paths are cut: the three agree and take writes",
    run: (options) => {
      const { world, hosts } = settledOffice(options, 12);
      const core = hosts.slice(0, 3);
      const rest = hosts.slice(3);
      for (const host of rest)
        for (const other of hosts) if (host !== other) world.partition([host], [other]);
      const tookMs = whole(world, 30_000, core);
      at(core, 0).write("k", "v", "durable");
      const spread = () => core.every((host) => host.read(at(core, 0).id, "k") === "v");
      return {
        "one mesh after, ms": tookMs,
        "a write after, ms": within(world, 2_000, "a write", spread),
      };
    },
  },
];
