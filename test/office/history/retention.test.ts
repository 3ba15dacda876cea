import assert from "node:assert/strict";
import test from "node:test";
import { DAY_MS, HOUR_MS } from "#base/time/time";
import { retentionOf } from "#office/history/storage/retention";
import { PLANS, TIERS } from "#office/history/storage/tiers";

test("each tier keeps the fewest spans that cover its own retention time", () => {
  const keptMs = { raw: 48.5 * HOUR_MS, minute: 30.5 * DAY_MS, hour: 1_825 * DAY_MS };
  const spans = retentionOf({ rawMs: keptMs.raw, minutesMs: keptMs.minute, hoursMs: keptMs.hour });

  for (const tier of TIERS) {
    const spareMs = spans[tier] * PLANS[tier].spanMs - keptMs[tier];
    assert.ok(spareMs >= 0 && spareMs < PLANS[tier].spanMs, tier);
  }
});
