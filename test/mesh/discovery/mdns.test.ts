import assert from "node:assert/strict";
import test from "node:test";
import { type Answer, decode, encode } from "dns-packet";
import * as fc from "fast-check";
import type { IncomingPacket } from "#mesh/discovery/mdns-socket";
import {
  advertisedNodesIn,
  fingerprintOf,
  instanceOf,
  knownAnswer,
  RECORDS_MAX,
  recordsOf,
  SERVICE_TYPE,
  serversIn,
  TTL_S,
} from "#mesh/discovery/records";
import {
  ANNOUNCEMENT,
  createParts,
  ID,
  idOf,
  question,
  recode,
  recordsIn,
  TAG,
  V4,
  V6,
} from "./discovery-bench.ts";

test("records survive encoding, for IPv4 and IPv6, and hold nothing personal", () => {
  for (const [segment, address] of [
    [V4, "10.0.0.1:7946"],
    [V6, "[fe80::1%eth0]:7946"],
  ] as const) {
    const answers = [...recordsOf(ANNOUNCEMENT, segment)];
    const records = recordsIn(recode({ type: "response", answers }));
    const found = advertisedNodesIn(records, TAG, segment);
    assert.deepEqual(found.nodes, [
      { id: ID, instance: instanceOf(ID), addresses: [address], ttlS: TTL_S },
    ]);
    assert.equal(found.malformed + found.others.length, 0);
    const upperCase = records.map((record) => ({ ...record, name: record.name.toUpperCase() }));
    assert.deepEqual(
      advertisedNodesIn(upperCase as Answer[], TAG, segment),
      found,
      "names ignore case",
    );
  }
  const fingerprint = fingerprintOf(ID);
  assert.match(fingerprint, /^[0-9a-f]{16}$/);
  const announced = recordsOf(ANNOUNCEMENT, V4).map(({ name, ...rest }) => [
    name,
    (rest as { data?: unknown }).data,
  ]);
  assert.deepEqual(announced, [
    [SERVICE_TYPE, `${fingerprint}.${SERVICE_TYPE}`],
    [`${fingerprint}.${SERVICE_TYPE}`, { port: 7946, target: `${fingerprint}.local` }],
    [`${fingerprint}.${SERVICE_TYPE}`, [`id=${ID}`, `mesh=${TAG}`, "v=1"]],
    [`${fingerprint}.local`, "10.0.0.1"],
    ["_services._dns-sd._udp.local", SERVICE_TYPE],
  ]);
});

test("records are only announced where the mesh port listens", () => {
  const isAnnounced = (host: string) =>
    [V4, V6].map((segment) => recordsOf({ ...ANNOUNCEMENT, host }, segment).length > 0);
  assert.deepEqual(isAnnounced("::"), [true, true]);
  assert.deepEqual(isAnnounced("0.0.0.0"), [true, false]);
  assert.deepEqual(isAnnounced("10.0.0.1"), [true, false]);
  assert.deepEqual(isAnnounced("fe80::1%eth0"), [false, true]);
  assert.deepEqual(isAnnounced("127.0.0.1"), [false, false]);
  assert.deepEqual(isAnnounced("pi.local"), [true, true], "a host name may be any address");
  const { responder, timers, sent } = createParts([]);
  responder.announce();
  responder.onQuery(question, "a");
  let done = 0;
  responder.goodbye(() => {
    done += 1;
  });
  timers.advance(60_000);
  assert.deepEqual([sent.length, done], [0, 1]);
});

test("records of another mesh and records with invalid names or ports are ignored", () => {
  const valid = recordsOf(ANNOUNCEMENT, V4);
  const { others } = advertisedNodesIn(valid, "another", V4);
  assert.deepEqual(
    others.map(({ tag }) => tag),
    [TAG],
  );
  const forged = recordsOf({ ...ANNOUNCEMENT, id: idOf(2) }, V4).map((record) =>
    record.type === "TXT" ? { ...record, data: [`id=${ID}`, `mesh=${TAG}`] } : record,
  );
  assert.equal(
    advertisedNodesIn(forged, TAG, V4).malformed,
    1,
    "a name that does not match the id",
  );
  for (const address of ["8.8.8.8", "10.0.1.1", "127.0.0.1", "rubbish"]) {
    const remote = recordsOf(ANNOUNCEMENT, { ...V4, address });
    assert.deepEqual(advertisedNodesIn(remote, TAG, V4).nodes, []);
    assert.deepEqual(advertisedNodesIn(remote, TAG, V4).nodes, [], address);
  }
  for (const port of [0, -1, 65_536, 1.5, Number.NaN]) {
    const invalid = recordsOf({ ...ANNOUNCEMENT, port }, V4);
    assert.equal(advertisedNodesIn(invalid, TAG, V4).malformed, 1, `port ${port}`);
  }
  const many = Array.from({ length: RECORDS_MAX + 1 }, () => valid[0] as Answer);
  assert.deepEqual(advertisedNodesIn(many, TAG, V4).malformed, 1);
});

