import { writeSync } from "node:fs";
import { silentLog } from "#base/log";
import { openStore } from "#mesh/store/open";
import { batchAt, heldLast } from "./store-history.ts";

// Writes the commits of the test history to the store in argument 1 without end, from its last one
// on. Commits whose number is divisible by argument 2 are durable, the others batched. Prints a
// line for each acknowledged commit.
const opened = openStore(process.argv[2] ?? "", silentLog);
if (!opened.ok) throw new Error(opened.error.message);
const every = Number(process.argv[3]);
for (let at = heldLast(opened.value.load()) + 1; ; at++) {
  const durability = at % every === 0 ? "durable" : "batched";
  const done = opened.value.commit(batchAt(at), durability);
  if (!done.ok) throw new Error(`commit ${at}: ${done.error}`);
  // Not buffered: a buffered line is lost when the process is killed.
  writeSync(1, `${at} ${durability}\n`);
}
