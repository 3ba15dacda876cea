import assert from "node:assert/strict";
import test from "node:test";
import { tables } from "#daemon/features";
import type { LogDocument } from "#office/access/schemas";
import { DEEDS } from "#office/access/shared/deeds";
import { changeSentences } from "#office/access/shared/sentence";
import type { ChangeReader } from "#office/access/shared/wording";
import { logTable } from "#office/access/tables";
import { simSigner } from "../../simulator/trust.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

const READER: ChangeReader = {
  language: "en",
  degrees: "C",
  room: (key) => (key === "lab" ? "Laboratory" : "Entrance"),
  pi: () => undefined,
  device: () => undefined,
  setting: () => "“Title”",
  settingValue: (_, value) => String(value),
};
const ANA = { kind: "administrator", who: "Ana", is_verified: true } as const;
const logged = tables.registers.filter(({ log }) => log !== "never");

function sentence(key: string, before: unknown, value: unknown, reader = READER) {
  return changeSentences([{ ...ANA, key, before, value, deleted: value === undefined }], reader)[0];
}

test("every register in the log has a sentence, without ids, keys or gaps", () => {
  assert.deepEqual(Object.keys(DEEDS).sort(), logged.map(({ name }) => name).sort());

  for (const table of logged) {
    const key = table.entryKey(table.example.key);
    const values = [table.example.value, undefined];
    const changes = [...values, null].flatMap((before) => [
      ...values.map((value) => ({ ...ANA, key, before, value, deleted: value === undefined })),
      ...(table.log === "with value" ? [] : [{ ...ANA, key, before, deleted: false }]),
    ]);
    for (const language of ["en", "pt"] as const) {
      for (const text of changeSentences(changes, { ...READER, language })) {
        assert.doesNotMatch(text, /did:|z6Mk|[/?{}[\]]|undefined|null|NaN|\blab\b(?!-)| {2}/, key);
      }
    }
  }
});

test("a sentence has the names, the old value and the new one", () => {
  const target = ["target/lab/temperature", null, { value: 23, before: null, from: 21.5 }] as const;
  assert.equal(sentence(...target), "Ana set Laboratory from 21.5 to 23 °C.");
  assert.equal(
    sentence(...target, { ...READER, language: "pt", degrees: "F" }),
    "Ana regulou Laboratory de 70,7 para 73,4 °F.",
  );
  assert.equal(
    sentence("thermostat/lab/mode", "heat", "off"),
    "Ana switched the thermostat of Laboratory from “Heat” to “Off”.",
  );

  const device = { platform: "push", name: "Desk", room: "lab" };
  assert.equal(
    sentence("device/mqtt-0x00158d", device, { ...device, name: "Door", room: "hall" }),
    "Ana renamed the device “Desk” to “Door” and moved “Door” from Laboratory to Entrance.",
  );
  assert.equal(sentence("device/mqtt-0x00158d", device, undefined), "Ana removed “Desk”.");
});

test("the log knows old values across Pis, and keeps no secret", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab");
  const hall = await office.add("hall-pi", "hall");
  const ana = simSigner("Ana");
  await lab.change([{ key: "owner", value: { name: "Ana", key: ana.id } }]);
  await office.run(5_000);

  const login = { url: "mqtt://broker", username: "ana" };
  const broker = Object.entries(login).map(([name, value]) => ({
    key: `setting/mqtt.${name}`,
    value: { value },
  }));
  const password = (value: string) => [
    { key: "setting/mqtt.password", value: { value, host: login.url } },
  ];
  const away = "setting/presence.away_after";
  const steps = [
    () => lab.change([{ key: away, value: { value: "5min" } }], ana),
    () => hall.change([{ key: away, value: { value: "7min" } }], ana),
    () => lab.change([...broker, ...password("hunter1")], ana),
    () => lab.change(password("hunter2"), ana),
    () => hall.call("PUT /v1/targets/lab/temperature", { value: 21 }, { ip: "10.0.0.7" }),
    () => hall.call("PUT /v1/targets/lab/temperature", { value: 23 }, { ip: "10.0.0.7" }),
  ];
  for (const step of steps) await step().then(() => office.run(2_000));

  const all = await lab.call<LogDocument[]>("GET /v1/log");
  const rows = all.filter(({ key }) => !broker.some((one) => one.key === key)).reverse();
  assert.deepEqual(changeSentences(rows, READER), [
    "The recovery key named Ana the owner.",
    "Ana changed the setting “Title” to “5min”.",
    "Ana changed the setting “Title” from “5min” to “7min”.",
    "Ana changed the setting “Title”.",
    "Ana changed the setting “Title”.",
    "A visitor at 10.0.0.7 set Laboratory to 21 °C.",
    "A visitor at 10.0.0.7 set Laboratory from 21 to 23 °C.",
  ]);
  assert.deepEqual(
    rows.filter(({ is_verified }) => !is_verified).map(({ kind }) => kind),
    ["visitor", "visitor"],
  );

  const stored = logTable.rows(lab.context.replica).map(({ value }) => Buffer.from(value.write));
  const answers = JSON.stringify([all, await lab.call("GET /v1/changes")]);
  assert.ok(![...stored, answers].some((text) => text.includes("hunter")));
});
