import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { mountsMissing } from "../mesh/store/store-own-mounts.ts";
import { fakeTimeMissing } from "../support/lan.ts";
import type { ChaosDocument } from "./chaos/report.ts";

const CHAOS = fileURLToPath(new URL("./chaos/chaos.ts", import.meta.url));
const skip = mountsMissing("nft", "fsfreeze", "mkfs.ext4", "ip") || fakeTimeMissing();
/** Enough for every kind of fault, see test/system/chaos.test.ts. */
const ROUNDS = "22";

test("after every kind of fault all nodes agree and have all acknowledged writes", {
  skip,
}, () => {
  const args = [CHAOS, "--seed", "1", "--rounds", ROUNDS, "--duration", "2h", "--json"];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8" });
  const { violation, rounds } = JSON.parse(stdout) as ChaosDocument;
  assert.equal(violation, null);
  assert.equal(status, 0, stderr);
  assert.equal(rounds, Number(ROUNDS));
});
