import assert from "node:assert/strict";
import test from "node:test";
import { sha256 } from "@noble/hashes/sha2.js";
import { base64urlnopad } from "@scure/base";
import { newKey } from "#api/client/keys";
import { fromBase64url } from "#base/bytes/bytes";
import { bytesToSign, type Change, valueHash } from "#base/change";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { Cli } from "#cli/cli";
import { chooseChannel } from "#cli/commands/devices/readings";
import type { SetDocument } from "#office/access/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { labWithThermometer, ZIGBEE } from "../office/control/thermometer-office.ts";

const KEY = newKey();

/** The simulator's signatures are not real, and a client checks them. */
function reallySigned(row: SetDocument): SetDocument {
  const bytes = (text = "") => fromBase64url(text) ?? assert.fail();
  const hash = valueHash({ salt: bytes(row.salt), json: row.json }, sha256);
  const signature = KEY.sign(bytesToSign(KEY.id, { ...row, order: bytes(row.order) }, hash));
  return { ...row, signer: KEY.id, signature: base64urlnopad.encode(signature) };
}

test("device channel gives the room another value, and drops the former one's offset", async (context) => {
  const sensor = { ...ZIGBEE, offsets: { temperature: -1 } };
  const { office, lab, zigbee } = await labWithThermometer(context, sensor);
  const printed: string[] = [];
  const send = async (method: string, path: string) =>
    (await lab.call<SetDocument[]>(`${method} ${path}`)).map(reallySigned);
  const cli = {
    stderr: () => {},
    api: {
      session: async () => ({ office: KEY.id, key: KEY, send }),
      get: (path: string) => lab.call(`GET ${path}`),
      change: (changes: readonly Change[]) => lab.change(changes),
    },
    report: (_: unknown, text: string) => printed.push(text),
  } as unknown as Cli;
  const roomAfterMessage = async () => {
    await office.run(10 * SECOND_MS);
    zigbee.report({ temperature: 23, external_temperature: 19 });
    await office.run(MINUTE_MS);
    return (await lab.call<RoomDocument>("GET /v1/rooms/lab")).readings.temperature?.value;
  };

  assert.equal(await roomAfterMessage(), 22);
  await chooseChannel(cli, "Air", "temperature", "temperature");
  assert.equal(await roomAfterMessage(), 22, "the same channel keeps its offset");

  await chooseChannel(cli, "Air", "temperature", "external_temperature");
  assert.equal(printed.at(-1), '"Air" now takes its temperature from external_temperature.\n');
  assert.equal(await roomAfterMessage(), 19);

  await assert.rejects(chooseChannel(cli, "air", "temperature", "temperatur"), /did you mean/);
  await assert.rejects(chooseChannel(cli, "air", "co2", "room"), /no values for co2/);
  assert.equal(await roomAfterMessage(), 19);
});
