import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import { deviceTable } from "#office/devices/tables";
import { labelChange } from "#office/network/changes";
import { hostTable } from "#office/network/tables";
import { phoneChange } from "#office/people/changes";
import { ask, LiveReader, serve } from "../../support/api-harness.ts";
import type { LanHost } from "../../support/fakes/lan.ts";
import type { MemoryPi } from "../../support/memory-office.ts";
import { hostsOf, macOf, ScanningOffice, scannerOf } from "./scanning-office.ts";

const PRIVATE_MAC_PREFIX = "02:00:00:00";

async function start(context: TestContext, piCount = 1, block = "10.0.0") {
  const office = new ScanningOffice(context);
  const lan = office.addLan(`${block}.0/26`);
  const pis = await office.addPis(lan, piCount);
  const add = (number: number, name?: string, prefix = "3c:2a:f4:00"): LanHost =>
    Object.assign(lan.add(macOf(number, prefix), `${block}.${number}`), { mdnsName: () => name });
  return { lan, pis, pi: pis[0], add, run: (ms: number) => office.memory.run(ms) };
}

const rowOf = (pi: MemoryPi, { mac }: LanHost) => hostsOf(pi).find((host) => host.mac === mac);

test("a host's name reaches all Pis, survives sleep and a failover, and expires with the host", async (context) => {
  const { lan, pis, add, run } = await start(context, 2);
  const printer = Object.assign(add(30), { dnsName: "printer.lan" });
  const laptop = Object.assign(add(31, "Anas-MacBook.local"), { dnsName: "dhcp-31.lan" });
  const names = (pi: MemoryPi) => [printer, laptop].map((host) => rowOf(pi, host)?.found);
  const expected = [
    { name: "printer", source: "dns" },
    { name: "Anas-MacBook", source: "mdns" },
  ];
  await run(2 * MINUTE_MS);
  for (const pi of pis) assert.deepEqual(names(pi), expected);

  const scanner = scannerOf(lan, pis);
  const other = pis.find((pi) => pi !== scanner) as MemoryPi;
  assert.ok(lan.lookups.every(({ by }) => by === scanner.machine));
  laptop.mdnsName = () => undefined;
  scanner.kill();
  await run(10 * MINUTE_MS);
  assert.deepEqual(names(other), expected);

  await scanner.start();
  await other.setOffice({ neighbours: { keep: "1h" } });
  lan.hosts.delete(laptop);
  await run(HOUR_MS + 20 * MINUTE_MS);
  const stored = hostTable.rows(other.context.replica).map(({ value }) => value);
  assert.doesNotMatch(JSON.stringify(stored), /MacBook/);
});

test("a UUID does not hide the name that the router knows", async (context) => {
  const { pi, add, run } = await start(context);
  const screen = add(30, "4f1c2a9e-1111-4222-8333-123456789abc.local");
  screen.dnsName = "Chromecast.lan";
  await run(MINUTE_MS);

  assert.equal(rowOf(pi, screen)?.found?.name, "Chromecast");
});

test("name lookups are rate-limited, and never leave the office network", async (context) => {
  const { lan, add, run } = await start(context);
  lan.nameServers = ["8.8.8.8", "127.0.0.53", "10.1.0.53"];
  for (let number = 10; number < 50; number++) add(number);
  await run(2 * MINUTE_MS);

  const direct = lan.lookups.filter(({ server }) => server.endsWith(":5353"));
  assert.ok(
    direct.every(({ atMs }, index) => atMs - (direct[index - 2]?.atMs ?? -Infinity) >= SECOND_MS),
  );
  const servers = lan.lookups
    .filter((lookup) => !direct.includes(lookup))
    .map(({ server }) => server);
  assert.deepEqual(new Set(servers), new Set(["10.1.0.53", "10.0.0.1"]));
});

