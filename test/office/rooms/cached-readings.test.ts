// Decoding all readings again is expensive in a large office, so reading the API must never cause it.

import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { Refused } from "#feature/operation";
import { roomsFeature } from "#office/rooms/feature";
import { MemoryOffice } from "../../support/memory-office.ts";

/** Some lists need a query. */
function ignoreRefusal(error: unknown): void {
  if (!(error instanceof Refused)) throw error;
}

test("no list in the API makes a Pi decode its readings again", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  await office.run(MINUTE_MS);
  lab.measure(21);

  const paths = [...lab.context.features.keys()]
    .flatMap(({ operations = [] }) => operations)
    .filter(({ method, path }) => method === "GET" && !path.includes("{"))
    .map(({ path }) => path);
  assert.ok(paths.includes("/v1/devices"));

  const rooms = lab.use(roomsFeature);
  // biome-ignore lint/complexity/useLiteralKeys: The cache is private.
  const { mock: decodings } = context.mock.method(rooms.current["samples"], "set");
  rooms.readings();
  assert.equal(decodings.callCount(), 1);

  for (const path of paths) {
    await office.wait(lab.call(`GET ${path}`).catch(ignoreRefusal));
    rooms.readings();
    assert.equal(decodings.callCount(), 1, path);
  }
});
