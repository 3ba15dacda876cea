import assert from "node:assert/strict";
import test from "node:test";
import { SeededRandom } from "#base/random";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { isHostAddress, Sweep } from "#office/network/scan/arp-sweep";
import { Hints } from "#office/network/scan/hints";

const sweepOf = (subnet: string, knownIps: readonly string[] = [], seed = 1) =>
  new Sweep(subnet, () => knownIps, new SeededRandom(seed));

function firstSweep(sweep: Sweep): readonly (string | undefined)[] {
  const asked = [];
  while (sweep.isFirst) asked.push(sweep.next(0));
  return asked;
}

/** Returns the addresses that are probed in a time span, with a budget of 9 probes a second. */
function askedIn(sweep: Sweep, fromMs: Millis, spanMs: Millis): readonly string[] {
  const asked = [];
  for (let nowMs = fromMs; nowMs < fromMs + spanMs; nowMs += SECOND_MS) {
    for (let count = 0; count < 9; count++) asked.push(sweep.next(nowMs));
  }
  return asked.filter((ip) => ip !== undefined);
}

test("the network and broadcast addresses are never probed", () => {
  const asked = firstSweep(sweepOf("10.0.0.0/22"));
  assert.deepEqual([asked[0], asked.at(-1), asked.length], ["10.0.0.1", "10.0.3.254", 1_022]);

  const ips = ["10.0.0.0", "10.0.0.255", "10.0.1.0", "10.0.3.255", "10.0.4.1"];
  const hosts = ips.filter((ip) => isHostAddress(ip, "10.0.0.0/22"));
  assert.deepEqual(hosts, ["10.0.0.255", "10.0.1.0"]);
});

test("in subnets larger than a /22 only the blocks in use are swept, and IPv6 never is", () => {
  const asked = firstSweep(sweepOf("10.0.0.0/21", ["10.0.5.9", "10.0.5.10", "10.9.0.1"]));
  assert.deepEqual([asked[0], asked.at(-1), asked.length], ["10.0.5.0", "10.0.5.255", 256]);
  assert.deepEqual(askedIn(sweepOf("fd00::/120", ["fd00::5"]), 0, MINUTE_MS), []);
});

test("another Pi's progress shortens the first sweep, and never turns it back", () => {
  const sweep = sweepOf("10.0.0.0/24");
  sweep.continueFrom(128);
  sweep.continueFrom(64);
  assert.equal(sweep.next(0), "10.0.0.128");

  sweep.continueFrom(1_000_000);
  assert.equal(sweep.sweptUpTo, 256);
});

test("later rounds take six minutes, and don't catch up after a pause", () => {
  const sweep = sweepOf("10.0.0.0/24");
  firstSweep(sweep);
  const asked = askedIn(sweep, HOUR_MS, 6 * MINUTE_MS);
  assert.equal(new Set(asked).size, 254);
  assert.ok(asked.length <= 256, `${asked.length} probes`);
});

test("after each restart, the round begins at another address", () => {
  const starts = [1, 2, 3].map((seed) => {
    const sweep = sweepOf("10.0.0.0/24", [], seed);
    sweep.continueFrom(256);
    return sweep.next(0);
  });
  assert.equal(new Set(starts).size, 3);
});

test("repeated hints cause one probe in five seconds, and keep their place in the queue", () => {
  const hints = new Hints();
  for (const ip of ["10.0.0.5", "10.0.0.6", "10.0.0.5"]) hints.add(ip, 0);
  assert.deepEqual(hints.due(0), ["10.0.0.5", "10.0.0.6"]);

  hints.markProbed("10.0.0.5", 0);
  hints.add("10.0.0.5", 4 * SECOND_MS);
  assert.deepEqual(hints.due(4 * SECOND_MS), ["10.0.0.6"]);
  hints.add("10.0.0.5", 5 * SECOND_MS);
  assert.deepEqual(hints.due(5 * SECOND_MS), ["10.0.0.6", "10.0.0.5"]);
});

test("after a flood of hints, only the newest 32 are kept, and only for a minute", () => {
  const hints = new Hints();
  for (let last = 1; last <= 200; last++) hints.add(`10.0.0.${last}`, 0);
  const due = hints.due(MINUTE_MS);
  assert.deepEqual([due.length, due.at(-1)], [32, "10.0.0.200"]);
  assert.deepEqual(hints.due(MINUTE_MS + 1), []);
});
