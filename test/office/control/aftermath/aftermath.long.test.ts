// AFTERMATH_SEEDS=7-9 plays only those seeds.
import test from "node:test";
import { playAftermath } from "./aftermath.ts";

const [first = 1, last = first] = (process.env.AFTERMATH_SEEDS ?? "1-500").split("-").map(Number);

for (let seed = first; seed <= last; seed++) {
  test(`the failures of seed ${seed} leave no room hot or cold`, (context) =>
    playAftermath(context, seed));
}
