import assert from "node:assert/strict";
import test from "node:test";
import { callOperation } from "../../src/api/call.ts";
import { FEATURES } from "../../src/daemon/features.ts";
import type { Caller } from "../../src/feature/caller.ts";
import type { FeatureContext } from "../../src/feature/feature.ts";

test("every operation refuses an unknown query parameter before it runs", async () => {
  const operations = FEATURES.flatMap((feature) => feature.operations ?? []);
  assert.ok(operations.length > 40);
  for (const operation of operations) {
    const input = { params: {}, query: new URLSearchParams("rooom="), body: undefined };
    await assert.rejects(
      callOperation({ operation, feature: undefined }, input, {} as Caller, {} as FeatureContext),
      { status: 400, message: /^unknown parameter/ },
      `${operation.method} ${operation.path}`,
    );
  }
});
