import assert from "node:assert/strict";
import test from "node:test";
import { type NodeId, nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import type { Message } from "#mesh/protocol/overlay/messages";
import { Overlay, type OverlayEvent } from "#mesh/protocol/overlay/overlay";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";
import { Replica } from "#mesh/protocol/replica/replica";
import { deltasFor, type VectorRow, vectorOf } from "#mesh/protocol/replica/sync";
import { simHash } from "../../simulator/trust.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { Site } from "../../support/office-site.ts";

const idOf = (at: number) => nodeIdOfKey(new Uint8Array(32).fill(at));
const FIRST = idOf(101);
const SECOND = idOf(102);
const PART_BYTES = 20_000;

/** A node with the entries of 20 origins, which make up several parts. */
const office = new Site(1, "office");
for (let at = 2; at <= 20; at++) {
  const site = new Site(at, `pi-${at}`);
  for (let key = 0; key < 50; key++) site.write(`key ${key}`, new Uint8Array(8), 0);
  office.hear(site, 0);
}

/** An empty node with two peers. Both have told it that their replicas differ from its own. */
class Newcomer {
  readonly replica = new Replica({ hash: simHash, verify: () => true, admit: () => true });
  readonly requests: { to: NodeId; rows: readonly VectorRow[] }[] = [];
  private readonly overlay: Overlay;
  nowMs = 0;
  receivedEntries = 0;

  constructor(self = idOf(100)) {
    this.overlay = new Overlay({
      self,
      replica: this.replica,
      clock: new ManualClock(office.wall(0)),
      random: new SeededRandom(1),
      parameters: DEFAULT_PARAMETERS,
      addresses: () => [],
      silentNodes: () => [],
    });

    for (const id of [FIRST, SECOND]) {
      this.handle({ type: "connection-up", peer: { id, addresses: [] } });
      this.receive(id, { type: "digest", digest: office.replica.digest() });
    }
  }

  handle(event: OverlayEvent): void {
    for (const effect of this.overlay.handle(event, this.nowMs)) {
      if (effect.type !== "send" || effect.message.type !== "vector") continue;
      this.requests.push({ to: effect.to, rows: effect.message.rows });
    }
  }

  receive(from: NodeId, message: Message): void {
    if (message.type === "delta") this.receivedEntries += message.entries.length;
    this.handle({ type: "message", from, message });
  }

  /** Lets time pass, and then allows one batch of work. */
  step(spanMs: number): void {
    this.nowMs += spanMs;
    if (this.overlay.wakeAtMs() <= this.nowMs) this.handle({ type: "wake" });
  }

  /** Returns the messages that answer the open requests. */
  takeAnswers(bytesMax = PART_BYTES): [NodeId, Message][] {
    return this.requests.splice(0).flatMap(({ to, rows }) => {
      const vector = new Map(rows.map((row) => [row.origin, row]));
      const { deltas, rest } = deltasFor(office.replica, vector, bytesMax);
      return deltas.map((delta): [NodeId, Message] => {
        return [to, { type: "delta", ...delta, rest: delta === deltas.at(-1) ? rest : "none" }];
      });
    });
  }

  answer(bytesMax = PART_BYTES): void {
    for (const answer of this.takeAnswers(bytesMax)) this.receive(...answer);
  }

  /** Returns how long it takes until a peer is asked, while `meanwhile` runs every 10 ms. */
  waitForRequest(peer: NodeId, meanwhile = () => {}): number {
    const startMs = this.nowMs;
    while (!this.requests.some(({ to }) => to === peer)) {
      assert.ok(this.nowMs < 60_000, "the peer is never asked");
      meanwhile();
      this.step(10);
    }
    return this.nowMs - startMs;
  }
}

/** Returns a node that has merged the first part, and has just requested the second. */
function startTransfer(): Newcomer {
  const node = new Newcomer();
  node.answer();
  node.waitForRequest(FIRST);
  return node;
}

for (const batchMs of [1, 50, 250]) {
  test(`a node that needs ${batchMs} ms for a batch receives each entry once`, () => {
    const node = new Newcomer();
    for (let steps = 0; steps < 200; steps++) {
      node.answer();
      node.step(batchMs);
    }

    assert.deepEqual(node.replica.digest(), office.replica.digest());
    assert.equal(node.receivedEntries, office.replica.size());
  });
}

test("a peer that falls silent delays the next one by half a second", () => {
  assert.equal(new Newcomer().waitForRequest(SECOND), 500);
  assert.equal(startTransfer().waitForRequest(SECOND), 500);
});

test("a peer that dies in the middle of a part delays the next one by half a second", () => {
  const node = startTransfer();
  node.answer();
  node.handle({ type: "connection-down", peer: FIRST });

  assert.equal(node.waitForRequest(SECOND), 500);
});

test("a node waits for a part that is still arriving, but only for 2 s", () => {
  const node = startTransfer();
  const [answer = assert.fail("no answer")] = node.takeAnswers(1);
  const message = { ...answer[1], rest: "none" } as const;

  const waitedMs = node.waitForRequest(SECOND, () => node.receive(FIRST, message));
  assert.equal(waitedMs, 2_000);
});

test("a peer that always has more lets the others take their turn", () => {
  const node = new Newcomer();

  assert.ok(node.waitForRequest(SECOND, () => node.answer(1)) <= 2_500);
  assert.ok(node.replica.size() < office.replica.size());
  assert.ok(node.waitForRequest(FIRST) <= 500);
});

test("a node fetches its own lost entries without waiting for another transfer", () => {
  const node = new Newcomer(idOf(20));
  node.answer(1);
  node.requests.length = 0;

  const rows = [...vectorOf(office.replica).values()];
  node.receive(SECOND, { type: "vector", rows, exchange: "both-ways" });
  node.answer(1);

  assert.equal(node.waitForRequest(SECOND), 0);
});

test("readings of unknown origins don't use up the budget for admitting them", () => {
  const node = new Newcomer();
  const entry = office.replica.get(idOf(2), "key 0")?.entry ?? assert.fail("no entry");
  for (let count = 0; count < 2_000; count++) {
    node.receive(FIRST, { type: "gossip", broadcasts: [{ entry, round: 1 }] });
    node.step(0);
  }

  node.answer();
  node.step(0);
  assert.notEqual(node.replica.state(entry.origin), undefined);
});
