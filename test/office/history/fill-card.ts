import assert from "node:assert/strict";
import { statfsSync } from "node:fs";
import { join } from "node:path";
import { fill, mountTmpfs } from "../../support/small-disks.ts";
import { FillingRig } from "./filling-rig.ts";

// Records on a small card that something else fills to its last byte. Prints the outlook as JSON.

const card = join(process.argv[2] ?? "", "card");
mountTmpfs(card, "4m");
const rig = new FillingRig(join(card, "history.db"));
rig.runDays(6);

fill(join(card, "ballast"));
for (let day = 0; day < 6; day++) {
  await rig.runChecking(1);
  fill(join(card, `ballast-${day}`));
}
assert.equal(statfsSync(card).bavail, 0);
const { outlook } = rig.recorder.space.document();
process.stdout.write(JSON.stringify({ outlook, failure: rig.file.state().failure ?? null }));