test("no packet makes the code throw", async () => {
  const { responder, querier } = createParts();
  const feed = (packet: IncomingPacket) => {
    advertisedNodesIn(recordsIn(packet), TAG, V4);
    responder.onQuery(packet, "10.0.0.9");
    responder.onResponse(packet);
    querier.onQuery(packet, "10.0.0.9");
  };
  const valid = encode({ type: "response", answers: [...recordsOf(ANNOUNCEMENT, V4)] });
  let fed = 0;
  const tryBytes = (bytes: Uint8Array) => {
    let packet: IncomingPacket;
    try {
      packet = decode(Buffer.from(bytes)) as unknown as IncomingPacket;
    } catch {
      return; // The library reports it as malformed.
    }
    fed += 1;
    feed(packet);
  };
  await fc.assert(fc.property(fc.uint8Array({ maxLength: 300 }), tryBytes));
  const flips = fc.array(fc.tuple(fc.nat(valid.length - 1), fc.nat(255)), { maxLength: 6 });
  await fc.assert(
    fc.property(flips, (places) => {
      const bytes = Uint8Array.from(valid);
      for (const [place, value] of places) bytes[place] = value;
      tryBytes(bytes);
    }),
    { numRuns: 2_000 },
  );
  assert.ok(fed > 500, `${fed} packets were decoded`);
  const name = fc.constantFrom(SERVICE_TYPE, instanceOf(ID), "", `x.${SERVICE_TYPE}`);
  const type = fc.constantFrom("TXT", "SRV", "A", "AAAA", "PTR", "OPT");
  const record = fc.record({ name, type, ttl: fc.anything(), data: fc.anything() });
  await fc.assert(
    fc.property(fc.array(record), (records) => {
      // Hostile packets need not match the decoder's types.
      feed({ questions: [{ name: SERVICE_TYPE, type: "PTR" }], answers: records as Answer[] });
    }),
  );
});

test("a responder announces twice, a second apart, and retries after errors", () => {
  const { responder, timers, sent, network } = createParts();
  network.failure = new Error("EADDRNOTAVAIL");
  responder.announce();
  timers.advance(600_000);
  const tries = sent.splice(0).length;
  assert.ok(tries >= 10 && tries <= 20, `tried ${tries} times in ten minutes`);
  network.failure = undefined;
  timers.advance(600_000);
  assert.equal(sent.splice(0).length, 2, "only sent announcements count");
  assertTwoAnnouncements();
});

function assertTwoAnnouncements(): void {
  const { responder, timers, sent } = createParts();
  responder.announce();
  timers.advance(600_000);
  assert.equal(sent.length, 2);
  const gapMs = (sent[1]?.atMs ?? 0) - (sent[0]?.atMs ?? 0);
  assert.ok(gapMs >= 900 && gapMs <= 1_100);
}

test("an answer comes after 20 to 120 ms, serves all queries, and at most once a second", () => {
  const { responder, timers, sent, clock } = createParts();
  const askedMs = clock.monotonicMs();
  for (const source of ["a", "b", "c"]) responder.onQuery(question, source);
  timers.advance(500);
  assert.equal(sent.length, 1);
  const [first] = sent;
  assert.ok(first !== undefined && first.atMs - askedMs >= 20 && first.atMs - askedMs <= 120);
  assert.deepEqual(
    first.packet.answers?.map((answer) => answer.type),
    ["PTR"],
  );
  assert.deepEqual(
    first.packet.additionals?.map((answer) => answer.type),
    ["SRV", "TXT", "A"],
  );
  responder.onQuery(question, "d");
  timers.advance(5_000);
  assert.equal(sent.length, 2);
  assert.ok((sent[1]?.atMs ?? 0) - first.atMs >= 1_000);
});

test("known answers suppress an answer unless they are old or of another node", () => {
  const answersTo = (id: typeof ID, ttlS: number) => {
    const { responder, timers, sent } = createParts();
    responder.onQuery({ ...question, answers: [knownAnswer(instanceOf(id), ttlS)] }, "a");
    timers.advance(5_000);
    return sent.length;
  };
  assert.equal(answersTo(ID, TTL_S), 0);
  assert.equal(answersTo(ID, TTL_S / 2), 0);
  assert.equal(answersTo(ID, TTL_S / 2 - 1), 1);
  assert.equal(answersTo(idOf(2), TTL_S), 1);
});

