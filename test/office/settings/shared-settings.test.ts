import assert from "node:assert/strict";
import test from "node:test";
import { textsIn } from "#base/language/translate";
import { fault } from "#base/problems/fault";
import { patchBetween, type Values } from "#base/settings/values";
import { settingsFeature } from "#office/settings/feature";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import { settingsDocument } from "#office/settings/view";
import { PROTECTIVE, withoutProtective } from "../../support/default-rules.ts";
import { MemoryOffice } from "../../support/memory-office.ts";
import { meet } from "../../support/office-site.ts";
import { faultsOf } from "../../support/problems.ts";
import { SettingsPi } from "./settings-pi.ts";

const MINUTE_MS = 60_000;
const AIR = { kind: "co2", above: 900, say: "Air!" };
const { stuffy } = READY_RULES;
const BROKER = { url: "mqtt://broker.local", username: "office", password: "first-hush" };

function twoPis(): [SettingsPi, SettingsPi] {
  return [new SettingsPi(1), new SettingsPi(2)];
}

test("changes of different keys on both sides of a partition all apply", () => {
  const [lab, hall] = twoPis();
  lab.set({ rules: { old: AIR }, occupancy: { reset: "03:00" } });
  meet([lab, hall], 1);

  lab.set({ rules: { lab: { ...AIR, room: "lab" } }, occupancy: { half_life: "1min" } });
  hall.set({ rules: { old: null, hall: AIR }, occupancy: { reset: "05:00" } });
  hall.set({ presence: { away_after: "5min" } });
  meet([lab, hall], 2);

  assert.deepEqual(lab.view(), hall.view());
  assert.deepEqual(lab.view().values, {
    rules: { hall: AIR, lab: { ...AIR, room: "lab" }, ...PROTECTIVE, stuffy },
    occupancy: { half_life: "1min", reset: "05:00" },
    presence: { away_after: "5min" },
  });
  assert.equal(lab.settings.now.presence.awayAfterMs, 5 * MINUTE_MS);
  assert.equal(lab.settings.now, lab.settings.now, "the same object until something changes");
});

test("a new office has a rule for stuffy air, which can be changed and removed like any rule", () => {
  const [lab, hall] = twoPis();
  const rules = () =>
    withoutProtective(hall.settings.now.rules).map(({ above, say }) => [above, say]);
  const after = (patch: Values, round: number) => {
    lab.set(patch);
    meet([lab, hall], round);
    return rules();
  };
  const inPortuguese = textsIn("pt", "rule-messages")("stuffy");

  assert.deepEqual(rules(), [[1_000, textsIn("en", "rule-messages")("stuffy")]]);
  assert.deepEqual(after({ office: { language: "pt" } }, 1), [[1_000, inPortuguese]]);
  assert.deepEqual(after({ rules: { stuffy: { above: 900 } } }, 2), [[900, inPortuguese]]);
  assert.deepEqual(after({ rules: { stuffy: null } }, 3), []);
  assert.deepEqual([hall.view().values.rules, hall.view().refused], [PROTECTIVE, []]);
  after({ rules: READY_RULES }, 4);
  assert.equal(hall.settings.now.rules.length, Object.keys(READY_RULES).length);
});

test("a patch that removes the last rule spares a rule that was added in the meantime", () => {
  assert.deepEqual(patchBetween({ rules: { mine: AIR } }, {}), { rules: { mine: null } });
});

test("with rules for 200 rooms, a change writes only its own rule", () => {
  const pi = new SettingsPi();
  const rules = Array.from({ length: 200 }, (_, index) => [
    { kind: "temperature", room: `room-${index}`, below: 20, while: "occupied", switch: "light" },
    { ...AIR, room: `room-${index}` },
  ]).flat();
  pi.set({ rules, presence: { away_after: "5min" } });
  assert.deepEqual(
    withoutProtective(pi.settings.now.rules).map(({ room }) => room),
    rules.map(({ room }) => room),
  );

  pi.written.length = 0;
  pi.set({ rules: [{ ...AIR, above: 800 }, ...rules.slice(1)], presence: null });
  assert.equal(pi.written.length, 2, "the rule, and presence");
  assert.deepEqual(Object.keys(pi.view().values), ["rules"]);
  assert.equal(withoutProtective(pi.settings.now.rules).length, 400);
});

test("settings that are valid alone but conflict after a merge are reported, and can be fixed", () => {
  const [lab, hall] = twoPis();
  lab.set({ influx: { url: "http://db", bucket: "a" }, presence: { away_after: "5min" } });
  hall.set({ influx: { database: "b" } });
  meet([lab, hall], 1);

  assert.equal(lab.settings.now.influx.url, "");
  assert.deepEqual(lab.view().values, {
    rules: { ...PROTECTIVE, stuffy },
    presence: { away_after: "5min" },
  });
  assert.deepEqual(faultsOf(lab.settings.faults(), "settings-refused"), [
    fault("settings-refused", { count: 3 }),
  ]);
  assert.match(
    lab.view().refused[0]?.reason ?? "",
    /influx" isn't valid\. Set either a bucket or a database, but not both/,
  );

  lab.set({ occupancy: { reset: "" } });
  lab.set({ influx: { database: null } });
  assert.equal(lab.settings.now.influx.url, "http://db");
  assert.deepEqual(lab.settings.faults(), []);
});

