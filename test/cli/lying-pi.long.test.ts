import test from "node:test";
import { lyingPi, TRIALS, tryLies } from "./lying-pi.ts";

test("no false field of any answer makes a command sign an unseen value", async (context) => {
  const pi = await lyingPi(context);
  for (const trial of TRIALS) {
    await context.test(trial[0], async (one) => {
      one.diagnostic(`${await tryLies(pi, trial, "all fields")} lies`);
    });
  }
});
