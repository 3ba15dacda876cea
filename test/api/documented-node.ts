import assert from "node:assert/strict";
import type { TestContext } from "node:test";
import { keyOfSeed } from "#api/client/keys";
import { ownerSocket } from "#api/http/owner-socket";
import { keptRootSeed } from "#trust/keys/root-key-file";
import { RealOffice } from "../support/real-office.ts";

/** A node with everything that the examples in docs/http.md name. */
export async function documentedNode(context: TestContext) {
  const office = RealOffice.empty(context);
  const more = {
    node: { name: "meeting-room-pi", room: "meeting-room" },
    sensors: [
      { platform: "simulated", name: "climate" },
      { platform: "push", name: "desk" },
    ],
    outputs: [{ platform: "simulated_switch", name: "heater", kind: "heating" }],
  };
  const [node] = await office.add({ name: "data", office: undefined, more });
  await node.up();
  const url = node.api ?? "";
  const seed = keptRootSeed(node.plan.data);
  assert.ok(seed, "the first Pi has the recovery key");
  return {
    /** The secret of an administrator. */
    secret: keyOfSeed(seed).secret,
    url,
    dir: office.folder,
    socket: ownerSocket(node.plan.data, Number(new URL(url).port)),
  };
}