test("a responder waits for more known answers after a truncated query", () => {
  const { responder, timers, sent } = createParts();
  const more = { type: "query" as const, answers: [knownAnswer(instanceOf(ID), TTL_S)] };
  responder.onQuery({ ...question, flag_tc: true }, "a");
  timers.advance(200);
  responder.onQuery(more, "a");
  timers.advance(5_000);
  assert.equal(sent.length, 0);
  responder.onQuery({ ...question, flag_tc: true }, "a");
  responder.onQuery(question, "b");
  responder.onQuery(more, "a");
  timers.advance(5_000);
  assert.equal(sent.length, 1, "b sent no known answer");
});

test("a record that was just multicast is not sent again", () => {
  const { responder, timers, sent } = createParts();
  responder.onQuery(question, "a");
  responder.onResponse({ answers: [knownAnswer(instanceOf(ID), TTL_S)] });
  timers.advance(5_000);
  assert.equal(sent.length, 0);
  responder.onQuery(question, "a");
  responder.onResponse({ answers: [knownAnswer(instanceOf(ID), 1)] });
  timers.advance(5_000);
  assert.equal(sent.length, 1, "a record with a shorter lifetime does not count");
});

test("only queried records are sent, and the service type is listed", () => {
  const { responder, timers, sent } = createParts();
  const query = (name: string, type: "A" | "PTR" | "SRV") => {
    responder.onQuery({ questions: [{ name, type }] }, "a");
    timers.advance(3_000);
    return sent.splice(0).flatMap(({ packet }) => recordsIn(packet).map((record) => record.type));
  };
  assert.deepEqual(query(`${fingerprintOf(ID)}.local`, "A"), ["A"]);
  assert.deepEqual(query(instanceOf(ID), "SRV"), ["SRV"]);
  assert.deepEqual(query("_services._dns-sd._udp.local", "PTR"), ["PTR"]);
  assert.deepEqual(query(instanceOf(idOf(2)), "SRV"), []);
  assert.deepEqual(query("_ipp._tcp.local", "PTR"), []);
});

test("answers to a thousand queries in 15 s stay within the packet budget", () => {
  const { responder, timers, sent } = createParts();
  for (let n = 0; n < 1_000; n++) {
    responder.onQuery(question, `${n % 30}`);
    timers.advance(15);
  }
  assert.ok(sent.length > 5 && sent.length <= 16, `${sent.length}`);
});

test("a goodbye withdraws all records once, and cancels everything else", () => {
  const { responder, timers, sent } = createParts();
  responder.announce();
  responder.onQuery(question, "a");
  sent.splice(0);
  let done = 0;
  responder.goodbye(() => {
    done += 1;
  });
  timers.advance(60_000);
  assert.equal(done, 1);
  assert.equal(sent.length, 1);
  const records = recordsIn(sent[0]?.packet ?? {});
  assert.deepEqual(advertisedNodesIn(records, TAG, V4).nodes[0]?.ttlS, 0);
  assert.ok(records.every((record) => (record as { ttl?: number }).ttl === 0));
  assert.ok(
    records.every(({ name }) => !name.startsWith("_services")),
    "other nodes have this type too",
  );
});

test("another server counts only with an address in the segment's subnets", () => {
  const servers = (ip: string, segment = V4, ttl = 120) => {
    const data = { port: 80, target: "Plug-1.local" };
    const server = { type: "SRV", name: "plug._http._tcp.local", ttl, data } as const;
    const text = { type: "TXT", name: server.name, ttl, data: "mac=a8032abe54dc" } as const;
    return serversIn([server, text, { type: "A", name: "plug-1.local", ttl, data: ip }], segment);
  };
  assert.deepEqual(servers("10.0.0.9"), [
    { type: "_http._tcp.local", host: "plug-1.local", address: "10.0.0.9:80", mac: "a8032abe54dc" },
  ]);
  assert.deepEqual(servers("10.0.0.9", V4, 0), [], "it has said goodbye");
  for (const ip of ["127.0.0.1", "8.8.8.8", "192.168.7.7"]) assert.deepEqual(servers(ip), []);
  const subnets = ["127.0.0.0/8"];
  assert.deepEqual(servers("127.0.0.1", { ...V4, subnets }), [], "a machine without a network");
});
