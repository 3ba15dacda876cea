import assert from "node:assert/strict";
import test from "node:test";
import type { DiscoveredDeviceDocument } from "#office/devices/schemas";
import { toStoredSettings } from "#office/devices/stored-settings";
import { deviceTable } from "#office/devices/tables";
import type { NodeDocument } from "#office/nodes/schemas";
import { FakePlug } from "../../support/fakes/plugs.ts";
import { Lan } from "../../support/lan.ts";
import { LanPlug, lanPlugMissing } from "../../support/lan-plug.ts";
import { until } from "../../support/until.ts";
import { ALWAYS_OPEN, hasTimer } from "../life-cycle/release-office.ts";

const skip = lanPlugMissing();

test("plugs that avahi announces are found, and followed to a new address", { skip }, async (t) => {
  // Without the MAC-to-IP map, only mDNS knows the addresses.
  const lan = new Lan([undefined, undefined], { neighbours: { read: false } });
  t.after(() => lan.remove());
  const [pi = assert.fail()] = lan.hosts;
  for (const host of lan.hosts) host.start();

  const heater = new FakePlug("shelly-plus", { mac: "A8032ABE54DC" });
  const old = new FakePlug("shelly1", { mac: "C82B96112C8F" });
  const locked = new FakePlug("shelly-plus", { mac: "A8032A000001", password: "secret" });
  old.press();
  const [onLan] = await Promise.all(
    [heater, old, locked].map(async (plug, index) => {
      const started = await LanPlug.start(lan, plug, `10.77.0.${60 + index}`);
      t.after(() => started.stop());
      return started;
    }),
  );

  await until("both Pis know each other", () =>
    lan.hosts.every((host) => host.get<NodeDocument[]>("/v1/nodes")?.length === 2),
  );

  let found: readonly DiscoveredDeviceDocument[] = [];
  const scanFinds = (count: number) => () => {
    pi.send("POST", "/v1/discovered-devices/scan");
    found = pi.get<DiscoveredDeviceDocument[]>("/v1/discovered-devices") ?? [];
    return found.length === count;
  };
  await until("three plugs are new", scanFinds(3));
  assert.deepEqual(
    found.map(({ id, where, needs_password, values }) => [
      `${id} ${where} ${needs_password}`,
      values.map(({ value }) => value),
    ]),
    [
      ["shelly-a8032a000001 10.77.0.62 true", []],
      ["shelly-a8032abe54dc 10.77.0.60 false", [false, 0]],
      ["shelly-c82b96112c8f 10.77.0.61 false", [true, 1_200]],
    ],
  );
  assert.ok(
    locked.requests.every((path) => path === "/shelly"),
    "no login is tried",
  );

  const { id, settings } = found[1] ?? assert.fail();
  onLan?.moveTo("10.77.0.70");
  await pi.change([deviceTable.change(id, toStoredSettings(settings ?? assert.fail()))]);
  await until("it is not new any more", scanFinds(2));
  await until("its Pi reads it at the new address", () =>
    (pi.get<{ state: string | null }[]>("/v1/actuators") ?? []).some(
      ({ state }) => state === "off",
    ),
  );
  assert.deepEqual([heater.changes, old.changes], [[], ["on"]], "nothing was switched");
});

test("new and older Shellys are found, added, switched and released", { skip }, async (t) => {
  const lan = new Lan([undefined]);
  t.after(() => lan.remove());
  const [pi = assert.fail()] = lan.hosts;
  pi.start();
  await pi.setOffice({ week: ALWAYS_OPEN });

  const plugs = [
    new FakePlug("shelly-plus", { mac: "A8032A000001", usesHttps: true }),
    new FakePlug("shelly-plus", { mac: "A8032A000002", usesHttps: true, password: "secret" }),
    new FakePlug("shelly-plus", { mac: "A8032A000003" }),
    new FakePlug("shelly1", { mac: "A8032A000004" }),
  ];
  for (const [index, plug] of plugs.entries()) {
    const started = await LanPlug.start(lan, plug, `10.77.0.${60 + index}`);
    t.after(() => started.stop());
  }

  const listFound = () => pi.get<DiscoveredDeviceDocument[]>("/v1/discovered-devices") ?? [];
  await until("all plugs are found", () => {
    pi.send("POST", "/v1/discovered-devices/scan");
    return listFound().length === plugs.length;
  });

  const run = (...words: readonly string[]) => {
    const { status, stderr } = pi.cli("devices", ...words);
    assert.equal(status, 0, stderr);
  };
  const [first = "", _locked, ...others] = listFound().map(({ id }) => id);
  for (const id of [first, ...others]) run("adopt", id, "kind=light", "--name", id);

  // This one is added by the address that a browser shows.
  run("add", "shelly", "address=https://10.77.0.61/#/", "kind=light", "--name", "Typed");
  const listIds = () => Object.keys(pi.get<object>("/v1/device-settings") ?? {});
  const typed = listIds().find((id) => id.startsWith("typed")) ?? assert.fail();
  // It is stored in a form that version 0.9.0 accepts too.
  assert.match(JSON.stringify(pi.get("/v1/device-settings")), /"10\.77\.0\.61:443"/);
  pi.send("PATCH", `/v1/devices/${typed}`, { password: "secret" });
  await until("none is new any more", () => listFound().length === 0);

  pi.send("PUT", "/v1/rules/lamps", { hours: "working", switch: "light" });
  await until("all are on, with timers", () => plugs.every((plug) => plug.isOn && hasTimer(plug)));

  for (const id of [first, typed, ...others]) pi.send("DELETE", `/v1/devices/${id}`);
  await until("all are released", () => plugs.every((plug) => !plug.isOn && !hasTimer(plug)));
  for (const plug of plugs) assert.deepEqual(plug.changes, ["on", "off"]);
});
