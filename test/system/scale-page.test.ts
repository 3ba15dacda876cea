// The published results must be the ones that were measured.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { readResults } from "../../bench/scale/results.ts";
import { fillTables, PAGE } from "../../bench/scale/tables.ts";

const results = readResults();

test('the tables of "Does it scale?" show the saved results', () => {
  const page = readFileSync(PAGE, "utf8");
  assert.equal(page, fillTables(page, results), 'Run "npm run tool -- scale --draw-only".');
});

test("the saved results support the three figures in the README", () => {
  const failures = results.hyparview.filter(({ failed }) => failed === 0.8);
  assert.deepEqual(
    failures.map(({ healing }) => Number(healing[20]) > 0.99),
    [true, true, true],
  );

  const partition = results["real-nodes"].cells.find(({ row }) => /partition, worst/.test(row));
  assert.ok(Number(partition?.value) < 2);

  const memory = results.growth.goals.find(({ name }) => name === "memory");
  assert.ok(Number(memory?.measured) < 145);
});
