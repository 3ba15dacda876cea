import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { parse } from "yaml";
import { officeJsonSchema } from "#config/json-schema";
import { SCHEMA_BY_KEY } from "#config/office-schema";
import type { Rule } from "#config/shared/rule";
import { checkSetting, resolve } from "#office/settings/resolve";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import { PROTECTIVE, withoutProtective } from "../../support/default-rules.ts";
import { SettingsPi } from "./settings-pi.ts";

function applied(yaml: string) {
  const pi = new SettingsPi();
  pi.set(parse(yaml));
  return pi.settings.now;
}

/** Invalid settings and their expected errors. "hush" marks a secret, which no error may repeat. */
const mistakes: readonly (readonly [yaml: string, says: RegExp])[] = [
  [
    "neighbours: { keep: 24 }",
    /^The setting "neighbours\.keep" can't be 24\. .*a duration from 1min to 10y/,
  ],
  [
    "rules: { a: { kind: temperature, say: x } }",
    /^The setting "rules\.a" .*above_target or below_target\)\.$/,
  ],
  [
    "rules: { a: { kind: co2, above: 1, say: x, hours: 9-5 } }",
    /^The setting "rules\.a\.hours" can't be "9-5"\. .*"22:00/,
  ],
  [
    "rules: [{ kind: co2, above: 1, say: x, hysteresis: -1 }]",
    /hysteresis" can't be -1\. .*0 or more/,
  ],
  ["rules: [{ kind: co2, above_target: -1, say: x }]", /above_target" can't be -1\. .*0 or more/],
  ["rules: [{ days: [monday], switch: light }]", /days\.0" can't be "monday"\. .*one of mon, tue/],
  [
    "rules: [{ kind: temperature, below: 7, switch: heating }]",
    /switch" can't be "heating"\. .*thermostat/,
  ],
  [
    "rules: [{ kind: temperature, above: 24, switch: cooling }]",
    /switch" can't be "cooling"\. .*thermostat/,
  ],
  ["rules: [{ days: [], switch: light }]", /at least one day/],
  [
    "rules: [{ window: open, switch: light }]",
    /combine "door" or "window" with "kind" or "switch"/,
  ],
  ["rules: [{ kind: co2 }]", /^The rule must have "say", "switch" or both/],
  ["rules: [{ kind: co2, above: '24,5', say: x }]", /It must be a number\. Write 24\.5\.$/],
  ["rules: [{ kind: co2, above: 21°C, say: x }]", /It must be a number\. Write 21\.$/],
  [
    "rules: { a: { kind: co2, abov: 1, say: x } }",
    /^The setting "rules\.a\.abov" .*Did you mean above\?/,
  ],
  ["rules: { 'a b': { say: x } }", /A name can have up to 40/],
  [`rules: [{ kind: co2, above: 1, say: ${"x".repeat(4_100)} }]`, /larger than 4096 bytes/],
  [
    "occupancy: { reset: 4am }",
    /^The setting "occupancy\.reset" can't be "4am"\. .*such as "04:00", or ""/,
  ],
  ["occupancy: { half_lif: 5 }", /Did you mean occupancy\.half_life\?$/],
  ["api: { read: lan }", /^The setting "api\.read" belongs in the watercooler\.yaml/],
  ["mqtt: { url: broker }", /^The setting "mqtt\.url" must be .*mqtt:\/\//],
  ["mqtt: { url: 'mqtt://[' }", /^The setting "mqtt\.url" must be/],
  ["mqtt: { url: 'mqtt://%zz@a' }", /^The setting "mqtt\.url" must be/],
  [
    "mqtt: { topic: a/+ }",
    /^The setting "mqtt\.topic" can't be "a\/\+"\. .*a topic that has no \+/,
  ],
  ["mqtt: { discovery: /ha }", /^The setting "mqtt\.discovery" .*a topic that has no/],
  [
    "mqtt: { targets: never }",
    /^The setting "mqtt\.targets" can't be "never"\. .*one of visitor, write, read/,
  ],
  ["mqtt: { ca: /etc/shadow }", /^The setting "mqtt\.ca" .*a certificate in PEM format/],
  [
    "mqtt: { password_file: /etc/shadow }",
    /^The setting "mqtt\.password_file" .* can't refer to a file/,
  ],
  [
    "mqtt: { url: mqtt://a, password: hush }",
    /^The setting "mqtt" isn't valid\. A password needs a username\.$/,
  ],
  [
    "mqtt: hush",
    /^The setting "mqtt" must be a mapping .*"mqtt" has these settings: url, [a-z, ]+\.$/,
  ],
  ["influx: { url: 'hush:8086' }", /^The setting "influx\.url" must be .*a URL/],
  [
    "influx: { url: http://a }",
    /^The setting "influx" isn't valid\. Set either a bucket or a database, but not both\.$/,
  ],
  ["influx: { token: hush€ }", /^The setting "influx\.token" must be .*without accented letters/],
  ["notifications: [hush]", /must be a mapping of keys to values\.$/],
  [
    "notifications: [{ to: webhok, url: http://a }]",
    /to" can't be "webhok"\. .*Did you mean webhook\?$/,
  ],
  ["notifications: [{ to: ntfy, url: ntfy.sh/hush }]", /url" must be .*https:\/\//],
  [
    "notifications: [{ to: ntfy, url: http://a, kinds: [heat] }]",
    /kinds\.0" can't be "heat"\. .*one of temp/,
  ],
  ["notifications: [{ to: ntfy, url: http://a, token_env: HOME }]", /token_env" is unknown/],
  ["notifications: [{ to: slack }]", /chat\.slack isn't configured\. Set it up first\.$/],
  ["notifications: [{ to: mqtt }]", /No MQTT broker is configured\. .*mqtt\.url\.$/],
  [
    "notifications: [{ to: mqtt, url: mqtt://a, password: hush }]",
    /A password needs a username\.$/,
  ],
  ["notifications: [{ to: mqtt, url: mqtt://a, password: { hush: 1 } }]", /password" must be/],
  [
    "notifications: [{ to: mqtt, username: me }]",
    /A username can only be used together with a URL\.$/,
  ],
  ["chat: { slack: { app_token: xapp-1 } }", /^The setting "chat\.slack\.bot_token" is missing\.$/],
  ["chat: { slack: { app_token: hush } }", /app_token" must be .*begins with xapp-\.$/],
  ["chat: { mattermost: { url: http://a, token: [hush] } }", /token" must be/],
  [
    "chat: { mattermost: { url: http://a, token: t } }\nnotifications: [{ to: mattermost }]",
    /Add a channel here, or set chat\.mattermost\.channel\.$/,
  ],
  ["rules: { constructor: { say: x } }", /reserved key/],
];

for (const [yaml, expectedError] of mistakes) {
  test(`${JSON.stringify(yaml.slice(0, 60))} is refused without revealing a secret`, () => {
    const pi = new SettingsPi();
    const refusal = pi.refusal({ presence: { away_after: "5min" }, ...parse(yaml) });
    assert.match(refusal, expectedError);
    assert.doesNotMatch(refusal, /hush/);
    assert.deepEqual(pi.written, []);
  });
}

test("no setting can name a file or an environment variable", () => {
  assert.doesNotMatch(JSON.stringify(officeJsonSchema()), /"\w*(?:file|env|path|dir|command)":/);
});

test("resolving arbitrary keys and values never fails, and applies or refuses each key", async () => {
  const keys = fc.constantFrom(
    ...SCHEMA_BY_KEY.keys(),
    "rules.a",
    "notifications.a.to",
    "notifications.a.url",
    "__proto__",
  );
  const likely = fc.constantFrom<unknown>(
    ...[
      "http://a",
      "mqtt://a",
      "",
      "x",
      "xapp-1",
      "xoxb-1",
      "5min",
      true,
      [],
      "slack",
      "mqtt",
      "ntfy",
    ],
    ...["slack", "mqtt", "mattermost"].map((to) => ({ to })),
    JSON.parse('{"__proto__":{"to":"slack"}}'),
  );
  const rows = fc.array(fc.tuple(keys, fc.oneof(likely, likely, fc.jsonValue())), {
    size: "large",
  });

  await fc.assert(
    fc.property(rows, (pairs) => {
      const checked = new Map(pairs.map(([key, value]) => [key, checkSetting(key, value)]));
      const { applied, refused } = resolve(checked);
      assert.equal(applied.size + refused.size, checked.size);
    }),
  );
});

test("settings are converted to the units and names that the code uses", () => {
  const config = applied(`
presence: { away_after: 20min }
rules:
  - { kind: temperature, above: 24, say: Open a window }
  - kind: co2
    room: lab
    above: 1000
    for: 5min
    hysteresis: 100
    hours: 22:30-07:00
    say: Open two
  - { kind: temperature, above_target: 1.5, below_target: 2, say: Not as you want it }
occupancy: { half_life: 10min, reset: "" }
`);

  assert.equal(config.presence.awayAfterMs, 1_200_000);
  const window = { kind: "temperature", above: 24, say: "Open a window" };
  const bounds = { aboveTarget: 1.5, belowTarget: 2 };
  const relativeRule = { kind: "temperature", ...bounds, say: "Not as you want it" };
  assert.deepEqual(config.occupancy, { halfLifeMs: 600_000, resetMinute: undefined });
  const night = { fromMinute: 1_350, toMinute: 420 };
  const lab = { kind: "co2", room: "lab", above: 1_000, hysteresis: 100, say: "Open two" };
  assert.deepEqual(
    withoutProtective(config.rules).map(({ id: _, ...rule }) => rule),
    [
      { ...window, forMs: 0, hysteresis: 0 },
      { ...lab, forMs: 300_000, hours: night },
      { ...relativeRule, forMs: 0, hysteresis: 0 },
    ],
  );
});

test("the office's quiet hours apply to rules without hours of their own", () => {
  const rule = "kind: co2, above: 900, say: Air!";
  const { rules } = applied(`office: { quiet_hours: 22:00-07:00 }
rules: [{ ${rule} }, { ${rule}, hours: 01:00-02:00 }]`);
  assert.deepEqual(
    withoutProtective(rules).map(({ quiet }: Rule) => quiet?.fromMinute),
    [22 * 60, undefined],
  );
});

test("integrations get their default values and their own secrets", () => {
  const text = `
mqtt: { url: "mqtt://broker.local" }
influx: { url: "http://influx.local:8086/", bucket: office, token: T, interval: 1min }
notifications:
  - { to: mqtt }
  - { to: webhook, url: "https://example.com/hook", secret: s, rooms: [lab] }
  - { to: slack }
chat:
  people: yes
  slack: { app_token: xapp-1, bot_token: xoxb-1, channel: "#lab", api_url: "http://s/api" }
`;
  const { notifications, chat, mqtt, influx } = applied(text);
  assert.deepEqual(mqtt, {
    url: "mqtt://broker.local",
    username: "",
    ca: "",
    topic: "watercooler",
    discovery: "homeassistant",
    actuators: "read",
    targets: "visitor",
    people: "withheld",
  });
  assert.deepEqual(influx, {
    url: "http://influx.local:8086",
    bucket: "office",
    org: "",
    username: "",
    token: "T",
    intervalMs: 60_000,
  });

  const defaults = { events: ["critical", "warning", "info"], rooms: [], kinds: [], delay: 0 };
  const topic = "watercooler/notifications/{room}";
  const hook = { url: "https://example.com/hook", secret: "s" };
  assert.deepEqual(notifications, [
    { to: "mqtt", topic, username: "", ...defaults },
    { to: "slack", ...defaults },
    { to: "webhook", ...hook, ...defaults, rooms: ["lab"] },
  ]);
  assert.deepEqual(chat, {
    people: "named",
    slack: { app_token: "xapp-1", bot_token: "xoxb-1", channel: "#lab", url: "http://s/api/" },
  });
});

test("without settings, the defaults apply", () => {
  const { occupancy, neighbours, presence } = applied("{}");
  assert.deepEqual(occupancy, { halfLifeMs: 600_000, resetMinute: 240 });
  assert.deepEqual([neighbours.keepMs, presence.awayAfterMs], [86_400_000, 900_000]);
});

test("invalid replicated settings have no effect, and are listed as refused until removed", () => {
  const pi = new SettingsPi();
  const url = "http://thief";
  const file = "/var/lib/watercooler/identity.pem";
  const wrong = {
    "rules.odd": { kind: "co2", above: 1, say: "x", toString: 1 },
    "notifications.file.to": "ntfy",
    "notifications.file.url": url,
    "notifications.file.token_file": file,
    "notifications.nowhere.to": "slack",
    "chat.mattermost.url": url,
    influx: { url, database: "x", username: "u", password_file: file },
    "influx.password_env": "PATH",
    "influx.password_file": file,
    "mqtt.ca": file,
    "mqtt.url": "mqtt://[",
    zzz: { influx: { url } },
    "__proto__.polluted": 1,
  };
  const written = { ...wrong, "influx.url": url, "influx.database": "x" };
  for (const [key, value] of Object.entries(written)) {
    pi.change({ key: `setting/${key}`, value: { value } }, 0);
  }

  assert.deepEqual(pi.view().values, {
    rules: { ...PROTECTIVE, stuffy: READY_RULES.stuffy },
    influx: { url, database: "x" },
  });
  assert.doesNotMatch(JSON.stringify(pi.settings.now), /identity|PATH/);

  const refused = () => pi.view().refused.map(({ key }) => key);
  assert.deepEqual(refused().sort(), Object.keys(wrong).sort());

  pi.set(Object.fromEntries(refused().map((key) => [key, null])));
  assert.deepEqual(refused(), []);
});
