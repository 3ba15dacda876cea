import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { settingsFeature } from "#office/settings/feature";
import type { RuleDocument, SettingsDocument } from "#office/settings/schemas";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import { PROTECTIVE } from "../../support/default-rules.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

const DEFAULTS = { rules: { ...PROTECTIVE, stuffy: READY_RULES.stuffy } };
const MQTT = { url: "mqtt://broker", username: "pi", password: "hush-hush" };
const RULE = { kind: "co2", above: 1_200, say: "Please open a window." };
const VISITOR = { ip: "192.0.2.77" };

async function labPi(context: TestContext) {
  const pi = await new MemoryOffice(context).add("lab-pi", "lab");
  const patch = async (body: unknown) =>
    (await pi.call<SettingsDocument>("PATCH /v1/settings", body)).values;
  return { pi, patch };
}

test("a patch changes only the settings that it names, and null restores a default", async (context) => {
  const { patch } = await labPi(context);
  await patch({ presence: { away_after: "5min" }, occupancy: { reset: "05:00" } });

  assert.deepEqual(await patch({ occupancy: { half_life: "1min" }, presence: null }), {
    ...DEFAULTS,
    occupancy: { half_life: "1min", reset: "05:00" },
  });
  assert.deepEqual((await patch({ occupancy: { reset: null } })).occupancy, { half_life: "1min" });
});

test("a patch with one mistake changes nothing", async (context) => {
  const { patch } = await labPi(context);
  const mistakes = [
    '{"presence":{"away_after":"soon"}}',
    '{"presence":{"away":"5min"}}',
    '{"presence":"5min"}',
    '{"presence":{"__proto__":{"away_after":"5min"}}}',
    '{"presence":{"constructor":"5min"}}',
    '{"presence.away_after.more":"5min"}',
    '{"presence/away_after":"5min"}',
    '{"":1}',
    '{"rules":{"__proto__":{"kind":"co2","above":900,"say":"Air"}}}',
    '{"rules":[1]}',
    '{"mqtt":{"url":"mqtt://broker","password":"(set)"}}',
  ];
  for (const mistake of mistakes) {
    const body = { ...JSON.parse(mistake), occupancy: { reset: "05:00" } };
    await assert.rejects(patch(body), { status: 422 }, mistake);
  }
  await assert.rejects(patch([]), { status: 400 });

  assert.deepEqual(await patch(JSON.parse('{"__proto__":{"presence":1}}')), DEFAULTS);
});

test("a dotted key means the same as nested keys, and gets the same checks", async (context) => {
  const { patch } = await labPi(context);
  await patch({ mqtt: MQTT });

  const { presence } = await patch({ "presence.away_after": "5min" });
  assert.deepEqual(presence, { away_after: "5min" });
  await assert.rejects(patch({ "mqtt.url": "mqtt://elsewhere" }), { status: 422 });
  assert.equal((await patch({ "presence.away_after": null })).presence, undefined);
});

test('sending back the "(set)" placeholder keeps a secret, unless the host changes', async (context) => {
  const { pi, patch } = await labPi(context);
  const hook = { to: "webhook", url: "https://hooks.example/hush", secret: "hush-hush" };
  const shown = await patch({ mqtt: MQTT, notifications: { hook } });
  assert.doesNotMatch(JSON.stringify([shown, await pi.call("GET /v1/audit-log")]), /hush/);
  const applied = pi.use(settingsFeature).now;

  assert.deepEqual(await patch(shown), shown);
  assert.equal(pi.use(settingsFeature).now, applied, "nothing was written");

  const moved = { mqtt: { url: "mqtt://elsewhere", password: "(set)" } };
  await assert.rejects(patch(moved), { status: 422 });
  const otherHook = { notifications: { hook: { url: "(set https://elsewhere.example)" } } };
  await assert.rejects(patch(otherHook), { status: 422 });
  assert.equal(pi.use(settingsFeature).now.mqtt.password, MQTT.password);
});

test("only administrators read the settings of integrations", async (context) => {
  const { pi, patch } = await labPi(context);
  await patch({ mqtt: MQTT });

  for (const sender of [VISITOR, await pi.createToken({ name: "Rui", role: "use" })]) {
    const seen = await pi.call<SettingsDocument>("GET /v1/settings", undefined, sender);
    assert.deepEqual([seen.values, seen.complete], [DEFAULTS, false]);
  }
});

test("rules can be added, replaced and deleted, and the default rules can be deleted too", async (context) => {
  const { pi } = await labPi(context);
  const { id } = await pi.call<RuleDocument>("POST /v1/rules", RULE);
  assert.deepEqual(await pi.call(`GET /v1/rules/${id}`), { id, rule: RULE });

  const rule = { kind: "co2", below: 300, say: "Check the sensor." };
  await pi.call(`PUT /v1/rules/${id}`, rule);
  for (const name of Object.keys(DEFAULTS.rules)) await pi.call(`DELETE /v1/rules/${name}`);
  assert.deepEqual(await pi.call("GET /v1/rules"), [{ id, rule }]);

  await pi.call(`DELETE /v1/rules/${id}`);
  assert.deepEqual(pi.use(settingsFeature).now.rules, []);
  await assert.rejects(pi.call(`GET /v1/rules/${id}`), { status: 404 });
  await assert.rejects(pi.call("DELETE /v1/rules/stuffy"), { status: 404 });
});

test("an invalid rule or id, and an outdated If-Match, change nothing", async (context) => {
  const { pi, patch } = await labPi(context);
  const outdated = { from: "socket", headers: { "if-match": '"0"' } } as const;

  await assert.rejects(pi.call("POST /v1/rules", { ...RULE, kind: "smell" }), { status: 422 });
  await assert.rejects(pi.call("POST /v1/rules", {}), { status: 422 });
  await assert.rejects(pi.call("PUT /v1/rules/constructor", RULE), { status: 422 });
  for (const id of ["a.b", "__proto__", "Air", "a".repeat(41)]) {
    await assert.rejects(pi.call(`PUT /v1/rules/${id}`, RULE), { status: 400 }, id);
  }
  await assert.rejects(pi.call("PUT /v1/rules/stuffy", RULE, outdated), { status: 412 });
  await assert.rejects(pi.call("PATCH /v1/settings", { rules: null }, outdated), { status: 412 });

  assert.deepEqual(await patch({}), DEFAULTS);
});
