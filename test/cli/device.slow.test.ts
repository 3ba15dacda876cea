import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import test, { after, before } from "node:test";
import { parse } from "yaml";
import type { HostDocument } from "#office/network/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import type { TokenHolder } from "../support/administrator.ts";
import { assertFailed, type Ended, start } from "../support/cli-harness.ts";
import type { NodeProcess } from "../support/node-process.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";
import { runInProcess } from "./in-process.ts";

// All commands go through hall-pi. The devices are on lab-pi.
const office = new RealOffice();
const FILE = join(office.folder, "office.yaml");
let lab: NodeProcess;
let hall: NodeProcess;
let administrator: TokenHolder;

before(async () => {
  [lab, hall] = await office.add({ name: "lab-pi", sensors: [] }, { name: "hall-pi", sensors: [] });
  await Promise.all([lab.up(), hall.up()]);
  await office.agreed();
  administrator = await office.adminToken();
});
after(() => office.remove());

const signedIn = () => ({ WATERCOOLER_NODE: hall.api ?? "", ...administrator.env });

function cli(line: string, extraEnv: object = {}): Promise<Ended> {
  return runInProcess(line.split(" "), { ...signedIn(), ...extraEnv }, office.folder);
}

async function output(line: string, env: object = {}): Promise<string> {
  const { code, stdout, stderr } = await cli(line, env);
  assert.equal(code, 0, stderr);
  return stdout;
}

const idOf = async (name: string): Promise<string> =>
  JSON.parse(await output(`devices show ${name} --json`)).id;

const waitForOutput = (line: string, pattern: RegExp) =>
  until(`${line} shows ${pattern}`, async () => pattern.test(await output(line)));

async function push(sensor: string, value: number): Promise<void> {
  await office.agreed();
  assert.equal(await lab.push(sensor, value), 202);
  await office.agreed();
}

function importSettings(text: string, options = "", env: object = {}): Promise<Ended> {
  writeFileSync(FILE, text);
  return cli(`settings import ${FILE} ${options}`.trim(), env);
}

test("a sensor on another Pi can be added, moved, calibrated, configured, renamed and removed", async () => {
  const added = await output("devices add push --name Window\u00a0 --pi lab-pi --room Küche");
  const windowId = await idOf("window");
  assert.match(windowId, /^window-\w{4}$/);
  assert.equal(
    added,
    `Added the device "Window" (ID: ${windowId}). ` +
      "It is in the new room Küche and is connected to lab-pi.\n",
  );

  await output("devices add push --name Desk --pi lab-pi");
  assert.match(await output("devices move desk küche"), /in Küche and /);
  await push("window", 24);
  await push("desk", 21);
  await waitForOutput(
    "devices",
    /^window-\w+ +Window +Küche +push +lab-pi +ok +temperature 24 °C$/m,
  );

  assert.match(
    await output("devices calibrate window --reference Desk --for 0"),
    /offset of "Window" is now -3 °C\./,
  );
  await push("window", 25);
  await waitForOutput(
    "devices show window",
    /temperature 22 °C\n.*offsets:\n {2}temperature: -3\n/s,
  );
  const again = await output("devices calibrate window --reference 22.5 --for 0 --json");
  assert.equal(JSON.parse(again).offset, -2.5);

  await output("devices set window counts_for_room.temperature=false");
  const room = await hall.get<RoomDocument>("/v1/rooms/kuche");
  assert.deepEqual([room?.name, room?.readings.temperature?.value], ["Küche", 21]);

  assert.match(await output("devices rename window Sill"), /^Renamed .* "Window" to "Sill"/);
  await output("devices remove sill");
  assert.equal((await importSettings(await output("settings export"))).code, 0, "after a removal");
  assert.doesNotMatch(await output("devices"), /window/);
});

test("calibration fails if the sensor's value changes while it is being measured", async () => {
  const calibrating = cli("devices calibrate desk --reference 22 --for 3");
  let isOver = false;
  void calibrating.then(() => {
    isOver = true;
  });

  let value = 21;
  await until("it ends", async () => {
    value = Math.min(value + 0.2, 60);
    await lab.push("desk", value);
    return isOver;
  });
  assertFailed(await calibrating, 1, /"Desk" changed by .* °C during calibration/);
});