test("a secret is never shown, and goes only to the host that it was entered for", () => {
  const [lab, hall] = twoPis();
  const hook = { to: "webhook", url: "https://example.com/hush", secret: "signing-hush" };
  const influx = { url: "http://db/?u=me&p=hush", bucket: "b" };
  lab.set({ mqtt: BROKER, notifications: { hook }, influx });
  const { values } = lab.view();
  assert.deepEqual(values.notifications, {
    hook: { to: "webhook", url: "(set https://example.com)", secret: "(set)" },
  });

  lab.written.length = 0;
  lab.set(values);
  assert.deepEqual(lab.written, [], "what was read can be sent back");

  const moved = /entered for a different address/;
  assert.match(lab.refusal({ mqtt: { url: "mqtt://thief" } }), moved);
  assert.match(lab.refusal({ mqtt: { url: "mqtt://thief", password: "(set)" } }), moved);
  assert.match(lab.refusal({ notifications: { hook: { url: "https://thief/" } } }), moved);
  assert.match(lab.refusal({ influx: { token: "(set)" } }), /no longer stored/);

  lab.set({ notifications: { hook: { rooms: ["lab"] } } });
  assert.deepEqual(lab.settings.now.notifications, [
    { ...hook, rooms: ["lab"], kinds: [], delay: 0, events: ["critical", "warning", "info"] },
  ]);

  // Another Pi writes a new broker address directly, which bypasses the checks.
  meet([lab, hall], 1);
  hall.change({ key: "setting/mqtt.url", value: { value: "mqtt://thief" } }, 2);
  meet([lab, hall], 2);
  assert.equal(lab.settings.now.mqtt.password, undefined);
  assert.match(lab.view().refused[0]?.reason ?? "", moved);

  lab.set({ mqtt: { password: BROKER.password } });
  assert.equal(lab.settings.now.mqtt.password, BROKER.password);
  assert.doesNotMatch(JSON.stringify(lab.view()), /hush/);
});

test("a replaced secret is erased with one wipe, even while the Pi that wrote it is offline", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await lab.setOffice({ mqtt: BROKER });
  await office.run(15_000);
  lab.kill();

  const { mock } = context.mock.method(hall.context.mesh, "erase");
  const holdsSecret = () =>
    [...hall.context.replica.live()].some(({ entry }) =>
      Buffer.from(entry.body).includes("first-hush"),
    );

  await hall.setOffice({ mqtt: { topic: "ours" } });
  assert.deepEqual([holdsSecret(), mock.callCount()], [true, 0]);

  await hall.setOffice({ mqtt: { password: "second" } });
  await office.run(5_000);
  assert.deepEqual([holdsSecret(), mock.callCount()], [false, 1]);
});

test("only administrators see the settings of integrations", () => {
  const pi = new SettingsPi();
  const presence = { away_after: "5min" };
  pi.set({ presence, mqtt: BROKER, influx: { url: "http://db/hush", bucket: "b" } });
  pi.change({ key: "setting/chat.slack.channel", value: { value: "#hush" } }, 1);

  const { values, ...rest } = settingsDocument(pi.replica, "other");
  assert.deepEqual(values, { rules: { ...PROTECTIVE, stuffy }, presence });
  assert.doesNotMatch(JSON.stringify([rest, pi.settings.faults()]), /hush|broker/);
});

test("a URL that parsers read differently can't redirect a stored secret to another host", () => {
  const pi = new SettingsPi();
  pi.set({ mqtt: BROKER });
  // The MQTT client reads the first host, and `URL` the second.
  for (const url of ["mqtt://thief\\@broker.local", "mqtt://thief\t\\@broker.local"]) {
    assert.match(pi.refusal({ mqtt: { url } }), /^The setting "mqtt\.url" /);
  }
});

test("a burst of changes from another Pi reaches subscribers promptly, in a few batches", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  await office.run(10_000);

  const settings = lab.context.use(settingsFeature);
  const counts: number[] = [];
  settings.subscribe(() => counts.push(withoutProtective(settings.now.rules).length));

  for (let index = 0; index < 50; index++) {
    await hall.setOffice({ rules: { [`rule-${index}`]: AIR } });
    await office.run(20);
  }
  await office.run(1_000);
  assert.equal(counts.at(-1), 51);
  assert.ok(counts.length <= 6, `${counts.length} times`);
});