test("public addresses aren't looked up in DNS, and unrecorded hosts aren't looked up at all", async (context) => {
  const { lan, pi, add, run } = await start(context, 1, "198.51.100");
  lan.nameServers = ["10.1.0.53"];
  await pi.setOffice({ neighbours: { record: "registered" } });
  await pi.change([phoneChange(add(30).mac, "Ana")]);
  add(31);
  await run(2 * MINUTE_MS);

  assert.deepEqual([...new Set(lan.lookups.map(({ server }) => server))], ["198.51.100.30:5353"]);
});

test("malicious names are dropped and counted, and a name that keeps changing is stored once", async (context) => {
  const { pi, add, run } = await start(context);
  const texts = ["<b>x</b>", "a\u001b[2J", "a\nb", "a\u202eb", "@all", "=1+1", "x".repeat(64)];
  for (const [index, text] of texts.entries()) add(10 + index, text);
  add(29).dnsName = "10.0.0.29";
  let count = 0;
  add(30).mdnsName = () => `name-${count++}.local`;
  await run(10 * MINUTE_MS);

  const stored = hostTable.rows(pi.context.replica);
  assert.deepEqual(
    stored.flatMap(({ value }) => value.foundName?.name ?? []),
    ["name-0"],
  );

  const { port } = await serve(context, { pi });
  const { text } = await ask(port, "/metrics", { as: "administrator" });
  assert.match(text, /host_names_rejected_total\{source="mdns"\} [1-9]/);
  assert.doesNotMatch(text, /host_names_rejected_total\{source="dns"/);

  const foundName = { name: "<b>x</b>", source: "dns" } as const;
  for (const { key, value } of stored) hostTable.set(pi.context, key, { ...value, foundName });
  assert.deepEqual(
    hostsOf(pi).filter(({ found }) => found),
    [],
  );
});

test("assigned names rank above discovered ones, and only administrators see personal names", async (context) => {
  const { pi, add, run } = await start(context);
  const plug = add(12, "shellyplug");
  add(10, "Printer");
  add(13, "is-the");
  add(20, "Anas-MacBook", PRIVATE_MAC_PREFIX);
  add(22, "Guests-MacBook").ips = ["10.0.0.22", "10.0.0.23", "10.0.0.24"];
  const settings = { platform: "shelly", kind: "switch", address: "10.0.0.12", mac: plug.mac };
  await pi.change([
    labelChange(add(11, "BRW0001").mac, { name: "Printer" }),
    phoneChange(add(21, "Work-MacBook").mac, "Ana"),
    deviceTable.change("kettle", { ...settings, name: "Kettle", pi: pi.host.id }),
  ]);
  await run(2 * MINUTE_MS);
  assert.deepEqual([rowOf(pi, plug)?.device, rowOf(pi, plug)?.found], ["Kettle", undefined]);

  const { port } = await serve(context, { pi });
  const get = async (path: string, how = {}) => (await ask(port, encodeURI(path), how)).text;
  assert.match(
    await get("/v1/network?name=printer", { as: "administrator" }),
    /10\.0\.0\.11.*10\.0\.0\.10/s,
  );
  assert.match(
    await get("/v1/ask?q=is the printer online", { as: "administrator" }),
    /Printer: .*Printer \(mDNS\): /s,
  );
  for (const path of ["/v1/network?name=kettle", "/v1/ask?q=ip of the kettle"]) {
    assert.match(await get(path), /10\.0\.0\.12/, path);
  }

  for (const path of ["/v1/network?name=macbook", "/v1/ask?q=ip of Anas-MacBook"]) {
    assert.match(await get(path, { as: "administrator" }), /10\.0\.0\.20/, path);
    assert.doesNotMatch(await get(path), /10\.0\.0\.20/, path);
  }
  for (const path of ["/v1/network", "/v1/ask?q=who has 10.0.0.20", "/v1/ask?q=ip of ana"]) {
    assert.match(await get(path, { as: "administrator" }), /MacBook/, path);
    assert.doesNotMatch(await get(path), /MacBook/, path);
  }

  const snapshot = JSON.stringify(await new LiveReader(port).message(0));
  assert.match(snapshot, /Printer/);
  assert.doesNotMatch(snapshot, /MacBook|is-the/);
});