test("the error for a mistyped device command suggests a correction or the allowed values", async () => {
  const mistakes: readonly (readonly [line: string, code: number, says: RegExp])[] = [
    ["show dsk", 1, /no device "dsk"\. Did you mean "Desk"\?/],
    ["remove attic", 1, /no device "attic"\. Choose from: Desk\.$/m],
    ["add push --pi lap-pi", 1, /no Pi "lap-pi"\. Did you mean "lab-pi"\?/],
    ["add bme28", 2, /platform" .*Did you mean bme280\?/],
    ["add gpio pin=17 kind=motion invertd=yes", 2, /invertd" is unknown\. Did you mean inverted/],
    ["add gpio pin=17", 2, /kind" is missing/],
    ["add bme280 address=76", 2, /Write 0x76/],
    ["add serial path=/etc/shadow", 2, /path" can't be/],
    ["set desk room", 2, /KEY=VALUE/],
    ["set desk password=hush", 2, /Use --password/],
    ["calibrate desk --reference 400 --kind co2", 1, /"co2"\. Choose from: temperature/],
    ["set-channel desk temperature probe", 1, /no temperature channels to choose from/],
    ["adopt nothing", 1, /no discovered device "nothing"/],
  ];
  for (const [line, code, expected] of mistakes)
    assertFailed(await cli(`devices ${line}`), code, expected);
  assertFailed(await cli("devices remove desk", { WATERCOOLER_TOKEN: "" }), 77, /login/);
});

const PLUG = "{ platform: tasmota, name: Heater, node: lab-pi, kind: heating, address: 127.0.0.1:9";

test("an export contains no secrets, and importing it again leaves the stored secrets alone", async (context) => {
  const words = "devices add tasmota address=127.0.0.1:9 kind=heating --name Heater --pi lab-pi";
  const adding = start(context, [...words.split(" "), "--password"], signedIn());
  adding.child.stdin?.end("hush\n");
  assert.equal((await adding.ended).code, 0, adding.stderr);
  await waitForOutput("devices", /^heater-\w+ .* unconfirmed /m);
  assert.match(await output("actuators show lab HEATER"), /^Heater in Lab: unconfirmed/m);

  await hall.setOffice({ mqtt: { username: "pi", password: "hush" } });
  const text = await output("settings export");
  assert.doesNotMatch(text, /hush|did:key/);
  assert.deepEqual(parse(text).rooms, {
    kuche: { name: "Küche" },
  });

  assert.equal((await importSettings(text, "--prune")).stdout, "There is nothing to change.\n");
  await office.agreed();
  assert.equal(await output(`settings export --node ${lab.api}`), text);

  const heater = await idOf("heater");
  const named = `mqtt: { password_env: SECRET }\ndevices:\n  ${heater}: ${PLUG}, password_env: SECRET }`;
  const changes = async (SECRET: string) =>
    JSON.parse((await importSettings(named, "--json", { SECRET })).stdout);
  assert.deepEqual(await changes("hush"), { changed: false, changes: [] });
  assert.equal((await changes("other")).changes.length, 2);
  assert.match(
    (await importSettings(named)).stderr,
    /yaml:3: The setting "devices\.heater-\w+\.password_env" isn't valid\. SECRET is/,
  );
});

test("a room's calendar is tested when it is set, and is exported without its URL", async (context) => {
  const server = createServer((_, response) => response.end("BEGIN:VCALENDAR\nEND:VCALENDAR"));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  context.after(() => server.close());
  const SECRET = `http://127.0.0.1:${(server.address() as AddressInfo).port}/hush`;

  const setting = start(context, ["rooms", "set", "lab", "--calendar"], signedIn());
  setting.child.stdin?.end(`${SECRET}\n`);
  assert.match(
    (await setting.ended).stderr,
    /^Connected to the calendar, which has 0 bookings in the next 7 days/,
  );

  const text = await output("settings export");
  assert.deepEqual(parse(text).rooms.lab, { calendar: "(set)" });
  for (const same of [text, "rooms: { lab: { calendar_env: SECRET } }"]) {
    assert.equal(
      JSON.parse((await importSettings(same, "--json", { SECRET })).stdout).changed,
      false,
    );
  }

  await output("rooms set lab --no-calendar");
  assert.match(
    (await importSettings(text)).stderr,
    /yaml:\d+: The setting "rooms\.lab\.calendar" .*secret/,
  );
});

test("commands change one field of a device, a host or the working hours, and keep the rest", async () => {
  await output("devices set heater max_run_time=2h min_off_time=1min");
  const { settings } = JSON.parse(await output("devices set heater min_off_time= --json"));
  assert.deepEqual([settings.max_run_time, settings.min_off_time], ["2h", undefined]);

  const mac = "3c:2a:f4:01:02:03";
  const host = () => administrator.send<HostDocument>(hall.api ?? "", "GET", `/v1/network/${mac}`);
  await output(`network rename ${mac} Printer`);
  await output("network watch Printer");
  await output("network rename Printer Copier");
  assert.equal((await host()).watched, true);
  await output("network unwatch Copier");
  const { name, watched } = await host();
  assert.deepEqual([name, watched], ["Copier", undefined]);

  await output("thermostats set lab hours mon closed");
  assert.match(
    await output("thermostats set lab hours tue closed"),
    /closed on Monday, Tuesday, Saturday and Sunday/,
  );
});

test("settings test finds a destination by its type, unless several have that type", async () => {
  const hook = { to: "webhook", url: "http://127.0.0.1:9/" };
  await output(`settings set notifications ${JSON.stringify([hook])}`);
  assertFailed(await cli("settings test webhook"), 1, /The test notification failed/);

  await output(`settings set notifications ${JSON.stringify([hook, hook])}`);
  assertFailed(await cli("settings test webhook"), 1, /webhook-\w{4}, webhook-\w{4}/);
  await output("settings set notifications null");
});

test("an invalid import names the line of each mistake, and changes nothing", async () => {
  const before = await output("settings export");
  const { code, stderr } = await importSettings(`presence: { away_after: 7min }
devises:
occupancy:
  half_lfe:
rooms:
  lab: { flor: }
rules:
  - { kind: smell, above: 1, say: Hm }
devices:
  good: { platform: push, node: lab-pi }
  a: { platform: push, node: lap-pi }
  b:
    platform: gpio
    node: lab-pi
    pin: 17
    kind: motion
    invertd:
  c:
`);
  assert.equal(code, 78);
  for (const expected of [
    /:2: The setting "devises" is unknown\. Did you mean devices\?/,
    /:4: The setting "occupancy\.half_lfe" is unknown\. Did you mean half_life\?/,
    /:6: The setting "rooms\.lab\.flor" is unknown\. Did you mean floor\?/,
    /:8: The setting "rules\.0\.kind" can't be "smell"\. It must/,
    /:11: The setting "devices\.a\.node" .*Did you mean "lab-pi"\?/,
    /:17: The setting "devices\.b\.invertd" is unknown\. Did you mean inverted\?/,
    /:18: The setting "devices\.c\.platform" is missing/,
  ]) {
    assert.match(stderr, expected);
  }

  const door = "{ platform: gpio, node: lab-pi, pin: 17, kind: motion }";
  const twice = `devices:\n  a: ${door}\n  b: ${door}`;
  assertFailed(await importSettings(twice), 78, /:3: The setting "devices\.b\.pin" .*GPIO17/);
  assertFailed(
    await importSettings("mqtt:\n  url: broker"),
    78,
    /:2: The setting "mqtt\.url" .*mqtt:\/\//,
  );

  assert.equal(await output("settings export"), before);
});

test("an import only removes items with --prune, and only from the sections that the file has", async () => {
  const rule = (limit: string) => `rules:\n  cold: { kind: temperature, ${limit}, say: Brr }\n`;
  const text = `${rule("above: null, below: 18")}devices:\n  shed: { platform: push, node: lab-pi }\n`;
  const ids = async () => Object.keys(parse(await output("settings export")).devices);

  await importSettings(rule("above: 30"));
  assert.deepEqual((await importSettings(text)).stdout.trimEnd().split("\n"), [
    "set rules.cold",
    "  above: 30 -> (not set)",
    "  below: (not set) -> 18",
    "set devices.shed",
    '  name: (not set) -> "shed"',
    '  platform: (not set) -> "push"',
    '  node: (not set) -> "lab-pi"',
  ]);
  assert.doesNotMatch(await output("settings show rules.cold"), /above/);

  assert.match(
    (await importSettings(text, "--prune --dry-run")).stdout,
    /^would remove devices\.desk-\w+$/m,
  );
  assert.deepEqual(await ids(), [await idOf("desk"), await idOf("heater"), "shed"]);

  await importSettings(text, "--prune");
  assert.deepEqual(await ids(), ["shed"]);
  assert.match(await output("settings export"), /Küche/);
});
