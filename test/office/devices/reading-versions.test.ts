// Checks the versions of readings against a model that remembers which readings each Pi had seen.

import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { type NodeId, nodeIdOfKey } from "#base/id";
import { HOUR_MS } from "#base/time/time";
import {
  nextVersions,
  replaces,
  unreplacedReadings,
  type Versioned,
} from "#office/devices/reading-versions";
import { VERSIONS_MAX } from "#office/devices/tables";

const RUNS = { numRuns: Number(process.env.LAW_RUNS ?? 100), seed: 18 };

interface ModelReading extends Versioned {
  readonly seen: ReadonlySet<ModelReading>;
}

const piOf = (number: number): NodeId => nodeIdOfKey(new Uint8Array(32).fill(number + 1));

/** Lets Pis with random clocks write readings and hear from each other. Returns all readings. */
function histories(pis: number) {
  const place = fc.nat(pis - 1);
  const step = fc.oneof(
    fc.record({ at: place, wallMs: fc.constantFrom(0, 1_000, HOUR_MS) }),
    fc.record({ at: place, from: place }),
  );
  return fc.array(step, { maxLength: 60, size: "max" }).map((steps) => {
    const known = Array.from({ length: pis }, (): ModelReading[] => []);
    for (const next of steps) {
      const own = known[next.at] ?? [];
      if ("from" in next) {
        known[next.at] = [...new Set([...own, ...(known[next.from] ?? [])])];
        continue;
      }
      const versions = nextVersions(unreplacedReadings(own), piOf(next.at), next.wallMs);
      own.push({ versions, seen: new Set(own) });
    }
    return [...new Set(known.flat())];
  });
}

test("a reading replaces exactly the readings that its Pi had seen, whatever the clocks say", async () => {
  const law = fc.property(histories(VERSIONS_MAX - 1), (readings) =>
    readings.every((one) =>
      readings.every((other) => replaces(one, other) === one.seen.has(other)),
    ),
  );
  await fc.assert(law, RUNS);
});

test("with any number of Pis, a reading that has seen the others replaces them all", async () => {
  const law = fc.property(histories(3 * VERSIONS_MAX), (readings) => {
    const versions = nextVersions(unreplacedReadings(readings), piOf(0), 0);
    assert.ok(versions.length <= VERSIONS_MAX);
    assert.deepEqual(unreplacedReadings<Versioned>([...readings, { versions }]), [{ versions }]);
  });
  await fc.assert(law, RUNS);
});

test("a leak state of version 0.9.0 is ordered by its stamp", () => {
  const older = { changedMs: HOUR_MS };
  const ours = { versions: nextVersions([older], piOf(0), 0) };
  const copyOfOurs = { changedMs: HOUR_MS + 1 };
  const next = { versions: nextVersions([ours], piOf(1), 0) };

  assert.ok(replaces(ours, older));
  assert.ok(replaces(next, copyOfOurs));
  assert.ok(replaces({ changedMs: 2 * HOUR_MS }, next));
  assert.ok(!replaces({ versions: nextVersions([], piOf(2), 0) }, older));
});
