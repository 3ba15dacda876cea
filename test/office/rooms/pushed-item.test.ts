import assert from "node:assert/strict";
import test from "node:test";
import { parsePushedItem } from "#office/rooms/shared/pushed-item";

/** Each item is followed by the values that it must give. */
const ITEMS: readonly (readonly [object, object])[] = [
  [
    { kind: "temperature", value: 12, leak: true, rssi: -60 },
    { temperature: 12, leak: true },
  ],
  [{ kind: "water-sensor", co2: 600 }, { co2: 600 }],
  [{ kind: "water-sensor", line: "CO2: 600" }, { co2: 600 }],
  [{ line: 2, co2: 600 }, { co2: 600 }],
  [
    { line: "CO2: 600", motion: true },
    { co2: 600, motion: true },
  ],
  [{ kind: "co2", value: [], motion: true }, { motion: true }],
  [{ unit: 5, temperature: 21, motion: true }, { motion: true }],
  [{ passage: "up", co2: 600 }, { co2: 600 }],
  [{ passage: "up", kind: "count", value: 1 }, {}],
  [{ at: true, temperature: 21, leak: true }, { leak: true }],
  [{ at: true, leak: false }, {}],
  [{ room: null, temperature: 21, leak: true }, { leak: true }],
  [{ room: 5, leak: false }, {}],
  [{ kind: "co2", line: "CO2: 600, Temp: 21" }, { co2: 600 }],
];

test("an invalid field only costs the values that need it", () => {
  for (const [item, expected] of ITEMS) {
    const parsed = parsePushedItem({ sensor: "board", ...item }, Date.now());
    const values = parsed.ok ? parsed.value.values : [];
    const read = Object.fromEntries(values.map(({ reading }) => [reading.kind, reading.value]));
    assert.deepEqual(read, expected, JSON.stringify(item));
  }
});
