import { hostname } from "node:os";
import { join } from "node:path";
import { type Config, completeConfig } from "#config/config";
import { startNode } from "#daemon/start-node";
import type { Entry } from "#mesh/protocol/replica/entry";
import { readingsIn, toSample } from "#office/devices/stored-readings";
import { sampleTable } from "#office/devices/tables";
import type { Plan } from "./orders.ts";
import { serve } from "./serve.ts";

// The complete daemon as on a Pi: TLS, signatures, SQLite, mDNS, history and HTTP. A write is a
// sensor reading. It counts as received when it is in the replica.

/** The value is the number of the write. Nodes would refuse high numbers as a temperature. */
const SENSOR = { sensor: "bench", kind: "count", key: "bench/count" } as const;
/** The room name contains the index of the writer. */
const roomOf = (index: number) => `room-${index}`;

const clock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };

function configOf(plan: Plan): Config {
  const around = { env: {}, hostname: hostname(), homedir: plan.folder };
  const listen = `${plan.address}:${plan.port}`;
  const file = {
    node: { name: `pi-${plan.index}`, room: roomOf(plan.index) },
    data: join(plan.folder, String(plan.index)),
    mesh: { listen },
    api: { listen: `${plan.address}:0` },
  };
  return completeConfig(file, around);
}

await serve(async (plan, heard) => {
  const log = {
    write: (level: string, message: string, fields = {}) => {
      if (level === "error") console.error(plan.index, message, fields);
    },
  };
  const { signal } = new AbortController();
  const started = await startNode(configOf(plan), { clock, log, version: "0.0.0", signal });
  if (!started.ok) throw new Error(started.error);
  const { node } = started.value.core;
  const own = roomOf(plan.index);
  node.onEntries((entries: readonly Entry[]) => {
    for (const { room, value } of entries.flatMap(readingsIn)) {
      if (room !== own) heard(Number(room.slice("room-".length)), value);
    }
  });
  return {
    write: (seq) => {
      const reading = { value: seq, room: own, ageMs: 0, everyMs: 60_000, ...SENSOR };
      node.write(
        sampleTable.entryKey(SENSOR.sensor),
        sampleTable.encode(toSample([reading])),
        "batched",
      );
    },
  };
});
