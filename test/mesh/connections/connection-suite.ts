import assert from "node:assert/strict";
import test from "node:test";
import type { Address, NodeId } from "#base/id";
import {
  CONNECTION_BUFFER_BYTES_MAX,
  type ConnectionFailure,
  type ConnectionIdentity,
  type ConnectionTransport,
  FRAME_BYTES_MAX,
  HELLO_BYTES_MAX,
} from "#mesh/connections/port";
import { until } from "../../support/until.ts";
import { bytesOf, identityOf, Party } from "./connection-party.ts";

const ROUNDS = 20;
/** Overhead of TLS and WebSocket for a few frames. */
const FRAMING_BYTES_MAX = 4_096;

/** The operations of a transport that the suite uses. */
export interface ConnectionLab {
  /** At least three identities that the transport can verify. */
  readonly ids: readonly NodeId[];
  /** A transport for one of them; `listen` is `host:port`. */
  transport(identity: ConnectionIdentity, listen: string): ConnectionTransport;
  /** A peer that connects to `party` and then reads nothing. */
  stalledPeer(identity: ConnectionIdentity, party: Party): Promise<{ close(): void }>;
}

/** The contract of ConnectionTransport (src/mesh/connections/port.ts). */
export function connectionSuite(name: string, makeLab: () => ConnectionLab): void {
  const lab = makeLab();
  const [idA, idB, idC] = lab.ids as [NodeId, NodeId, NodeId];
  const started: Party[] = [];

  const party = async (
    id: NodeId,
    boot = "boot",
    refuses?: ConnectionFailure,
    listen = "127.0.0.1:0",
  ) => partyOf(identityOf(id, boot, refuses), listen);
  const partyOf = async (identity: ConnectionIdentity, listen = "127.0.0.1:0") => {
    const made = new Party(identity.self, lab.transport(identity, listen));
    started.push(made);
    return made.start();
  };
  const check = (what: string, run: () => Promise<void>) =>
    test(`${name}: ${what}`, async () => {
      try {
        await run();
        for (const one of started) one.checkOrder();
      } finally {
        await Promise.all(started.splice(0).map(({ transport }) => transport.stop()));
      }
    });
  const connected = async () => {
    const a = await party(idA);
    const b = await party(idB);
    a.transport.dial(b.address, idB);
    await until("up at both ends", () => a.count("up") === 1 && b.count("up") === 1);
    return [a, b] as const;
  };

  check("a connection goes up and down at both ends", async () => {
    const [a, b] = await connected();
    assert.deepEqual(
      [a.transport.stats()[0]?.initiator, b.transport.stats()[0]?.initiator],
      ["self", "peer"],
    );
    assert.equal(a.transport.stats()[0]?.remote, b.address);
    b.transport.close(idA);
    await until("down at both ends", () => a.count("down") === 1 && b.count("down") === 1);
    assert.deepEqual([a.reasons("down"), b.reasons("down")], [["closed"], ["local"]]);
    a.transport.send(idB, bytesOf("late"));
  });

  check("frames arrive whole and in order, also those sent in the `up` event", async () => {
    const a = await party(idA);
    const b = await party(idB);
    for (const one of [a, b]) {
      one.reaction = ({ type }) => {
        if (type !== "up") return;
        const peer = one === a ? idB : idA;
        for (let at = 0; at < 100; at++) one.transport.send(peer, bytesOf(`frame ${at}`));
      };
    }
    a.transport.dial(b.address, idB);
    await until("100 each way", () => a.frames().length === 100 && b.frames().length === 100);
    const wanted = Array.from({ length: 100 }, (_, at) => `frame ${at}`);
    assert.deepEqual(a.frames(), wanted);
    assert.deepEqual(b.frames(), wanted);
    const [stats] = a.transport.stats();
    assert.ok(stats !== undefined && stats.bytesIn > 700 && stats.bytesOut > 700);
  });

  check("the largest frame and an empty one are sent, a larger one is refused", async () => {
    const [a, b] = await connected();
    a.transport.send(idB, new Uint8Array(FRAME_BYTES_MAX + 1));
    a.transport.send(idB, new Uint8Array(FRAME_BYTES_MAX).fill(65));
    a.transport.send(idB, new Uint8Array());
    await until("both", () => b.frames().length === 2);
    assert.deepEqual(
      b.frames().map(({ length }) => length),
      [FRAME_BYTES_MAX, 0],
    );
  });

  check("after simultaneous dials both ends keep the same connection", async () => {
    for (let round = 0; round < ROUNDS; round++) {
      const a = await party(idA);
      const b = await party(idB);
      a.transport.dial(b.address, round % 2 === 0 ? idB : undefined);
      b.transport.dial(a.address, idA);
      let tries = 0;
      // Frames of the closed connection may be lost; the one that stays loses none.
      const exchange = () => {
        tries += 1;
        a.transport.send(idB, bytesOf(`${tries}`));
        b.transport.send(idA, bytesOf(`${tries}`));
        return a.frames().includes(`${tries - 20}`) && b.frames().includes(`${tries - 20}`);
      };
      await until("one connection that carries frames", exchange);
      const [one] = a.transport.stats();
      const [other] = b.transport.stats();
      assert.notEqual(one?.initiator, other?.initiator);
      assert.equal(one?.initiator === "self", idA < idB, "the smaller id's connection");
      assert.ok(a.count("up") <= 2 && b.count("up") <= 2, "at most two connections");
      assert.deepEqual([a.reasons("refused"), b.reasons("refused")], [[], []]);
      for (const end of [a, b]) end.checkOrder();
      await Promise.all(started.splice(0).map(({ transport }) => transport.stop()));
    }
  });

  check("a dial to a connected peer changes nothing", async () => {
    const [a, b] = await connected();
    for (const [from, to] of [[a, b] as const, [b, a] as const]) {
      for (const expected of [to.id, undefined]) {
        const before = from.count("dial-failed");
        from.transport.dial(to.address, expected);
        await until("dial failed", () => from.count("dial-failed") > before);
      }
      assert.deepEqual(from.reasons("dial-failed"), ["replaced", "replaced"]);
    }
    assert.equal(a.count("refused") + b.count("refused"), 0);
    assert.deepEqual(
      [a.count("up"), b.count("up"), a.count("down"), b.count("down")],
      [1, 1, 0, 0],
    );
    a.transport.send(idB, bytesOf("still connected"));
    await until("the old connection still works", () => b.frames().includes("still connected"));
  });

  check("a dial to another Pi, to itself or to nobody fails with its reason", async () => {
    const a = await party(idA);
    const b = await party(idB);
    const gone = await party(idC);
    const { address } = gone;
    await gone.transport.stop();
    a.transport.dial(b.address, idC);
    a.transport.dial(a.address, undefined);
    a.transport.dial(address, idC);
    await until("three failures", () => a.count("dial-failed") === 3);
    const failures = a.events.flatMap((event) =>
      event.type === "dial-failed" ? [[event.address, event.reason]] : [],
    );
    assert.deepEqual(
      new Map(failures as [Address, ConnectionFailure][]),
      new Map([
        [b.address, "wrong-identity"],
        [a.address, "self"],
        [address, "unreachable"],
      ] as [Address, ConnectionFailure][]),
    );
    assert.equal(a.count("up") + b.count("up"), 0);
  });

  check("a connection of a peer's new boot replaces the old one, whichever end dials", async () => {
    const [a, b] = await connected();
    const again = await party(idA, "second boot");
    again.transport.dial(b.address, idB);
    await until("replaced", () => b.count("up") === 2 && a.count("down") === 1);
    const third = await party(idA, "third boot");
    b.transport.dial(third.address, undefined);
    await until("replaced again", () => b.count("up") === 3 && again.count("down") === 1);
    assert.deepEqual(
      b.events.map(({ type }) => type),
      ["up", "down", "up", "down", "up"],
    );
    assert.deepEqual(b.reasons("down"), ["replaced", "replaced"]);
    await until("up at the newest too", () => third.count("up") === 1);
  });

  check("a removed node learns of its removal from a member, whichever end dials", async () => {
    const removed = await party(idA);
    const member = await party(idB, "boot", "peer-removed");
    removed.transport.dial(member.address, idB);
    await until("told as it dials", () => removed.reasons("dial-failed").includes("self-removed"));

    member.transport.dial(removed.address, idA);
    await until("told as it is dialled", () => removed.reasons("down").includes("self-removed"));
    assert.equal(member.count("up"), 0);
  });

  for (const refusal of ["not-member", "peer-removed"] as const) {
    check(`a peer that is refused as ${refusal} can't claim that a node was removed`, async () => {
      const member = await party(idA, "boot", refusal);
      const liar = await party(idB, "boot", "peer-removed");
      member.transport.dial(liar.address, idB);
      liar.transport.dial(member.address, idA);

      const reasons = () => [...member.reasons("dial-failed"), ...member.reasons("refused")];
      await until("both connections have ended", () => reasons().length === 2);
      assert.deepEqual(reasons(), [refusal, refusal]);
      assert.equal(member.count("up"), 0);
    });
  }

  check("a refused node gets the reason and no connection, whichever end refuses", async () => {
    const a = await party(idA);
    const strict = await party(idB, "boot", "not-member");
    a.transport.dial(strict.address, idB);
    await until("refused as it dials", () => a.reasons("dial-failed").includes("not-member"));
    strict.transport.dial(a.address, idA);
    await until("refuses as it dials", () => strict.reasons("dial-failed").includes("not-member"));
    await until("counted at the other end", () => a.reasons("refused").includes("not-member"));
    assert.deepEqual(
      [a.reasons("refused"), strict.reasons("refused")],
      [["not-member"], ["not-member"]],
    );
    assert.equal(a.count("up") + strict.count("up"), 0);
  });

  check("a hello that is too long, or makes `checkHello` throw, is refused", async () => {
    const verbose = {
      ...identityOf(idC, "boot"),
      hello: () => new Uint8Array(HELLO_BYTES_MAX + 1),
    };
    const throwing: ConnectionIdentity = {
      ...identityOf(idB, "boot"),
      checkHello: () => {
        throw new RangeError("out of range");
      },
    };
    const a = await party(idA);
    const b = await partyOf(throwing);
    const c = await partyOf(verbose);
    c.transport.dial(a.address, idA);
    await until("too long", () => c.reasons("dial-failed").includes("bad-hello"));
    a.transport.dial(b.address, idB);
    await until("checkHello throws at the dialled end", () =>
      a.reasons("dial-failed").includes("bad-hello"),
    );
    b.transport.dial(a.address, idA);
    await until("checkHello throws at the dialling end", () =>
      b.reasons("dial-failed").includes("bad-hello"),
    );
    assert.equal(a.count("up") + b.count("up") + c.count("up"), 0);
  });

  check(
    "a connection to a peer that does not read closes as slow, and its buffer is limited",
    async () => {
      const a = await party(idA);
      const stalled = await lab.stalledPeer(identityOf(idB, "boot"), a);
      try {
        const frame = new Uint8Array(FRAME_BYTES_MAX);
        await until("the buffer is full", () => {
          a.transport.send(idB, frame);
          const [stats] = a.transport.stats();
          assert.ok((stats?.bufferedBytes ?? 0) <= CONNECTION_BUFFER_BYTES_MAX + FRAMING_BYTES_MAX);
          return stats === undefined;
        });
        assert.deepEqual(a.reasons("down"), ["slow"]);
        a.transport.send(idB, frame);
      } finally {
        stalled.close();
      }
    },
  );

  check("a burst below the buffer limit arrives completely", async () => {
    const [a, b] = await connected();
    const frames = CONNECTION_BUFFER_BYTES_MAX / FRAME_BYTES_MAX - 1;
    for (let at = 0; at < frames; at++) {
      a.transport.send(idB, new Uint8Array(FRAME_BYTES_MAX).fill(65 + at));
    }
    await until("all", () => b.frames().length === frames);
    await until("the buffer is empty", () => a.transport.stats()[0]?.bufferedBytes === 0);
    assert.equal(a.count("down"), 0);
  });

  check("a port in use gives a one-line error, and `stop` frees it", async () => {
    const a = await party(idA);
    const { address } = a;
    const second = lab.transport(identityOf(idB, "boot"), address);
    await assert.rejects(
      second.start(() => {}),
      /^Error: Port \d+ is in use by another program\. .+$/,
    );
    await second.stop();
    await a.transport.stop();
    const b = await party(idB, "boot", undefined, address);
    assert.equal(b.address, address);
  });

  check(
    "`stop` closes connections at the other end and emits no more events at this one",
    async () => {
      const [a, b] = await connected();
      const before = a.events.length;
      a.transport.send(idB, bytesOf("last"));
      await a.transport.stop();
      await until("down", () => b.count("down") === 1);
      assert.ok(b.frames().includes("last"));
      a.transport.dial(b.address, idB);
      a.transport.send(idB, bytesOf("late"));
      assert.equal(a.events.length, before);
      assert.equal(a.transport.stats().length, 0);
      started.splice(started.indexOf(a), 1);
    },
  );
}
