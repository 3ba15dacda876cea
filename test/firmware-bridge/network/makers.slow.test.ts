import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import test from "node:test";
import { createMakerLookup } from "#firmware-bridge/network/makers";

const skip = spawnSync("systemd-hwdb", ["--version"]).error !== undefined && "needs udev";

test("udev's real database names the manufacturer of a host", { skip }, async () => {
  const lookUp = createMakerLookup();

  assert.match((await lookUp("b8:27:eb:01:02:03")) ?? "", /Raspberry Pi/);

  // The IEEE has divided these prefixes among many manufacturers.
  assert.match((await lookUp("00:55:da:01:02:03")) ?? "", /Shinko/);
  assert.match((await lookUp("70:b3:d5:00:10:01")) ?? "", /SOREDI/);
  assert.doesNotMatch((await lookUp("00:50:c2:00:30:01")) ?? "", /IEEE/);
});
