import assert from "node:assert/strict";
import test from "node:test";
import { utf8 } from "#base/bytes/bytes";
import { nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import type { OverlayEffect } from "#mesh/protocol/overlay/effects";
import { ORIGIN_ENTRIES_PER_SECOND } from "#mesh/protocol/overlay/entry-intake";
import type { Message } from "#mesh/protocol/overlay/messages";
import { Overlay } from "#mesh/protocol/overlay/overlay";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";
import { PeerScores } from "#mesh/protocol/overlay/peer-scores";
import type { Entry } from "#mesh/protocol/replica/entry";
import { ENTRIES_PER_ORIGIN_MAX, ORIGIN_BYTES_MAX } from "#mesh/protocol/replica/origin-limits";
import { Replica } from "#mesh/protocol/replica/replica";
import { simHash } from "../../simulator/trust.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { Site } from "../../support/office-site.ts";

const [SELF, PEER, OTHER] = [1, 2, 3].map((at) => nodeIdOfKey(new Uint8Array(32).fill(at)));
const WALL_MS = 1_000_000;

/** A node with one neighbour that forwards entries. Counts the signature checks. */
class Bench {
  checked = 0;
  forged = new Set<Entry>();
  readonly replica = new Replica({
    hash: simHash,
    verify: (entry) => {
      this.checked += 1;
      return !this.forged.has(entry);
    },
    admit: () => true,
  });
  readonly overlay: Overlay;
  nowMs = 1_000;

  constructor() {
    assert.ok(SELF && PEER);
    this.overlay = new Overlay({
      self: SELF,
      addresses: () => [],
      replica: this.replica,
      parameters: DEFAULT_PARAMETERS,
      random: new SeededRandom(1),
      clock: new ManualClock(WALL_MS),
      silentNodes: () => [],
    });
    this.overlay.handle({ type: "connection-up", peer: { id: PEER, addresses: [] } }, this.nowMs);
  }

  gossip(entries: readonly Entry[]): readonly OverlayEffect[] {
    const broadcasts = entries.map((entry) => ({ entry, round: 1 }));
    return this.message({ type: "gossip", broadcasts });
  }

  message(message: Message): readonly OverlayEffect[] {
    assert.ok(PEER);
    return this.overlay.handle({ type: "message", from: PEER, message }, this.nowMs);
  }

  wake(): readonly OverlayEffect[] {
    return this.overlay.handle({ type: "wake" }, this.nowMs);
  }

  /** Processes all queued entries. Returns the highest number of checks in one batch. */
  settle(): number {
    let most = 0;
    for (let turns = 0; turns < 2_000; turns++) {
      const before = this.checked;
      this.nowMs += 1;
      this.wake();
      most = Math.max(most, this.checked - before);
      if (this.overlay.intake.wakeAtMs() > this.nowMs) return most;
    }
    return assert.fail("it does not end");
  }
}

function rowsOf(site: Site): readonly Entry[] {
  return [...(site.replica.state(site.self)?.rows.values() ?? [])].map(({ entry }) => entry);
}

function writeMany(site: Site, count: number, bytes = 1): readonly Entry[] {
  const value = new Uint8Array(bytes);
  const all: Entry[] = [];
  for (let at = 0; at < count; at++) all.push(...site.write(`key ${at}`, value, 20));
  return all;
}

test("a token bucket has its burst, and is refilled over time", () => {
  const bucket = new TokenBucket(10, 20);
  assert.equal(bucket.take(20, 0), true);
  assert.equal(bucket.take(1, 0), false);
  assert.equal(bucket.take(10, SECOND_MS), true);
  bucket.spend(5, SECOND_MS);
  assert.equal(bucket.has(1, SECOND_MS + 500), false);
  assert.equal(bucket.has(1, SECOND_MS + 700), true);
  assert.equal(bucket.isFull(10 * SECOND_MS), true);
});

test("a long exchange is processed in small batches, and does not delay other origins", () => {
  const bench = new Bench();
  const large = new Site(3, "large");
  const small = new Site(4, "small");
  const entries = [...rowsOf(large), ...writeMany(large, 1_000)];
  const origin = large.self;
  const first = entries[0]?.dot ?? { incarnation: 0, seq: 0 };
  const to = entries.at(-1)?.dot ?? first;
  const from = { incarnation: 0, seq: 0 };
  bench.message({ type: "delta", origin, from, to, entries, rest: "none" });
  assert.ok(bench.checked <= 32, `${bench.checked} at once`);
  bench.gossip(rowsOf(small));
  bench.nowMs += 1;
  bench.wake();
  assert.ok(bench.replica.get(small.self, "node"), "the other origin was not delayed");
  const most = bench.settle();
  assert.ok(most <= 32, `${most} in one batch`);
  assert.deepEqual(bench.replica.state(origin)?.position(), to);
});

test("the queues of many origins have one bound, and a member's reading still gets in", () => {
  const bench = new Bench();
  const member = new Site(3, "member");
  bench.gossip(rowsOf(member));
  const junk = writeMany(new Site(4, "junk"), 25, 8_000);
  let queued = 0;
  for (let key = 10; key < 110; key++) {
    const origin = nodeIdOfKey(new Uint8Array(32).fill(key));
    bench.gossip(junk.map((entry) => ({ ...entry, origin })));
    if (bench.overlay.intake.isQueued(origin)) queued += 1;
  }
  assert.ok(queued <= 10, `${queued} queues`);

  bench.gossip(member.write("reading", new Uint8Array(1), 20));
  bench.settle();
  assert.ok(bench.replica.get(member.self, "reading"));
});

test("all new entries of a batch are sent in one frame", () => {
  const bench = new Bench();
  assert.ok(PEER && OTHER);
  bench.overlay.tree.neighborUp(OTHER, bench.nowMs);
  const from = PEER;
  const rows = [3, 4].flatMap((seed) => rowsOf(new Site(seed, `news ${seed}`)).slice(0, 1));
  for (const entry of rows) {
    const message = { type: "gossip", broadcasts: [{ entry, round: 0 }] } as const;
    const taken = bench.overlay.process({ type: "message", from, message }, bench.nowMs);
    assert.deepEqual(taken, []);
  }
  assert.ok(bench.overlay.hasPending);
  const [pushed, delivery, ...more] = bench.overlay.flush();
  assert.ok(pushed?.type === "send" && pushed.message.type === "gossip");
  assert.equal(pushed.message.broadcasts.length, 2);
  assert.deepEqual([delivery?.type, more], ["deliver", []]);
  assert.ok(!bench.overlay.hasPending);
});

test("new entries are sent before they are delivered locally", () => {
  const bench = new Bench();
  assert.ok(OTHER);
  bench.overlay.tree.neighborUp(OTHER, bench.nowMs);
  const effects = bench.gossip(rowsOf(new Site(3, "news")).slice(0, 1));
  const types = effects.map((effect) =>
    effect.type === "send" ? `${effect.message.type} to ${effect.to === OTHER}` : effect.type,
  );
  assert.deepEqual(types, ["gossip to true", "deliver"]);
});

test("entries of a former incarnation of this node are processed at once", () => {
  const bench = new Bench();
  const other = new Site(3, "other");
  const former = new Site(1, "self");
  assert.equal(former.self, SELF);
  bench.gossip([...rowsOf(other), ...writeMany(other, 100)]);
  const written = [...rowsOf(former), ...writeMany(former, 60)];
  const first = written[0];
  const last = written.at(-1);
  assert.ok(first && last);
  const span = { from: { incarnation: 0, seq: 0 }, to: last.dot };
  const delta = { type: "delta", origin: former.self, ...span, entries: written, rest: "none" };
  const effects = bench.message(delta as Message);
  const delivered = effects.flatMap((effect) => (effect.type === "deliver" ? effect.entries : []));
  assert.equal(delivered.filter(({ origin }) => origin === former.self).length, written.length);
});

test("a range is not complete if one of its entries was forged", () => {
  const bench = new Bench();
  const site = new Site(3, "site");
  const entries = [...rowsOf(site), ...writeMany(site, 100)];
  const bad = entries[60];
  assert.ok(bad);
  bench.forged.add(bad);
  const to = entries.at(-1)?.dot ?? bad.dot;
  const from = { incarnation: 0, seq: 0 };
  bench.message({ type: "delta", origin: site.self, from, to, entries, rest: "none" });
  bench.settle();
  assert.equal(bench.replica.state(site.self)?.position().seq, bad.dot.seq - 1);
});

test("an origin can't exceed its budget, and the others are not affected", () => {
  const bench = new Bench();
  const flooder = new Site(3, "flooder");
  const quiet = new Site(4, "quiet");
  bench.gossip([...rowsOf(flooder), ...rowsOf(quiet)]);
  const write = (site: Site, key: string) => bench.gossip(site.write(key, utf8("v"), 20));
  for (let count = 0; count < 3_000; count++) {
    const ten = Array.from({ length: 10 }, (_, at) => flooder.write(`k ${at}`, utf8("v"), 20));
    bench.gossip(ten.flat());
    bench.settle();
  }
  const atRest = bench.checked;
  const { budgets } = bench.overlay.intake;
  assert.deepEqual(budgets.flooding(bench.nowMs), [flooder.self]);
  const spanS = (bench.nowMs - 1_000) / SECOND_MS;
  const most = ENTRIES_PER_ORIGIN_MAX + spanS * ORIGIN_ENTRIES_PER_SECOND + 10;
  assert.ok(atRest <= most, `${atRest} checked, at most ${most}`);
  write(quiet, "still here");
  bench.settle();
  assert.ok(bench.replica.get(quiet.self, "still here"));
  bench.nowMs += 2 * MINUTE_MS;
  assert.deepEqual(budgets.flooding(bench.nowMs), []);
  write(flooder, "later");
  bench.settle();
  assert.ok(bench.replica.get(flooder.self, "later"), "it is accepted again");
});

test("all nodes keep the same entries of an origin that exceeds its limits", () => {
  const site = new Site(3, "flooder");
  const startEntries = rowsOf(site);
  const sized = (count: number) =>
    Array.from({ length: count }, (_, at) =>
      site.write(`mixed ${at}`, new Uint8Array((at * 7_919) % 8_000), 20),
    ).flat();
  for (const written of [
    writeMany(site, ENTRIES_PER_ORIGIN_MAX + 300),
    writeMany(site, 1_400, 8_000),
    sized(3_000),
  ]) {
    const entries = [...startEntries, ...written];
    const digests = [entries, [...entries].reverse()].map((order) => {
      const replica = new Replica({ hash: simHash, verify: () => true, admit: () => true });
      for (const entry of startEntries) replica.join(entry, 1, WALL_MS);
      for (const entry of order) replica.join(entry, 1, WALL_MS);
      const rows = [...(replica.state(site.self)?.rows.values() ?? [])];
      const size = rows.reduce((sum, { entry }) => sum + entry.body.length + 64, 0);
      assert.ok(rows.length <= ENTRIES_PER_ORIGIN_MAX && size <= ORIGIN_BYTES_MAX);
      assert.ok(rows.length > 200, `${rows.length} rows are left`);
      return Buffer.from(replica.digest()).toString("hex");
    });
    assert.equal(digests[0], digests[1]);
  }
});

test("a peer that sends forged entries is banned, each time for longer", () => {
  assert.ok(PEER);
  const bench = new Bench();
  const site = new Site(3, "site");
  bench.gossip(rowsOf(site));
  const cut = (effects: readonly OverlayEffect[]) => effects.some(({ type }) => type === "close");
  const forge = () => {
    const [entry] = site.write("k", utf8("forged"), 20);
    assert.ok(entry);
    bench.forged.add(entry);
    return bench.gossip([entry]);
  };
  let tries = 1;
  while (!cut(forge())) tries += 1;
  assert.ok(tries >= 3 && tries <= 6, `cut after ${tries}`);
  const { checked } = bench;
  forge();
  assert.equal(bench.checked, checked, "entries in transit are ignored");
  const peer = { id: PEER, addresses: [] };
  const connect = () => bench.overlay.handle({ type: "connection-up", peer }, bench.nowMs);
  bench.overlay.handle({ type: "connection-down", peer: PEER }, bench.nowMs);
  assert.ok(cut(connect()), "it is still banned");
  bench.nowMs += 11 * SECOND_MS;
  assert.ok(!cut(connect()));
  while (!cut(forge())) tries += 1;
  bench.nowMs += 11 * SECOND_MS;
  assert.ok(cut(connect()), "the second ban is longer");
  bench.nowMs += 10 * SECOND_MS;
  assert.ok(!cut(connect()));
});

test("rare mistakes do not lead to a ban", () => {
  assert.ok(PEER);
  const scores = new PeerScores();
  for (let minute = 0; minute < 100; minute++) {
    assert.equal(scores.penalize(PEER, "malformed", minute * MINUTE_MS), false);
  }
});
