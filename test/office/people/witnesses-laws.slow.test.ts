import assert from "node:assert/strict";
import test from "node:test";
import fc from "fast-check";
import { MINUTE_MS, SECOND_MS } from "../../../src/base/time/time.ts";
import { meet } from "../../support/office-site.ts";
import { AWAY_MS, office, PHONE, seen } from "./device-office.ts";

const PIS = 8;
const IPS = ["10.0.1.9", "10.0.1.10", "10.0.2.9"];

/** Which Pis see the phone for some minutes, at which address, and how the office is divided. */
const spell = fc.record({
  minutes: fc.integer({ min: 1, max: 12 }),
  ip: fc.constantFrom(...IPS),
  seers: fc.uniqueArray(fc.nat(PIS - 1), { minLength: 1 }),
  halves: fc.array(fc.nat(1), { minLength: PIS, maxLength: PIS }),
});

test("whatever happened before, two Pis report a device, at its right address", () => {
  fc.assert(
    fc.property(
      fc.array(spell, { maxLength: 5 }),
      spell,
      fc.constantFrom(undefined, SECOND_MS / 2),
      (before, last, delayMs) => {
        const rooms = Array.from({ length: PIS }, () => "lab");
        const { live, halves, sites, clock, witnesses, shown } = office(PIS, { rooms, delayMs });
        const nowMs = () => clock.monotonicMs();
        for (const { minutes, ip, seers, halves: next } of before) {
          halves.splice(0, PIS, ...next);
          live(minutes * MINUTE_MS, (by) => (seers.includes(by) ? [seen(ip)] : []));
        }
        halves.fill(0);
        meet(sites, nowMs());
        const { ip, seers } = last;
        const current = (by: number) => (seers.includes(by) ? [seen(ip)] : []);
        live(2 * MINUTE_MS, current);
        for (const view of shown()) assert.equal(view?.ip, ip);
        for (let minutes = 0; minutes < 20; minutes++) {
          live(MINUTE_MS, current);
          const ageMs = 1_000 * (shown()[0]?.age_s ?? Infinity);
          assert.ok(ageMs < AWAY_MS, "its owner counts as away");
        }
        meet(sites, nowMs());
        const all = sites.map((_, at) => witnesses(PHONE, at));
        for (const one of all) assert.deepEqual(one, all[0]);
        const enough = Math.min(2, seers.length);
        assert.ok(all[0]?.length === enough, `${all[0]} report, ${seers} see`);
      },
    ),
    { numRuns: 60 },
  );
});
