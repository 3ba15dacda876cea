// The long tests plant mistakes by replacing source text. This test notices at once when an edit
// changes that text, instead of leaving it to the next long run.

import test from "node:test";
import { MISTAKES } from "../../office/model/mistakes.ts";
import { NODE_MISTAKES } from "./node-mistakes.ts";
import { OVERLAY_MISTAKES } from "./overlay-mistakes.ts";
import { sourceWith } from "./plant.ts";

test("every planted mistake still matches the source code exactly once", () => {
  for (const mistake of Object.values(MISTAKES)) sourceWith(mistake);

  for (const mistake of [...OVERLAY_MISTAKES, ...NODE_MISTAKES]) {
    sourceWith({ ...mistake, file: `src/mesh/${mistake.file}` });
  }
});
