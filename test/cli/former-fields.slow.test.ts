import assert from "node:assert/strict";
import type { ServerResponse } from "node:http";
import test from "node:test";
import { NodeClient } from "#cli/client";
import { selfSchema } from "#office/status/schemas";
import { fakeNode, SELF } from "../support/cli-harness.ts";

test("commands understand the fields and the errors of a Pi with version 0.6.0", async (context) => {
  const { started_at: started, ...self } = SELF;
  const values = { rules: { started: {} } };
  const errors = [{ place: ["name"], detail: "The name is missing." }];
  const problem = { type: "about:blank", status: 422, title: "No", detail: "No.", errors };
  const { url } = await fakeNode(context, {
    "/v1/nodes/self/status": { ...self, started },
    "/v1/settings": { values, is_complete: true },
    "/v1/conflicts": [{ is_deleted: true }],
    "/v1/rooms": (_: unknown, response: ServerResponse) =>
      response.writeHead(422).end(JSON.stringify(problem)),
  });
  const client = new NodeClient(url, context.signal);

  assert.deepEqual(await client.get("/v1/nodes/self/status", selfSchema), SELF);
  assert.deepEqual(await client.raw("/v1/settings"), { values, complete: true });
  assert.deepEqual(await client.raw("/v1/conflicts"), [{ deleted: true }]);
  await assert.rejects(client.send("POST", "/v1/rooms", {}), { errors });
});
