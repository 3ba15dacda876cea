import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import type { SubnetDocument } from "#office/network/schemas";
import { phoneChange } from "#office/people/changes";
import type { CallerDocument } from "#office/people/schemas";
import type { FakeLan } from "../../support/fakes/lan.ts";
import type { MemoryPi } from "../../support/memory-office.ts";
import { macOf, personOf, ScanningOffice, scannerOf, showsAll } from "./scanning-office.ts";

const ANA = macOf(5_000);
const ANA_IP = "10.8.0.21";
const REGISTER_ANA = `PUT /v1/people/Ana/hosts/${ANA}`;

const subnetsOf = (pi: MemoryPi) => pi.call<SubnetDocument[]>("GET /v1/subnets");
const ipsProbedSince = (lan: FakeLan, fromMs: Millis) =>
  lan.probes.filter(({ atMs }) => atMs >= fromMs).map(({ ip }) => ip);

test("a /16 is only swept in blocks with known hosts, and is listed as partly scanned", async (context) => {
  const office = new ScanningOffice(context);
  const lan = office.addLan("10.0.0.0/16");
  lan.add(macOf(1), "10.0.0.200");
  const [pi] = await office.addPis(lan, 1);
  const blocks = () => [...new Set(ipsProbedSince(lan, 0).map((ip) => ip.replace(/\.\d+$/, "")))];
  await office.until("the Pi's own block is known", () => showsAll([pi], lan), 3 * MINUTE_MS);

  lan.add(macOf(2), "10.0.77.5");
  lan.add(macOf(3), "10.0.77.250");
  lan.sendMdns("10.0.200.9");
  await office.memory.run(15 * MINUTE_MS);
  assert.deepEqual(blocks(), ["10.0.0", "10.0.200"]);
  assert.equal(ipsProbedSince(lan, 0).filter((ip) => ip.startsWith("10.0.200.")).length, 1);

  const fromMs = office.nowMs;
  lan.sendMdns("10.0.77.5");
  await office.until("its silent neighbour is found", () => showsAll([pi], lan), 20 * MINUTE_MS);
  const broadcasts = lan.broadcasts.filter((atMs) => atMs >= fromMs).length;
  assert.ok(broadcasts <= (3 * (office.nowMs - fromMs)) / SECOND_MS, `${broadcasts} broadcasts`);
  assert.deepEqual(await subnetsOf(pi), [
    {
      subnet: "10.0.0.0/16",
      partly: true,
      nodes: [pi.host.id],
      node_names: ["pi-0"],
      state: "scanned",
      scanned_by: pi.host.id,
      scanned_by_name: "pi-0",
    },
  ]);
});

test("a phone is told that its network has no Pi, and registers once it has one", async (context) => {
  const office = new ScanningOffice(context);
  const cable = office.addLan("10.9.0.0/24");
  const wifi = office.addLan("10.8.0.0/24");
  wifi.add(ANA, ANA_IP);
  const [lab] = await office.addPis(cable, 1);
  const phone = { ip: ANA_IP };
  const noPi = { status: 422, message: /There is no Pi on your network/ };
  await lab.change([phoneChange(macOf(6), "Rui")]);
  await office.memory.run(MINUTE_MS);

  await assert.rejects(lab.call("GET /v1/me", undefined, phone), noPi);
  await assert.rejects(lab.call("POST /v1/me/request", { person: "Rui" }, phone), noPi);
  await assert.rejects(lab.call(REGISTER_ANA, undefined, phone), { status: 403 });
  assert.deepEqual([personOf(lab, "Rui")?.in, personOf(lab, "Rui")?.reason], [null, "not-checked"]);
  const isNeverSeen = () => personOf(lab, "Rui")?.reason === "never-seen";
  await office.until("the first scan has ended without him", isNeverSeen, 2 * MINUTE_MS);

  // Ana's phone still sends its requests to the wired Pi, which only knows the phone from the other
  // Pi's scan.
  const [hall] = await office.addPis(wifi, 1);
  await office.until("one map", () => showsAll([lab, hall], cable, wifi), 2 * MINUTE_MS);
  assert.equal((await lab.call<CallerDocument>("GET /v1/me", undefined, phone)).mac, ANA);
  await assert.rejects(lab.call("GET /v1/me", undefined, { ip: "10.8.0.99" }), { status: 404 });
  await assert.rejects(lab.call(REGISTER_ANA, undefined, { ip: "10.8.0.2" }), { status: 403 });
  await lab.call(REGISTER_ANA, undefined, phone);
  const isIn = (pi: MemoryPi) => personOf(pi, "Ana")?.in === true;
  await office.until("she is in", () => [lab, hall].every(isIn), 15 * SECOND_MS);

  hall.kill();
  await office.memory.run(MINUTE_MS);
  await assert.rejects(lab.call("GET /v1/me", undefined, phone), noPi);
  assert.deepEqual(
    (await subnetsOf(lab)).map(({ state }) => state),
    ["no-pi", "scanned"],
  );
});

