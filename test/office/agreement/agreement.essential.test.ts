// Once the Pis have heard from each other, they must give the same answers. This test takes the
// operations from the features, so a new operation is covered without being listed here.

import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { MemoryPi } from "../../support/memory-office.ts";
import { askEverything, MEANT_TO_DIFFER } from "./ask-everything.ts";
import { furnishOffice, PARAMETERS } from "./furnished-office.ts";

test("every Pi gives the same answer to every question", async (context) => {
  const { office, lab, hall, kitchen, attic, zigbee, join, push } = await furnishOffice(context);
  const excused = new Set<string>();
  let unanswered: readonly string[] | undefined;
  const compare = (situation: string) =>
    context.test(situation, async () => {
      const comparison = await askEverything(office.pis as [MemoryPi], PARAMETERS);
      for (const item of comparison.excused) excused.add(item);
      unanswered =
        unanswered?.filter((path) => comparison.unanswered.includes(path)) ?? comparison.unanswered;
      assert.deepEqual(comparison.differences, []);
    });

  await compare("in a furnished office");

  const heal = office.partition([lab, hall, kitchen], office.pis.slice(3));
  await office.run(MINUTE_MS);
  for (const [pi, degC] of [
    [lab, 20],
    [attic, 23],
  ] as const) {
    await pi.call("PUT /v1/targets/kitchen/temperature", { value: degC });
    await pi.call("PATCH /v1/rooms/studio", { name: `Studio ${degC}` });
    await pi.call("POST /v1/rules", { kind: "temperature", above: degC, say: "It's warm." });
    await push(pi, "script", { temperature: degC });
    await office.run(MINUTE_MS);
  }
  await office.run(20 * MINUTE_MS);
  heal();
  await office.run(2 * MINUTE_MS);
  await compare("after a partition with edits on both sides");

  await office.wait(hall.stop());
  zigbee.report({ temperature: 19.5 });
  await push(kitchen, "script", { temperature: 24 });
  await office.run(2 * HOUR_MS);
  await hall.start(hall.context.config.dataDir);
  await office.run(2 * MINUTE_MS);
  await compare("after a Pi was off for hours");

  await join("garden");
  await office.run(MINUTE_MS + 30 * SECOND_MS);
  await compare("with a Pi that has just joined");

  context.diagnostic(`These only gave equal refusals: ${unanswered?.join(", ")}`);
  const unused = Object.keys(MEANT_TO_DIFFER).filter((item) => !excused.has(item));
  assert.deepEqual(unused, [], "these no longer differ, so remove them from the list");
});
