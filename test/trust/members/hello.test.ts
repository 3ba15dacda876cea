import assert from "node:assert/strict";
import test from "node:test";
import { nodeIdOfKey } from "#base/id";
import { WIRE_VERSION, WIRE_VERSION_MIN } from "#mesh/protocol/overlay/codec";
import { encodeHello, judgeHello } from "#trust/members/hello";

const mesh = { id: nodeIdOfKey(new Uint8Array(32).fill(1)), refusalOf: () => undefined };
const peer = nodeIdOfKey(new Uint8Array(32).fill(2));

function negotiateVersion(version: number): number | string {
  const hello = { mesh, boot: "boot", credential: Uint8Array.of(1), addresses: [], version };
  const checked = judgeHello(mesh, peer, encodeHello(hello));
  return checked.ok ? checked.value.version : checked.error;
}

test("a member with the next wire version is accepted, but a version that is too old is refused", () => {
  assert.equal(negotiateVersion(WIRE_VERSION + 1), WIRE_VERSION);
  assert.equal(negotiateVersion(WIRE_VERSION_MIN - 1), "bad-hello");
});
