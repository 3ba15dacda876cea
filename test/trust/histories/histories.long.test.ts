import test from "node:test";
import { playHistories } from "./history.ts";

test("the promises about access hold in many more histories", async () => {
  await playHistories(2_000);
});
