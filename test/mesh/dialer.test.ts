import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { type Address, addressOf, type NodeId } from "#base/id";
import { Dialer } from "#mesh/dialer";

const address = fc.nat(12).map((host) => addressOf(`10.0.0.${host}`, 7946));
const addressLists = fc.array(fc.array(address, { minLength: 1, maxLength: 3 }), { maxLength: 30 });

test("every unreachable peer is reported once, even if several peers share an address", async () => {
  await fc.assert(
    fc.property(addressLists, address, (lists, configured) => {
      const dialled: Address[] = [];
      const dialer = new Dialer((next) => dialled.push(next));
      const peers = lists.map((addresses, index) => ({ id: `pi-${index}` as NodeId, addresses }));

      dialer.dialAddress(configured);
      for (const peer of [...peers, ...peers]) dialer.dialPeer(peer);

      // The loop also visits the dials that each failure starts.
      const reported: (NodeId | undefined)[] = [];
      for (const failed of dialled) reported.push(dialer.onFailed(failed));
      assert.deepEqual(reported.filter(Boolean).sort(), peers.map(({ id }) => id).sort());
    }),
  );
});
