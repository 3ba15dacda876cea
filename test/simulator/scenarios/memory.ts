import { MINUTE_MS } from "#base/time/time";
import { at, expect, neighbours, type Scenario, settledOffice, whole } from "./scenario.ts";
import { forge } from "./walks.ts";

/** Memory and traffic that must stay limited. */
export const memory: readonly Scenario[] = [
  {
    name: "seen-ids-are-bounded",
    about: "old entries arrive again: they are not broadcast again, and memory does not grow",
    run: (options) => {
      const { world, hosts } = settledOffice(options, 8);
      const writer = at(hosts, 0);
      const olds = [];
      for (let count = 0; count < 6_000; count++) {
        writer.write(`k ${count % 10}`, `v ${count}`, "batched");
        if (count < 20) olds.push(writer.process?.replica.get(writer.id, `k ${count % 10}`)?.entry);
        if (count % 100 === 0) world.run(200);
      }
      whole(world, 30_000);
      for (const host of hosts) {
        const rows = host.process?.replica.state(writer.id)?.rows.size ?? 0;
        expect(rows < 100, `${rows} rows for ten keys at ${host.name}`);
      }
      for (const entry of olds) {
        if (entry === undefined) continue;
        for (const host of hosts.slice(1)) {
          const from = hosts.find(({ id }) => id === neighbours(host)[0]);
          if (from === undefined) continue;
          forge(from, host, { type: "gossip", broadcasts: [{ entry, round: 1 }] });
        }
      }
      // The regular reports of the nodes go on, so only the writer's ten keys count.
      let resent = 0;
      const { watch } = world.network;
      world.network.watch = (from, to, message) => {
        watch?.(from, to, message);
        if (message.type !== "gossip") return;
        if (message.broadcasts.some(({ entry }) => entry.key.startsWith("k "))) resent += 1;
      };
      world.run(MINUTE_MS);
      expect(resent === 0, `old entries caused ${resent} gossip frames`);
      for (let key = 0; key < 10; key++) {
        const newest = `v ${5_990 + key}`;
        expect(
          hosts.every((host) => host.read(writer.id, `k ${key}`) === newest),
          "the newest value stays",
        );
      }
      return { "gossip frames caused by old entries": resent };
    },
  },
  {
    name: "ids-come-and-go",
    about: "1,000 keys are written and deleted: few rows remain",
    run: (options) => {
      const { world, hosts } = settledOffice(options, 4);
      const writer = at(hosts, 0);
      for (let round = 0; round < 10; round++) {
        for (let key = 0; key < 100; key++) writer.write(`device ${round} ${key}`, "v", "batched");
        world.run(1_000);
        for (let key = 0; key < 100; key++) {
          writer.write(`device ${round} ${key}`, undefined, "batched");
        }
        world.run(1_000);
      }
      whole(world, 30_000);
      const sizes = hosts.map(({ process }) => process?.replica.size() ?? 0);
      expect(Math.max(...sizes) < 250, `${Math.max(...sizes)} rows remain`);
      return { "rows left": Math.max(...sizes) };
    },
  },
  {
    name: "a-quiet-hour",
    about: "an hour without faults: no view changes",
    run: (options) => {
      const { world, hosts } = settledOffice(options, 10);
      world.run(5 * MINUTE_MS);
      let changes = 0;
      for (const host of hosts) {
        host.process?.node.onOverlay(() => {
          changes += 1;
        });
      }
      const { frames } = world.network;
      world.run(60 * MINUTE_MS);
      expect(changes === 0, `${changes} changes of views`);
      return { "frames per node and minute": (world.network.frames - frames) / 10 / 60 };
    },
  },
];
