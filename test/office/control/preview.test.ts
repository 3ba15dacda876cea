import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS, MINUTE_MS } from "#base/time/time";
import type { RulePreviewDocument } from "#office/control/schemas";
import { MemoryOffice } from "../../support/memory-office.ts";
import { storePast } from "./stored-past.ts";

const HOUR_S = 3_600;

test("a preview counts short peaks that hourly averages would hide, whatever its time span", async (context) => {
  const office = new MemoryOffice(context);
  const pi = await office.add("lab-0", "lab");
  // CO₂ is above the limit for 20 minutes of each hour, although the hourly average is only 800.
  const valueAt = (atMs: number) => (atMs % HOUR_MS < 20 * MINUTE_MS ? 1_200 : 600);
  storePast(pi, { hour: 2, minute: 2 }, [{ sensor: "air", kind: "co2", valueAt }]);

  const rule = { kind: "co2", above: 900, switch: "ventilation" };
  for (const span of ["3d", "8d"]) {
    const body = { room: "lab", rule, from: `-${span}` };
    const preview = await office.wait(pi.call<RulePreviewDocument>("POST /v1/rules/preview", body));
    // The history covers 56 hours: two days, plus today until 8:00.
    assert.deepEqual([preview.on_s, preview.starts], [(56 * HOUR_S) / 3, 56]);
    assert.ok(preview.points.length <= 1_101);
    const shownS = preview.points.reduce((sum, [, , share]) => sum + share * preview.step_s, 0);
    assert.ok(Math.abs(shownS / preview.on_s - 1) < 0.02, `${shownS} s in the chart`);
  }
});

test("a thermostat's preview uses the working hours, and past occupancy and open windows", async (context) => {
  const office = new MemoryOffice(context);
  const devices = `
actuators: [{ name: heater, kind: heating, platform: simulated_switch }]
sensors:
  - { id: window, name: window, platform: push }
  - { id: door, name: door, platform: push, mounted_on: door }`;
  const pi = await office.add("lab-0", "lab", devices);
  for (const sensor of ["window", "door"]) pi.measure(1, { kind: "contact", sensor });

  // It is Monday 8:00 now, and the preview begins on Friday at 8:00.
  const fridayMs = Date.UTC(2026, 0, 2);
  const during = (from: number, to: number) => (atMs: number) =>
    Number(atMs >= fridayMs + from * HOUR_MS && atMs < fridayMs + to * HOUR_MS);
  storePast(pi, { hour: 0, minute: 3 }, [
    { sensor: "air", kind: "temperature", valueAt: () => 19 },
    // People are there all Friday, and for an hour on Saturday.
    {
      sensor: "motion",
      kind: "motion",
      valueAt: (atMs) => during(8, 18)(atMs) + during(34, 35)(atMs),
    },
    { sensor: "window", kind: "contact", valueAt: (atMs) => 1 - during(12, 13)(atMs) },
    { sensor: "door", kind: "contact", valueAt: () => 0 },
  ]);

  /** Returns the hours of heating with the proposed settings, in total and in an empty room. */
  const hoursWith = async (proposed: object) => {
    const body = { kind: "heating", from: "-3d", ...proposed };
    const tried = pi.call<RulePreviewDocument>("POST /v1/thermostats/lab/preview", body);
    const { on_s: onS, empty_s: emptyS } = await office.wait(tried);
    return [onS, emptyS ?? Number.NaN].map((seconds) => Math.round(seconds / HOUR_S));
  };

  // The heater runs for 9 hours on Friday (the window was open for one), for 1 hour during the
  // visit, and for 2 hours of early start on Monday to gain two degrees.
  assert.deepEqual(await hoursWith({}), [9 + 1 + 2, 2]);
  assert.deepEqual(await hoursWith({ comfort: 19 }), [0, 0]);
  assert.deepEqual(await hoursWith({ eco: 20 }), [72 - 1, 72 - 11]);

  assert.deepEqual(await hoursWith({ from: "2026-01-03", to: "2026-01-04", eco: 20 }), [48, 47]);
  for (const from of ["-7days", "-59min", "-366d"]) {
    await assert.rejects(hoursWith({ from }), { status: 400 }, from);
  }

  await assert.rejects(hoursWith({ kind: "cooling" }), /Lab has no device that can cool/);
  await assert.rejects(hoursWith({ comfort: 70 }), /70 °C is out of range/);
});
