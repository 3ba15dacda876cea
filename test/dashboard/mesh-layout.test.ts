import assert from "node:assert/strict";
import test from "node:test";
import { RING_PIS_MAX, ringLayout, workingConnections } from "#dashboard/mesh/mesh-layout";

test("each Pi gets its own position on the ring, and its own cell for its label", () => {
  for (let count = 0; count <= RING_PIS_MAX; count += 1) {
    const { seats, rows } = ringLayout(count);
    assert.equal(seats.length, count);
    assert.equal(new Set(seats.map(({ side, row }) => `${side} ${row}`)).size, count);

    for (const [index, { x, y, row }] of seats.entries()) {
      assert.ok(Math.min(x, y) >= 0 && Math.max(x, y) <= 100 && row <= rows + 1);
      const gaps = seats.slice(index + 1).map((other) => Math.hypot(other.x - x, other.y - y));
      assert.ok(Math.min(...gaps) > 15, `${count} Pis`);
    }
  }
});

test("the positions on the ring are in clockwise order, so that the Tab key follows the ring", () => {
  for (let count = 3; count <= RING_PIS_MAX; count += 1) {
    const angles = ringLayout(count).seats.map(
      ({ x, y }) => (Math.atan2(x - 50, 50 - y) + 2 * Math.PI) % (2 * Math.PI),
    );
    assert.deepEqual(angles, angles.toSorted(), `${count} Pis`);
  }
});

/**
 * Returns the connections that the dashboard of the Pi `self` draws. Each letter is a Pi, and a
 * capital letter is an offline Pi. `active` lists the Pis that `self` is connected to now, and
 * `reports` has the connections that each Pi last reported.
 */
function connectionsSeenBy(self: string, active: string, reports: Record<string, string>) {
  const pis = Object.entries(reports).map(([name, connections]) => {
    const id = name.toLowerCase();
    return { id, state: id === name ? "online" : "offline", connections: [...connections] };
  });
  const connections = workingConnections(pis, { self, active: [...active] });
  return connections.map((connection) => connection.join("")).sort();
}

test("each connection is drawn once, whichever Pi serves the page", () => {
  const reports = { a: "bc", b: "ac", c: "ab" };
  for (const [self, active] of Object.entries(reports)) {
    assert.deepEqual(connectionsSeenBy(self, active, reports), ["ab", "ac", "bc"]);
  }
});

test("the serving Pi's current connections override the reported ones", () => {
  assert.deepEqual(connectionsSeenBy("b", "c", { a: "bc", b: "a", c: "a" }), ["ac", "bc"]);
});

test("a connection that only one end reports is not drawn", () => {
  assert.deepEqual(connectionsSeenBy("a", "bc", { a: "bc", b: "ac", c: "a" }), ["ab", "ac"]);
});

test("an offline Pi has no connections", () => {
  assert.deepEqual(connectionsSeenBy("a", "bc", { a: "bc", b: "ac", C: "ab" }), ["ab"]);
});

test("connections beyond a partition aren't drawn, even while their Pis still count as online", () => {
  assert.deepEqual(connectionsSeenBy("a", "b", { a: "b", b: "a", c: "abd", d: "abc" }), ["ab"]);
});
