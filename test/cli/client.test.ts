import assert from "node:assert/strict";
import test from "node:test";
import { newKey } from "#api/client/keys";
import { NodeClient } from "#cli/client";
import { fakeNode } from "../support/cli-harness.ts";

test("a Pi can't name another office once a command has its key", async (context) => {
  const office = newKey().id;
  const other = newKey().id;
  const key = newKey();
  const limits = { room: null, floor: null, ends: null };
  const access = {
    office,
    challenge: "a_1",
    time: "2026-11-21T08:00:00.000Z",
    has_owner: true,
    visitors: "use",
    recovery_key: "saved",
    owner: null,
    administrators: [],
    you: { kind: "visitor", role: "use", name: null, is_owner: false, ...limits },
  };
  const { url } = await fakeNode(context, { "/v1/access": access });
  const client = new NodeClient(url, context.signal);
  assert.equal(await client.office(), office);
  access.office = other;
  assert.equal((await client.with(key).session()).office, office);
});
