import assert from "node:assert/strict";
import test from "node:test";
import type { Address, NodeId } from "#base/id";
import {
  FRAME_BYTES_MAX,
  HELLO_BYTES_MAX,
  LINK_BUFFER_BYTES_MAX,
  type LinkFailure,
  type LinkIdentity,
  type LinkTransport,
} from "#mesh/links/port";
import { until } from "../../support/until.ts";
import { bytesOf, identityOf, Party } from "./link-party.ts";

const ROUNDS = 20;
/** Overhead of TLS and WebSocket for a few frames. */
const FRAMING_BYTES_MAX = 4_096;

/** The operations of a transport that the suite uses. */
export interface LinkLab {
  /** At least three identities that the transport can verify. */
  readonly ids: readonly NodeId[];
  /** A transport for one of them; `listen` is `host:port`. */
  transport(identity: LinkIdentity, listen: string): LinkTransport;
  /** A peer that connects to `party` and then reads nothing. */
  stalledPeer(identity: LinkIdentity, party: Party): Promise<{ close(): void }>;
}

/** The contract of LinkTransport (src/mesh/links/port.ts). */
export function linkSuite(name: string, makeLab: () => LinkLab): void {
  const lab = makeLab();
  const [idA, idB, idC] = lab.ids as [NodeId, NodeId, NodeId];
  const started: Party[] = [];

  const party = async (id: NodeId, boot = "boot", refuses?: LinkFailure, listen = "127.0.0.1:0") =>
    partyOf(identityOf(id, boot, refuses), listen);
  const partyOf = async (identity: LinkIdentity, listen = "127.0.0.1:0") => {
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
  const linked = async () => {
    const a = await party(idA);
    const b = await party(idB);
    a.transport.dial(b.address, idB);
    await until("up at both ends", () => a.count("up") === 1 && b.count("up") === 1);
    return [a, b] as const;
  };

  check("a link goes up and down at both ends", async () => {
    const [a, b] = await linked();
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
    const [a, b] = await linked();
    a.transport.send(idB, new Uint8Array(FRAME_BYTES_MAX + 1));
    a.transport.send(idB, new Uint8Array(FRAME_BYTES_MAX).fill(65));
    a.transport.send(idB, new Uint8Array());
    await until("both", () => b.frames().length === 2);
    assert.deepEqual(
      b.frames().map(({ length }) => length),
      [FRAME_BYTES_MAX, 0],
    );
  });

  check("after simultaneous dials both ends keep the same link", async () => {
    for (let round = 0; round < ROUNDS; round++) {
      const a = await party(idA);
      const b = await party(idB);
      a.transport.dial(b.address, round % 2 === 0 ? idB : undefined);
      b.transport.dial(a.address, idA);
      let tries = 0;
      // Frames of the closed link may be lost; the one that stays loses none.
      const exchange = () => {
        tries += 1;
        a.transport.send(idB, bytesOf(`${tries}`));
        b.transport.send(idA, bytesOf(`${tries}`));
        return a.frames().includes(`${tries - 20}`) && b.frames().includes(`${tries - 20}`);
      };
      await until("one link that carries frames", exchange);
      const [one] = a.transport.stats();
      const [other] = b.transport.stats();
      assert.notEqual(one?.initiator, other?.initiator);
      assert.equal(one?.initiator === "self", idA < idB, "the smaller id's link");
      assert.ok(a.count("up") <= 2 && b.count("up") <= 2, "at most two links");
      assert.deepEqual([a.reasons("refused"), b.reasons("refused")], [[], []]);
      for (const end of [a, b]) end.checkOrder();
      await Promise.all(started.splice(0).map(({ transport }) => transport.stop()));
    }
  });

  check("a dial to a linked peer changes nothing", async () => {
    const [a, b] = await linked();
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
    a.transport.send(idB, bytesOf("still linked"));
    await until("the old link still works", () => b.frames().includes("still linked"));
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
      new Map(failures as [Address, LinkFailure][]),
      new Map([
        [b.address, "wrong-identity"],
        [a.address, "self"],
        [address, "unreachable"],
      ] as [Address, LinkFailure][]),
    );
    assert.equal(a.count("up") + b.count("up"), 0);
  });

  check("a link of a peer's new boot replaces the old one, whichever end dials", async () => {
    const [a, b] = await linked();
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

  check("a refused node gets the reason and no link, whichever end refuses", async () => {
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
    const throwing: LinkIdentity = {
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
    "a link to a peer that does not read closes as slow, and its buffer is limited",
    async () => {
      const a = await party(idA);
      const stalled = await lab.stalledPeer(identityOf(idB, "boot"), a);
      try {
        const frame = new Uint8Array(FRAME_BYTES_MAX);
        await until("the buffer is full", () => {
          a.transport.send(idB, frame);
          const [stats] = a.transport.stats();
          assert.ok((stats?.bufferedBytes ?? 0) <= LINK_BUFFER_BYTES_MAX + FRAMING_BYTES_MAX);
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
    const [a, b] = await linked();
    const frames = LINK_BUFFER_BYTES_MAX / FRAME_BYTES_MAX - 1;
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
      /^Error: port \d+ is taken by another program: .+$/,
    );
    await second.stop();
    await a.transport.stop();
    const b = await party(idB, "boot", undefined, address);
    assert.equal(b.address, address);
  });

  check("`stop` closes links at the other end and emits no more events at this one", async () => {
    const [a, b] = await linked();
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
  });
}
