import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import test from "node:test";
import { fileURLToPath } from "node:url";

const TORTURE = fileURLToPath(new URL("../../system/chaos/torture-store.ts", import.meta.url));
const KILLS = "8";

test(`after ${KILLS} kills the store has every durable write, and no dot was used twice`, () => {
  // On failure, it exits with an error code and prints the lost writes to standard error.
  const output = execFileSync(
    process.execPath,
    [TORTURE, "--kills", KILLS, "--cuts", "0", "--json"],
    { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] },
  );
  const counts = JSON.parse(output) as Record<string, number>;
  assert.equal(counts["kill -9"], Number(KILLS));
  assert.ok((counts["of them durable"] ?? 0) > 0, output);
});
