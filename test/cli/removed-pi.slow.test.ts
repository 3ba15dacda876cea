import assert from "node:assert/strict";
import test from "node:test";
import { shortId } from "#base/id";
import { RealOffice } from "../support/real-office.ts";
import { runInProcess } from "./in-process.ts";

test("commands don't show the ID of a removed Pi", async (context) => {
  const office = RealOffice.empty(context);
  const [pi, old] = await office.add({ name: "lab-pi" }, { name: "hall-pi" });
  await Promise.all([pi.up(), old.up()]);
  const { id } = await old.send<{ id: string }>("GET", "/v1/nodes/self/status");
  await old.send("PUT", "/v1/devices/desk", { platform: "push", name: "Desk", room: "hall" });
  await old.send("PUT", "/v1/targets/hall/temperature", { value: 22 });
  await old.createToken({ name: "Wall", role: "view" });
  await office.agreed();
  await old.end("SIGKILL");

  const cli = async (line: string) => {
    const words = [...line.split(" "), "--data", pi.plan.data];
    const env = { HOME: office.folder, WATERCOOLER_NODE: pi.api ?? "" };
    const { code, stdout, stderr } = await runInProcess(words, env, office.folder);
    assert.equal(code, 0, `${line}: ${stderr}`);
    return stdout;
  };
  const [removal = "", ...effects] = (await cli("pis remove hall-pi")).trimEnd().split("\n");
  assert.match(removal, /^Permanently removed hall-pi\./);
  assert.deepEqual(effects, [
    "- The device “Desk” will stop working.",
    "- The device “box” will stop working.",
  ]);

  assert.match(await cli("devices"), /hall-pi \(removed\)/);
  for (const line of ["devices", "devices show desk", "targets", "tokens", "audit-log", "pis"]) {
    assert.doesNotMatch(await cli(line), new RegExp(shortId(id), "i"), line);
  }
});
