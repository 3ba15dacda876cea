import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { stringify } from "yaml";
import type { DeviceDocument } from "#office/devices/schemas";
import { start } from "../support/cli-harness.ts";
import { RealOffice } from "../support/real-office.ts";

const DEVICE_COUNT = 1_000;

test("1,000 devices are imported, exported and removed", async (context) => {
  const office = RealOffice.empty(context);
  const pis = await office.add({ name: "pi-0", sensors: [] }, { name: "pi-1", sensors: [] });
  await Promise.all(pis.map((pi) => pi.up()));
  await office.agreed();
  const administrator = await office.adminToken();

  const file = join(office.folder, "office.yaml");
  const cli = async (...words: string[]) => {
    const startMs = performance.now();
    const env = { WATERCOOLER_NODE: pis[0].api ?? "", ...administrator.env };
    const ended = await start(context, words, env).ended;
    context.diagnostic(`${words.join(" ")}: ${Math.round(performance.now() - startMs)} ms`);
    assert.equal(ended.code, 0, ended.stderr);
    return ended;
  };

  const devices = Array.from({ length: DEVICE_COUNT }, (_, index) => [
    `climate-${index}`,
    {
      platform: "push",
      name: `Thermometer at desk ${index}`,
      node: `pi-${index % 2}`,
      room: `room-${index % 100}`,
      offsets: { temperature: -0.5 },
      temperature: { filters: [{ median: 5 }, { delta: 0.1 }] },
    },
  ]);
  const countOnOther = async () => {
    await office.agreed();
    return (await pis[1].get<DeviceDocument[]>("/v1/devices"))?.length;
  };

  writeFileSync(file, stringify({ devices: Object.fromEntries(devices) }));
  await cli("settings", "import", file);
  assert.equal(await countOnOther(), DEVICE_COUNT);
  assert.equal((await cli("devices")).stdout.trimEnd().split("\n").length, DEVICE_COUNT + 1);

  // Windows PowerShell saves a command's output as UTF-16.
  writeFileSync(file, `\ufeff${(await cli("settings", "export")).stdout}`, "utf16le");
  assert.equal(
    (await cli("settings", "import", file, "--prune")).stdout,
    "There is nothing to change.\n",
  );

  writeFileSync(file, "devices: {}");
  await cli("settings", "import", file, "--prune");
  assert.equal(await countOnOther(), 0);
});
