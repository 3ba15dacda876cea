import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { addressOf, type NodeId, nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import { Hyparview } from "#hyparview/hyparview";
import type { OverlayEffect } from "#mesh/protocol/overlay/effects";
import type { Message, Peer } from "#mesh/protocol/overlay/messages";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";

const PEERS: readonly Peer[] = Array.from({ length: 14 }, (_, at) => ({
  id: nodeIdOfKey(new Uint8Array(32).fill(at + 1)),
  addresses: [addressOf(`10.0.0.${at + 1}`, 7946)],
}));
const ME = PEERS[0] as Peer;
const PARAMETERS = { ...DEFAULT_PARAMETERS, activeMax: 3, passiveMax: 5 };

type Event =
  | {
      readonly type: "connection-up" | "connection-down" | "dial-failed" | "hint";
      readonly peer: Peer;
    }
  | { readonly type: "message"; readonly peer: Peer; readonly message: Message }
  | { readonly type: "wake"; readonly spanMs: number; readonly silent: readonly Peer[] }
  | { readonly type: "stop" };

/** Includes this node itself, because a message can contain any peer. */
const anyone = fc.constantFrom(...PEERS);
/** A peer that can have a connection to this node. */
const other = fc.constantFrom(...PEERS.slice(1));
const peers = fc.array(anyone, { maxLength: 8 });
const ttl = fc.nat(1_000);
const addresses = fc.constant(ME.addresses);

const message: fc.Arbitrary<Message> = fc.oneof(
  fc.record({ type: fc.constant("join" as const), addresses }),
  fc.record({ type: fc.constant("forward-join" as const), joiner: anyone, ttl }),
  fc.record({
    type: fc.constant("neighbor" as const),
    priority: fc.constantFrom("high" as const, "low" as const),
    addresses,
  }),
  fc.record({
    type: fc.constant("neighbor-reply" as const),
    answer: fc.constantFrom("accepted" as const, "refused" as const),
    contacts: peers,
  }),
  fc.record({ type: fc.constant("disconnect" as const), contacts: peers }),
  fc.record({ type: fc.constant("shuffle" as const), origin: anyone, ttl, peers }),
  fc.record({ type: fc.constant("shuffle-reply" as const), peers }),
  fc.record({ type: fc.constant("ping" as const), nonce: fc.nat(20) }),
  fc.record({ type: fc.constant("pong" as const), nonce: fc.nat(20) }),
  fc.constant<Message>({ type: "prune" }),
);

const event: fc.Arbitrary<Event> = fc.oneof(
  {
    weight: 3,
    arbitrary: fc.record({
      type: fc.constantFrom(
        "connection-up" as const,
        "connection-up" as const,
        "connection-down" as const,
      ),
      peer: other,
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constantFrom("dial-failed" as const, "hint" as const),
      peer: anyone,
    }),
  },
  {
    weight: 6,
    arbitrary: fc.record({ type: fc.constant("message" as const), peer: anyone, message }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      type: fc.constant("wake" as const),
      spanMs: fc.nat(20_000),
      silent: peers,
    }),
  },
);

/** Runs a `Hyparview` and tracks its connections and neighbours, as the driver does. */
class Bench {
  readonly core: Hyparview;
  readonly connections = new Set<NodeId>();
  readonly up = new Set<NodeId>();
  private nowMs = 0;

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.core = new Hyparview(ME.id, () => ME.addresses, PARAMETERS, random);
  }

  step(next: Event): void {
    // The connection changes before the effects of the event.
    if (next.type === "connection-up") this.connections.add(next.peer.id);
    if (next.type === "connection-down") this.connections.delete(next.peer.id);
    const effects = this.handle(next);
    for (const effect of effects) this.perform(effect);
    this.check();
  }

  private handle(next: Event): readonly OverlayEffect[] {
    const { core, nowMs } = this;
    if (next.type === "stop") return core.stop();
    if (next.type === "wake") {
      this.nowMs += next.spanMs;
      return core.wake(this.nowMs, () => next.silent.map(({ id }) => id));
    }
    if (next.type === "message") return core.message(next.peer.id, next.message, nowMs);
    if (next.type === "connection-up") return core.connectionUp(next.peer, nowMs);
    if (next.type === "connection-down") return core.connectionDown(next.peer.id, nowMs);
    if (next.type === "dial-failed") return core.dialFailed(next.peer.id, nowMs);
    return core.hint(next.peer, nowMs);
  }

  private perform(effect: OverlayEffect): void {
    if (effect.type === "send") {
      assert.ok(
        this.connections.has(effect.to),
        `${effect.message.type} to a peer without a connection`,
      );
      checkTtl(effect.message);
    }
    if (effect.type === "dial") {
      assert.notEqual(effect.peer.id, ME.id, "it dials itself");
      assert.ok(!this.connections.has(effect.peer.id), "it dials a peer that has a connection");
    }
    if (effect.type === "close")
      assert.ok(this.connections.has(effect.peer), "it closes a missing connection");
    if (effect.type === "neighbor-up") {
      assert.ok(!this.up.has(effect.peer), "the neighbour was up before");
      this.up.add(effect.peer);
    }
    if (effect.type === "neighbor-down")
      assert.ok(this.up.delete(effect.peer), "the neighbour was not up");
  }

  private check(): void {
    const { active, passive } = this.core.views;
    assert.ok(!active.has(ME.id) && !passive.has(ME.id), "the node is in its own view");
    for (const id of active.keys()) {
      assert.ok(!passive.has(id), "a peer is in both views");
      assert.ok(this.connections.has(id), "an active peer has no connection");
    }
    assert.ok(active.size <= PARAMETERS.activeMax, "the active view is too large");
    assert.ok(passive.size <= PARAMETERS.passiveMax, "the passive view is too large");
    assert.deepEqual(
      [...this.up].sort(),
      [...active.keys()].sort(),
      "the events match the active view",
    );
    assert.ok(Number.isFinite(this.core.wakeAtMs()), "a timer is planned");
  }
}

