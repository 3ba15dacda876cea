// scripts/test.mjs loads this before each test file, so that the property tests get the same random
// values in every run. The long tests set SEED to try new values.
import * as fc from "fast-check";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });
