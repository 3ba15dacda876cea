import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { addressOf, nodeIdOfKey, splitAddress } from "#base/id";
import { chooseConnection, SIMULTANEOUS_MS_MAX } from "#mesh/connections/connection-table";
import { MemoryNetwork } from "../../support/fakes/connections.ts";
import { until } from "../../support/until.ts";
import { connectAs, makeCredentials, webSocketTransport } from "./connection-certificates.ts";
import { identityOf, Party } from "./connection-party.ts";
import { connectionSuite } from "./connection-suite.ts";

const papers = [makeCredentials(), makeCredentials(), makeCredentials()];

connectionSuite("sockets", () => ({
  ids: papers.map(({ identity }) => identity.id),
  transport: (identity, listen) => {
    const own = papers.find((one) => one.identity.id === identity.self);
    assert.ok(own);
    return webSocketTransport(own, identity, listen);
  },
  stalledPeer: async (identity, party) => {
    const own = papers.find((one) => one.identity.id === identity.self);
    assert.ok(own);
    const socket = await connectAs(own, party.address, identity.hello());
    await until("up", () => party.count("up") === 1);
    socket.pause();
    return { close: () => socket.terminate() };
  },
}));

const RUNS = Number(process.env.RUNS ?? 2_000);

const memoryIds = [1, 2, 3].map((seed) => nodeIdOfKey(new Uint8Array(32).fill(seed)));

connectionSuite("memory", () => {
  const network = new MemoryNetwork(
    (task) => setImmediate(task),
    () => performance.now(),
  );
  return {
    ids: memoryIds,
    transport: (identity, listen) => network.transport(identity, listen),
    stalledPeer: async (identity, party) => {
      const peer = await new Party(identity.self, network.transport(identity, "host:0")).start();
      peer.transport.dial(party.address, party.id);
      await until("up", () => party.count("up") === 1 && peer.count("up") === 1);
      network.stopReading(identity.self);
      return { close: () => void peer.transport.stop() };
    },
  };
});

test("memory: a network split breaks connections and dials at both ends until it heals", async () => {
  const network = new MemoryNetwork(
    (task) => queueMicrotask(task),
    () => 0,
  );
  const parties = await Promise.all(
    memoryIds.map((id) =>
      new Party(id, network.transport(identityOf(id, "boot"), "127.0.0.1:0")).start(),
    ),
  );
  const [a, b, c] = parties as [Party, Party, Party];
  a.transport.dial(b.address, b.id);
  a.transport.dial(c.address, c.id);
  await until("two connections", () => a.count("up") === 2);
  network.partition(b.id, a.id);
  assert.deepEqual([a.reasons("down"), b.reasons("down")], [["closed"], ["closed"]]);
  b.transport.dial(a.address, a.id);
  await until("the dial fails", () => b.reasons("dial-failed").includes("unreachable"));
  network.heal(a.id, b.id);
  b.transport.dial(a.address, a.id);
  await until("up again", () => a.count("up") === 3);
  assert.equal(c.count("down"), 0);
  for (const one of parties) one.checkOrder();
});

test("sockets: dialling two addresses of one peer at once gives one connection", async (t) => {
  const [one, other] = papers.map((own) => {
    const { id } = own.identity;
    return new Party(id, webSocketTransport(own, identityOf(id, "boot"), "0.0.0.0:0"));
  }) as [Party, Party];
  for (const party of [one, other]) {
    await party.start();
    t.after(() => party.transport.stop());
  }
  const { port } = splitAddress(other.address) ?? { port: 0 };
  for (const host of ["127.0.0.1", "127.0.0.2"])
    one.transport.dial(addressOf(host, port), other.id);
  await until(
    "one connection, one failed dial",
    () => one.count("up") === 1 && one.count("dial-failed") === 1,
  );
  assert.deepEqual(one.reasons("dial-failed"), ["replaced"]);
  await until("up", () => other.count("up") === 1);
  assert.deepEqual([one.count("down"), other.count("down"), other.count("refused")], [0, 0, 0]);
});

/** Runs tasks in a chosen order across lanes; within a lane, in the order of scheduling. */
class AnyOrder {
  private lanes: { readonly lane: object; readonly tasks: (() => void)[] }[] = [];

  readonly schedule = (task: () => void, lane: object) => {
    const known = this.lanes.find((one) => one.lane === lane);
    if (known === undefined) this.lanes.push({ lane, tasks: [task] });
    else known.tasks.push(task);
  };

  /** Runs one task of lane `choice` modulo their number. Returns false if no task is left. */
  step(choice: number): boolean {
    const chosen = this.lanes[choice % this.lanes.length];
    if (chosen === undefined) return false;
    const task = chosen.tasks.shift();
    if (chosen.tasks.length === 0) this.lanes = this.lanes.filter((one) => one !== chosen);
    task?.();
    return true;
  }
}

test("memory: after any order of dials and breaks, both ends have the same connection", async () => {
  const action = fc.record({
    dials: fc.constantFrom("a", "b", "partition", "none"),
    choice: fc.nat(99),
  });
  const plan = fc.array(action, { minLength: 1, maxLength: 60 });
  await fc.assert(
    fc.property(plan, async (actions) => {
      const order = new AnyOrder();
      const network = new MemoryNetwork(order.schedule, () => 0);
      const [a, b] = (await Promise.all(
        memoryIds
          .slice(0, 2)
          .map((id) => new Party(id, network.transport(identityOf(id, "boot"), "host:0")).start()),
      )) as [Party, Party];
      const dial = { a: () => a.dial(b), b: () => b.dial(a) };
      for (const { dials, choice } of actions) {
        if (dials === "a" || dials === "b") dial[dials]();
        if (dials === "partition") network.partition(a.id, b.id);
        if (dials === "partition") network.heal(a.id, b.id);
        order.step(choice);
      }
      while (order.step(0));
      const did = (what: string) => actions.some(({ dials }) => dials === what);
      // A dial that was interrupted may need another one.
      if (did("partition") || !(did("a") || did("b"))) a.dial(b);
      while (order.step(0));
      const ends = [a, b].map(({ transport }) =>
        transport.stats().map(({ initiator }) => initiator),
      );
      assert.equal(ends.flat().sort().join(), "peer,self", JSON.stringify(ends));
      for (const one of [a, b]) one.checkOrder();
      // Interrupted handshakes are counted as refused; simultaneous dials are not.
      const expected = did("partition") ? ["no-hello"] : [];
      for (const one of [a, b]) {
        assert.ok(one.reasons("refused").every((reason) => expected.includes(reason)));
      }
      for (const one of [a, b]) await one.transport.stop();
    }),
    { numRuns: RUNS },
  );
});

test("of simultaneous connections the smaller id's stays, otherwise the newer one", () => {
  const old = { boot: "x", initiator: "self", ageMs: 5 } as const;
  const crossing = { boot: "x", initiator: "peer" } as const;
  assert.equal(chooseConnection(old, crossing, "self"), "existing");
  assert.equal(chooseConnection(old, crossing, "peer"), "added");
  assert.equal(chooseConnection(old, { ...crossing, boot: "y" }, "self"), "added");
  assert.equal(chooseConnection(old, { ...crossing, initiator: "self" }, "self"), "added");
  // Too late for a simultaneous dial: the peer has lost the old connection.
  assert.equal(chooseConnection({ ...old, ageMs: SIMULTANEOUS_MS_MAX }, crossing, "self"), "added");
});
