import assert from "node:assert/strict";
import test from "node:test";
import type { Kind } from "#base/readings/kind";
import { parseTarget } from "#office/rooms/shared/target-value";

const VALUES: readonly (readonly [Kind, number | boolean | string, number])[] = [
  ["temperature", 21, 21],
  ["temperature", "21,5", 21.5],
  ["temperature", "21.5", 21.5],
  ["temperature", "21C", 21],
  ["temperature", "21 °C", 21],
  ["temperature", "21º", 21],
  ["temperature", "21 degrees", 21],
  ["temperature", "72F", 22.2222],
  ["humidity", "45 %", 45],
  ["co2", "1,000 ppm", 1_000],
  ["co2", "1.000", 1_000],
  ["motion", "yes", 1],
  ["motion", false, 0],
];

for (const [kind, written, value] of VALUES) {
  test(`${kind} "${written}" is parsed as ${value}`, () => {
    assert.deepEqual(parseTarget(kind, written), { ok: true, value });
  });
}

const REFUSED: readonly (readonly [Kind, number | boolean | string, RegExp])[] = [
  ["temperature", 210, /^A target of 210 °C is out of range\. Use a value from 5 to 35 °C\.$/],
  ["temperature", "72", /Use a value from 5 to 35 °C, or write 72F for Fahrenheit\.$/],
  ["temperature", "21 bananas", /^"21 bananas" is not a valid temperature target/],
  ["temperature", "warm", /^"warm" is not a valid temperature target/],
  ["temperature", "", /is not a valid temperature target/],
  ["temperature", true, /is not a valid temperature target/],
  ["temperature", Number.NaN, /is not a valid temperature target/],
  ["motion", 21, /must be yes or no/],
];

for (const [kind, written, expected] of REFUSED) {
  test(`${kind} "${written}" is refused`, () => {
    const result = parseTarget(kind, written);
    assert.match(result.ok ? "accepted" : result.error.detail, expected);
  });
}

test("someone who uses °F can leave out the unit, and is told the limits in °F", () => {
  for (const text of ["68", "68F", "20C", "20"]) {
    assert.deepEqual(parseTarget("temperature", text, "F"), { ok: true, value: 20 });
  }
  assert.match(JSON.stringify(parseTarget("temperature", "104", "F")), /104 °F.*41 to 95 °F\."/);
});
