import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import type { MeshDocument, NodeDocument } from "#office/nodes/schemas";
import { NodeProcess } from "../support/node-process.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";

const STEP_MS_MAX = 120_000;
/** A built checkout of an older version. */
const OLD = process.env.WATERCOOLER_OLD ?? "";
const OLD_PROGRAM = join(OLD, "bin/watercooler.js");
const skip =
  OLD === "" || !existsSync(OLD_PROGRAM)
    ? "set WATERCOOLER_OLD to an older, built checkout"
    : false;
const SIZE = 3;

/** Runs the given command with the older program instead of this one. */
const OLDER = [
  process.execPath,
  "-e",
  `const { spawn } = require("node:child_process");
   const args = process.argv.slice(1).map((one) =>
     one.endsWith("bin/watercooler.js") ? ${JSON.stringify(OLD_PROGRAM)} : one);
   const child = spawn(args[0], args.slice(1), { stdio: "inherit" });
   for (const signal of ["SIGTERM", "SIGINT"]) process.on(signal, () => child.kill(signal));
   child.on("exit", (code) => process.exit(code ?? 1));`,
];

test("a mesh is upgraded from an older version one node at a time, and can go back", {
  skip,
}, async (t) => {
  const office = new RealOffice();
  const plans = await office.plan(
    Array.from({ length: SIZE }, (_, index) => ({ name: `pi-${index}` })),
  );
  const nodes = office.nodes;
  nodes.push(...plans.map((plan) => new NodeProcess({ ...plan, prefix: OLDER })));
  // The wrapper of the older program can't pass SIGKILL on.
  t.after(() => Promise.all(nodes.map((node) => node.end("SIGTERM"))).then(() => office.remove()));

  const agreed = async () => {
    const meshes = await Promise.all(nodes.map((node) => node.get<MeshDocument>("/v1/mesh")));
    return meshes.every((mesh) => mesh?.nodes === SIZE && mesh.digest === meshes[0]?.digest);
  };
  const restartWith = async (index: number, prefix: readonly string[]) => {
    const plan = plans[index];
    assert.ok(plan);
    await nodes[index]?.end("SIGTERM");
    const node = new NodeProcess({ ...plan, prefix });
    nodes[index] = node;
    node.start();

    await until(`all agree after ${plan.name} changed its version`, agreed, STEP_MS_MAX);
    assert.equal(await node.push("box", 20 + index), 202);
    const others = await Promise.all(nodes.map((peer) => peer.get<NodeDocument[]>("/v1/nodes")));
    assert.ok(others.every((list) => list?.every(({ state }) => state === "online")));
  };

  for (const node of nodes) node.start();
  await until("all nodes with the older version agree", agreed, STEP_MS_MAX);
  const target = "/v1/targets/pi-0/temperature";
  assert.equal(await nodes[0]?.write("PUT", target, { value: 21 }), 200);

  for (const index of plans.keys()) await restartWith(index, []);
  for (const node of nodes) {
    const stored = await node.get<{ readonly value: number }>(target);
    assert.equal(stored?.value, 21);
  }

  // Going back to the older version loses nothing.
  await restartWith(0, OLDER);
  assert.equal((await nodes[0]?.get<{ readonly value: number }>(target))?.value, 21);
});
