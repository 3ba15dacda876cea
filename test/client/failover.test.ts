import assert from "node:assert/strict";
import test from "node:test";
import { Failover, type Platform, type SocketEvents } from "#client/failover";
import { ManualClock, ManualTimers } from "../support/manual-time.ts";

const SNAPSHOT = JSON.stringify({ type: "snapshot" });
const HEARTBEAT = JSON.stringify({ type: "change" });

class FakeSocket {
  isClosed = false;
  readonly origin: string;
  readonly events: SocketEvents;

  constructor(origin: string, events: SocketEvents) {
    this.origin = origin;
    this.events = events;
  }

  close(): void {
    this.isClosed = true;
  }
}

function start(overrides: Partial<Platform<FakeSocket>> = {}) {
  const timers = new ManualTimers(new ManualClock());
  const sockets: FakeSocket[] = [];
  const states: string[] = [];
  const messages: string[] = [];
  const failover = new Failover<FakeSocket>(
    {
      home: "home",
      timers,
      random: () => 0.5,
      others: () => ["a", "home", "b", "c", "d", "e"],
      attempt: ({ origin, open }) =>
        open((events) => {
          const socket = new FakeSocket(origin, events);
          sockets.push(socket);
          return socket;
        }),
      ...overrides,
    },
    { message: ({ type }) => messages.push(type), state: ({ state }) => states.push(state) },
  );
  failover.connect();

  const to = (origin: string) =>
    sockets.findLast((socket) => socket.origin === origin)?.events ?? assert.fail(origin);
  const open = () => sockets.filter(({ isClosed }) => !isClosed).map(({ origin }) => origin);
  return { failover, timers, states, messages, to, open };
}

test("home has a head start over four other Pis, and the first snapshot wins", () => {
  const { failover, timers, messages, to, open } = start();
  timers.advance(299);
  assert.deepEqual(open(), ["home"]);
  timers.advance(1);
  assert.deepEqual(open(), ["home", "a", "b", "c", "d"]);

  for (const text of [HEARTBEAT, "not JSON", "null"]) to("a").received(text);
  to("b").received(SNAPSHOT);
  to("home").received(SNAPSHOT);
  to("c").closed();
  assert.deepEqual(failover.state, { state: "live", origin: "b" });
  assert.deepEqual(open(), ["b"]);
  assert.deepEqual(messages, ["snapshot"]);
});

test("seven seconds of silence start a new round, and every message postpones it", () => {
  const { timers, states, to } = start();
  to("home").received(SNAPSHOT);
  timers.advance(6_999);
  to("home").received(HEARTBEAT);
  timers.advance(6_999);
  assert.deepEqual(states, ["live"]);

  timers.advance(1 + 300);
  to("a").received(SNAPSHOT);
  assert.deepEqual(states, ["live", "connecting", "live"]);
});

test("pauses grow up to 15 seconds, and start again after a connection", () => {
  const { failover, timers, states, to } = start({ others: () => [] });
  const failRound = () => {
    to("home").closed();
    timers.advance(300);
    const { state } = failover;
    assert.equal(state.state, "lost");
    timers.advance(state.pauseMs);
    return Math.round(state.pauseMs);
  };

  const pauses = Array.from({ length: 9 }, failRound);
  assert.deepEqual(pauses, [500, 850, 1_445, 2_457, 4_176, 7_099, 12_069, 15_000, 15_000]);
  assert.ok(!states.includes("connecting"));

  to("home").received(SNAPSHOT);
  to("home").closed();
  assert.equal(failRound(), 500);
});

test("a slow attempt can still win during the pause", () => {
  const { timers, states, to } = start();
  timers.advance(4_100);
  to("a").received(SNAPSHOT);
  assert.deepEqual(states, ["lost", "live"]);
});

test("a snapshot that the platform rejects is never delivered", () => {
  const { timers, messages, to, open } = start({ accepts: (origin) => origin !== "a" });
  timers.advance(300);
  to("a").received(SNAPSHOT);
  assert.deepEqual(messages, []);
  assert.ok(!open().includes("a"));
});

test("a replacement takes over unnoticed, and its failure ends the old socket too", () => {
  const { failover, states, to, open } = start();
  to("home").received(SNAPSHOT);
  failover.replaceSocket("a");
  assert.deepEqual(open(), ["home", "a"]);
  to("a").received(SNAPSHOT);
  assert.deepEqual([open(), states], [["a"], ["live"]]);

  failover.replaceSocket("b");
  to("b").closed();
  assert.deepEqual([open(), states], [["home"], ["live", "connecting"]]);
});

test("an attempt from an earlier round opens no socket", () => {
  const lateOpeners: (() => void)[] = [];
  const { failover } = start({
    attempt: ({ open }) => lateOpeners.push(() => open(() => assert.fail("a socket was opened"))),
  });
  failover.connect();
  assert.equal(lateOpeners.length, 2);
  lateOpeners[0]?.();
});

test("stopping leaves no socket and no timer", () => {
  const { failover, timers, to, open } = start();
  to("home").received(SNAPSHOT);
  failover.stop();
  to("home").closed();
  assert.deepEqual([open(), timers.count], [[], 0]);
});
