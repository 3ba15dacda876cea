import assert from "node:assert/strict";
import { EventEmitter } from "node:events";
import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import test from "node:test";
import {
  ClientLimits,
  CONNECTIONS_MAX,
  REQUESTS_BURST_MAX,
  REQUESTS_PER_SECOND,
} from "#api/auth/client-limits";
import { Clients } from "#api/auth/clients";
import { Quotas } from "#api/auth/quotas";

const A = "192.0.2.1";
const B = "192.0.2.2";
const PROXY = "192.0.2.5";
const OUTER_PROXY = "192.0.2.6";

const clients = new Clients({
  isInFurtherNetwork: (ip) => ip.startsWith("fd00:"),
  isTrustedProxy: (ip) => ip === PROXY || ip === OUTER_PROXY,
  findMac: async (ip) => (ip.startsWith("fd00::a:") ? "3c:22:fb:01:02:03" : undefined),
});

/** Creates a connection that never sends anything. */
function socketFrom(remoteAddress: string): Socket {
  const socket = new EventEmitter();
  return Object.assign(socket, {
    remoteAddress,
    destroy: () => socket.emit("close"),
  }) as unknown as Socket;
}

const clientAt = (address: string) => clients.identifyConnection(socketFrom(address));

type Sent = readonly [address: string, forwardedFor?: string, httpVersion?: string];

function identify([address, forwardedFor, httpVersion = "1.1"]: Sent) {
  const headers = { "x-forwarded-for": forwardedFor };
  return clients.identify({
    socket: socketFrom(address),
    headers,
    httpVersion,
  } as unknown as IncomingMessage);
}

function createLimits() {
  const time = { nowMs: 0 };
  const limits = new ClientLimits({ wallMs: () => 0, monotonicMs: () => time.nowMs }, clients);
  const connect = (address: string) => limits.countConnection(socketFrom(address));
  return { limits, time, connect };
}

function countSuccesses(tries: number, attempt: (at: number) => boolean): number {
  return Array.from({ length: tries }, (_, at) => attempt(at)).filter(Boolean).length;
}

const SAME_CLIENT: Record<string, readonly [Sent, Sent]> = {
  "two spellings of an address": [[A], [`::ffff:${A}`]],
  "the addresses of an IPv6 network outside the office": [["2001:db8::1"], ["2001:db8:0:0:ffff::"]],
  "the changing IPv6 addresses of a laptop": [["fd00::a:1"], ["fd00::a:2"]],
  "direct requests and those through a trusted proxy": [[A], [PROXY, A]],
  "direct requests and those through two trusted proxies": [[A], [PROXY, `${A}, ${OUTER_PROXY}`]],
  "direct requests and those through a proxy that adds the port": [[A], [PROXY, `${A}:5000`]],
  "requests with a made-up header": [
    [A, B],
    [A, "10.0.0.1"],
  ],
  "requests with a made-up header that a proxy extends": [
    [PROXY, `${B}, ${A}`],
    [PROXY, `x, ${A}`],
  ],
  "all users of a plain proxy on the Pi": [
    ["127.0.0.1", A, "1.0"],
    ["127.0.0.1", B, "1.0"],
  ],
};

const DIFFERENT_CLIENTS: Record<string, readonly [Sent, Sent]> = {
  "two IPv4 addresses": [[A], [B]],
  "two IPv6 networks": [["2001:db8::1"], ["2001:db8:0:1::1"]],
  "colleagues in one IPv6 network": [["fd00::1"], ["fd00::2"]],
  "colleagues behind a trusted proxy": [
    [PROXY, A],
    [PROXY, B],
  ],
  "colleagues behind a proxy on the Pi": [
    ["::1", "fd00::1"],
    ["::1", "fd00::2"],
  ],
  "a plain proxy on the Pi and the Pi's own programs": [["127.0.0.1", "", "1.0"], ["127.0.0.1"]],
};

for (const [title, [first, second]] of Object.entries(SAME_CLIENT)) {
  test(`${title} count as one client`, async () => {
    const { key, isLocal } = await identify(first);
    assert.equal((await identify(second)).key, key);
    assert.equal(isLocal, false);
  });
}

for (const [title, [first, second]] of Object.entries(DIFFERENT_CLIENTS)) {
  test(`${title} count as different clients`, async () => {
    assert.notEqual((await identify(first)).key, (await identify(second)).key);
  });
}

const FLOODS: Record<string, readonly [flooder: (at: number) => string, colleague: string]> = {
  "one address": [() => A, B],
  "fifty addresses": [(at) => `192.0.2.${100 + (at % 50)}`, B],
  "one address in a colleague's IPv6 network": [() => "fd00::1", "fd00::2"],
  "changing IPv6 addresses in the office": [(at) => `fd00::b:${at}`, B],
  "changing IPv6 addresses elsewhere": [(at) => `2001:db8::${at}`, "2001:db8:0:2::1"],
};

for (const [title, [flooder, colleague]] of Object.entries(FLOODS)) {
  test(`a flood of connections from ${title} leaves room for a colleague and for this Pi`, () => {
    const { limits, connect } = createLimits();

    assert.equal(
      countSuccesses(CONNECTIONS_MAX + 5, (at) => connect(flooder(at))),
      CONNECTIONS_MAX,
    );
    assert.equal(limits.refused.connections, 5);

    assert.equal(
      countSuccesses(6, () => connect(colleague)),
      6,
    );
    assert.equal(
      countSuccesses(100, () => connect("127.0.0.1")),
      100,
    );
  });
}

test("a client with more places than others loses its oldest one", () => {
  const quotas = new Quotas(4);
  const ended: string[] = [];
  const take = (host: number, name: string) =>
    quotas.take({ client: clientAt(`192.0.2.${host}`), end: () => void ended.push(name) });

  const greedy = ["a1", "a2", "a3", "a4", "a5"].map((name) => take(1, name));
  assert.deepEqual(greedy, [true, true, true, true, false]);
  assert.deepEqual([take(2, "b1"), take(2, "b2"), take(2, "b3")], [true, true, false]);
  assert.deepEqual(ended, ["a1", "a2"]);
  assert.deepEqual([take(3, "c1"), take(4, "d1"), take(5, "e1")], [true, true, false]);
});

test("a client can send a burst of requests, and then a limited rate", () => {
  const { limits, time } = createLimits();
  const ask = () => limits.countRequest(clientAt(A));

  assert.equal(countSuccesses(REQUESTS_BURST_MAX + 5, ask), REQUESTS_BURST_MAX);
  assert.equal(limits.countRequest(clientAt(B)), true);

  time.nowMs += 100;
  assert.equal(countSuccesses(100, ask), REQUESTS_PER_SECOND / 10);

  time.nowMs += 3_600_000;
  assert.equal(countSuccesses(REQUESTS_BURST_MAX + 5, ask), REQUESTS_BURST_MAX);
});

test("programs on the Pi can send any number of requests", () => {
  const { limits } = createLimits();
  const many = REQUESTS_BURST_MAX * 2;
  for (const own of ["127.0.0.1", "127.9.9.9", "::1", "::ffff:127.0.0.1"]) {
    assert.equal(
      countSuccesses(many, () => limits.countRequest(clientAt(own))),
      many,
      own,
    );
  }
});