function checkTtl(sent: Message): void {
  if (sent.type === "forward-join")
    assert.ok(sent.ttl <= PARAMETERS.activeWalkLength, "the random walk is too long");
  if (sent.type === "shuffle")
    assert.ok(sent.ttl <= PARAMETERS.shuffleTtl, "the shuffle is too long");
  if ("ttl" in sent) assert.ok(sent.ttl >= 0, "the TTL is negative");
}

test("any sequence of events keeps the rules of the views, and messages need a connection", async () => {
  await fc.assert(
    fc.property(
      fc.nat(),
      fc.array(event, { minLength: 100, maxLength: 160, size: "max" }),
      (seed, events) => {
        const bench = new Bench(seed);
        for (const next of events) bench.step(next);
        bench.step({ type: "stop" });
        assert.equal(bench.core.views.active.size, 0);
      },
    ),
    { numRuns: 400 },
  );
});

test("a message from a peer without a connection changes nothing", async () => {
  await fc.assert(
    fc.property(fc.nat(), fc.array(fc.tuple(other, message)), (seed, messages) => {
      const bench = new Bench(seed);
      for (const [peer, received] of messages)
        bench.step({ type: "message", peer, message: received });
      assert.equal(bench.core.views.active.size + bench.core.views.passive.size, 0);
    }),
  );
});

test("at rest a node wakes once a second and asks rarely, until it loses a neighbour", () => {
  const node = new Hyparview(ME.id, () => ME.addresses, DEFAULT_PARAMETERS, new SeededRandom(1));
  const [first, second, third, full] = PEERS.slice(1) as [Peer, Peer, Peer, Peer];
  for (const peer of [first, second, third]) {
    node.connectionUp(peer, 0);
    node.message(peer.id, { type: "neighbor", priority: "low", addresses: [] }, 0);
  }
  node.hint(full, 0);
  const done: string[] = [];
  let nowMs = 0;
  const answer = (effects: readonly OverlayEffect[]): void => {
    for (const effect of effects) {
      if (effect.type === "dial") answer(node.connectionUp(full, nowMs));
      if (effect.type === "close") node.connectionDown(effect.peer, nowMs);
      if (effect.type !== "send") continue;
      const { type } = effect.message;
      done.push(type);
      const refusal = { type: "neighbor-reply", answer: "refused", contacts: [] } as const;
      node.message(effect.to, type === "neighbor" ? refusal : { type: "pong", nonce: 0 }, nowMs);
    }
  };
  const runFor = (spanS: number) => {
    done.length = 0;
    for (const endMs = nowMs + spanS * 1_000; nowMs < endMs; nowMs = node.wakeAtMs()) {
      done.push("wake");
      answer(node.wake(nowMs, () => []));
    }
    return ["shuffle", "neighbor", "wake"].map((one) => done.filter((was) => was === one).length);
  };
  runFor(600);
  const [shuffles = 0, requests = 0, wakes = 0] = runFor(3_600);
  assert.ok(shuffles >= 11 && shuffles <= 13, `${shuffles} shuffles`);
  assert.ok(requests >= 9 && requests <= 16, `${requests} requests`);
  assert.ok(wakes < 3_700, `${wakes} wake-ups`);
  node.connectionDown(first.id, nowMs);
  node.views.removePassive(first.id);
  assert.ok(runFor(20).every((count) => count > 0));
});
