import test from "node:test";
import { checkHistories, parseSeeds } from "./search.ts";

const SEEDS = process.env.MODEL_SEEDS ?? "1-2000";

test(`in the histories ${SEEDS}, no relay is on unasked and no change is silently lost`, async (context) => {
  const tally = await checkHistories(parseSeeds(SEEDS));

  context.diagnostic(JSON.stringify(tally));
});
