import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { allRoomsCsv } from "#office/history/all-rooms";
import { CatchUp } from "#office/history/exchange/catch-up";
import { historyFeature } from "#office/history/feature";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import { MemoryOffice } from "../../support/memory-office.ts";
import { readCsvText } from "../../support/read-csv.ts";

async function twoRooms(t: TestContext) {
  const office = new MemoryOffice(t);
  const pi = await office.add("lab-pi", "lab");
  for (const step of [0, 1]) {
    pi.measure(20 + step);
    pi.measure(-4, { room: "den", sensor: "fridge" });
    pi.measure(step, { kind: "motion", sensor: "pir" });
    await office.run(2_000);
  }

  const history = pi.use(historyFeature);
  const ask = (query = "") =>
    pi.call<OfficeHistoryDocument>(`GET /v1/history/rooms?kind=temperature${query}`);
  /** Exports the last minute as CSV, and returns the rows that the demo reads from it. */
  const played = async (kind: "temperature" | "motion", names: Record<string, string>) => {
    const toMs = pi.context.clock.wallMs();
    const query = { kind, fromMs: toMs - MINUTE_MS, toMs, stepMs: MINUTE_MS };
    // The demo must get the same values even if the office uses neither °C nor UTC.
    const format = { zone: "America/Chicago", degrees: "F" } as const;
    const file = allRoomsCsv(history, query, new Map(Object.entries(names)), format);
    const { body } = await office.wait(file);
    const { rows, warnings } = await readCsvText("rooms.csv", body);
    assert.deepEqual(warnings, []);
    return rows.map(({ room, value }) => `${room} ${value}`);
  };
  return { office, pi, history, ask, played };
}

test("one request returns the history of all rooms, and the demo can read its CSV", async (t) => {
  const { office, ask, played } = await twoRooms(t);
  const { rooms, complete } = await office.wait(ask());
  const rows = rooms.map(({ name, points }) => `${name} ${points[0]?.slice(1)}`);
  assert.deepEqual([complete, rows], [true, ["Den -4,-4,-4", "Lab 20.5,20,21"]]);

  assert.deepEqual(await played("temperature", { lab: 'Café, "A"', den: "=1" }), [
    'Café, "A" 20.5',
    "'=1 -4",
  ]);
  assert.deepEqual(await played("temperature", { lab: "A", den: "A" }), ["lab 20.5", "den -4"]);
  assert.deepEqual(await played("motion", { lab: "Lab" }), ["Lab 1"]);
});

test("a request that is too large is refused, with a suggested step that works", async (t) => {
  const { office, history, ask } = await twoRooms(t);
  t.mock.method(history, "roomsWith", () => Array.from({ length: 400 }, (_, index) => `r${index}`));
  await assert.rejects(office.wait(ask("&from=-7d&step=1h")), /400 rooms\. Use a step of 2h/);
  assert.equal((await office.wait(ask("&from=-7d"))).step_s, 7_200);
});

test("readings that other Pis have not sent yet are not left out silently", async (t) => {
  const { office, ask, played } = await twoRooms(t);
  t.mock.method(CatchUp.prototype, "findGap", () => "fetching");
  assert.equal((await office.wait(ask())).complete, false);
  await assert.rejects(played("motion", { lab: "Lab" }), /still fetching/);
});

test("every CSV follows the office's unit and time zone", async (t) => {
  const { office, pi } = await twoRooms(t);
  await pi.setOffice({ office: { temperature_unit: "F", time_zone: "Asia/Kolkata" } });
  const download = (path: string) =>
    office.wait(pi.call<string>(`GET ${path}`, undefined, { from: "socket", accepts: "text/csv" }));
  const history = "/v1/history?kind=temperature&step=1h";

  assert.match(
    await download("/v1/history/rooms?kind=temperature&step=1h"),
    /:30:00\.000\+05:30,"?Den"?,temperature,24\.8,degF/,
  );
  assert.match(await download(`${history}&room=den`), /\(degF\)\r\n.*\+05:30,24\.8,24\.8,24\.8/);
  assert.match(await download(`${history}&room=den&temperature_unit=C`), /\(degC\)\r\n.*,-4,-4,-4/);
  assert.match(await download("/v1/report?period=this-week"), /temperature_max \(degF\)/);
});
