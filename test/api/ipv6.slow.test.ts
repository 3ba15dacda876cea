import assert from "node:assert/strict";
import test from "node:test";
import { ApiServer } from "#api/server";
import { ask, kitchenPi, optionsOf } from "../support/api-harness.ts";

test("the API listens on IPv6, and reports the addresses that others can reach", async (context) => {
  const options = optionsOf((await kitchenPi(context)).context);
  const apiAt = (listen: string) => new ApiServer({ ...options, listen });
  const loopbackApi = apiAt("[::1]:0");
  context.after(() => loopbackApi.stop());
  await loopbackApi.start();
  assert.match(loopbackApi.addresses()[0] ?? "", /^\[::1\]:\d+$/);

  const wildcardApi = apiAt("[::]:0");
  context.after(() => wildcardApi.stop());
  await wildcardApi.start();
  const addresses = wildcardApi.addresses();
  assert.ok(addresses.length > 0);
  assert.ok(addresses.every((address) => !address.startsWith("[::]") && !address.startsWith("0.")));

  const port = Number(/(\d+)$/.exec(addresses[0] ?? "")?.[1]);
  assert.equal((await ask(port, "/v1/nodes/self/status", { host: "127.0.0.1" })).status, 200);
  assert.equal((await ask(port, "/v1/nodes/self/status", { host: "::1" })).status, 200);
});