test("neither a failover nor a restart repeats the first sweep", async (context) => {
  const office = new ScanningOffice(context);
  const lan = office.addLan("10.0.0.0/24");
  const pis = await office.addPis(lan, 2);
  const assertSlowSweep = async () => {
    const fromMs = office.nowMs;
    await office.memory.run(2 * MINUTE_MS);
    const probeCount = ipsProbedSince(lan, fromMs).length;
    assert.ok(probeCount > 30 && probeCount <= 120, `${probeCount} probes in 2 minutes`);
  };
  await office.memory.run(3 * MINUTE_MS);

  scannerOf(lan, pis).kill();
  await assertSlowSweep();

  const second = scannerOf(lan, pis);
  await second.stop();
  await second.start();
  await assertSlowSweep();
});

test("two Pis in a /16 give the true reason why a phone hasn't been found", async (context) => {
  const office = new ScanningOffice(context);
  const lan = office.addLan("10.0.0.0/16");
  lan.add(ANA, "10.0.0.50");
  lan.add(macOf(1), "10.0.77.5");
  const pis = await office.addPis(lan, 2);

  const untilReason = (person: string, reason: string) => {
    const isGiven = () => pis.every((pi) => personOf(pi, person)?.reason === reason);
    return office.until(reason, isGiven, 20 * MINUTE_MS);
  };

  await pis[0].change([phoneChange(ANA, "Ana"), phoneChange(macOf(1), "Rui")]);
  await office.until("Ana is in", () => personOf(pis[0], "Ana")?.in === true, 3 * MINUTE_MS);
  await untilReason("Rui", "partly-scanned");

  for (const { machine } of pis) machine.isDeaf = true;
  await untilReason("Ana", "no-replies");

  for (const { machine } of pis) machine.leave();
  await untilReason("Ana", "subnet-changed");
});

test("after its cable was loose, a Pi marks nobody as away until it has probed again", async (context) => {
  const office = new ScanningOffice(context);
  const lan = office.addLan("10.0.0.0/24");
  const phone = lan.add(ANA, "10.0.0.50");
  const [pi] = await office.addPis(lan, 1);
  const isIn = () => personOf(pi, "Ana")?.in;

  await pi.change([phoneChange(ANA, "Ana")]);
  await office.until("she is in", () => isIn() === true, 2 * MINUTE_MS);
  lan.hosts.delete(phone);
  await office.until("she is away", () => isIn() === false, 20 * MINUTE_MS);

  pi.machine.isDeaf = true;
  await office.until("she is unknown", () => isIn() === null, 5 * MINUTE_MS);
  lan.hosts.add(phone);
  pi.machine.isDeaf = false;
  pi.machine.hear(lan, lan.router ?? assert.fail());
  await office.until("the Pi says where she is", () => isIn() !== null, 2 * MINUTE_MS);
  assert.equal(isIn(), true);
});

test("the router can't be registered, and mDNS traffic from other subnets causes no probes", async (context) => {
  const office = new ScanningOffice(context);
  const lan = office.addLan("10.0.0.0/24");
  const [pi] = await office.addPis(lan, 1);
  await office.memory.run(3 * MINUTE_MS);

  const router = lan.router ?? assert.fail();
  await assert.rejects(pi.change([phoneChange(router.mac, "Bo")]), /Several hosts/);

  // If the addresses outside the subnet were queued for probing, they would push Ana's phone out of
  // the queue.
  lan.add(ANA, "10.0.0.50");
  lan.sendMdns("10.0.0.50");
  for (let last = 1; last < 100; last++) lan.sendMdns(`10.0.1.${last}`);
  await office.until("her phone is found", () => showsAll([pi], lan), 15 * SECOND_MS);
});
