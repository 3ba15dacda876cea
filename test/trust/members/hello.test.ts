import assert from "node:assert/strict";
import test from "node:test";
import { nodeIdOfKey } from "#base/id";
import { WIRE_VERSION, WIRE_VERSION_MIN } from "#mesh/protocol/overlay/codec";
import { encodeHello, judgeHello } from "#trust/members/hello";

const mesh = { id: nodeIdOfKey(new Uint8Array(32).fill(1)), refusalOf: () => undefined };
const peer = nodeIdOfKey(new Uint8Array(32).fill(2));

function agreedWith(version: number): number | string {
  const own = { mesh, boot: "boot", credential: Uint8Array.of(1), addresses: [], version };
  const checked = judgeHello(mesh, peer, encodeHello(own));
  return checked.ok ? checked.value.version : checked.error;
}

test("a member with the next wire version gets a connection, one that is too old does not", () => {
  assert.equal(agreedWith(WIRE_VERSION + 1), WIRE_VERSION);
  assert.equal(agreedWith(WIRE_VERSION_MIN - 1), "bad-hello");
});
