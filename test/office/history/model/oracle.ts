// Decides whether an office has kept its past. It only looks at what the Pis answer.
//
// A reading is "owed" if a Pi has shown it, and that Pi's storage wasn't harmed afterwards. In the
// end, every Pi must show all owed readings, and all Pis must give the same report.

import { mock } from "node:test";
import { isDeepStrictEqual } from "node:util";
import { DAY_MS, SECOND_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import { historyFeature } from "#office/history/feature";
import type { ExclusionDocument, ImportDocument } from "#office/history/schemas";
import { TIERS } from "#office/history/storage/tiers";
import { reportFeature } from "#office/report/feature";
import { settingsFeature } from "#office/settings/feature";
import type { Reading } from "./ledger.ts";
import type { Member, PlayedOffice } from "./office.ts";

/** The report covers this many days, if the office keeps minutes for longer. */
const REPORT_DAYS_MAX = 20;

/** Notes what each running Pi shows, without making it fetch anything. */
export async function observe(office: PlayedOffice): Promise<void> {
  const { ledger, world } = office;
  const look = async ({ pi, shown }: Member) => {
    const { days, imports } = pi.use(historyFeature);
    for (const query of ledger.listCharts()) {
      const imported = (await imports.charts.steps(query)).rows(query.fromMs);
      const points = [...(await days.charts.draw(query)), ...imported];
      const details = await days.charts.draw({ ...query, tiers: ["raw", "minute"] });
      const detailed = new Set(ledger.recognise(query.device, details));

      for (const reading of ledger.recognise(query.device, points)) {
        const { sinceMs = world.scheduler.nowMs, inDetail = false } = shown.get(reading) ?? {};
        shown.set(reading, { sinceMs, inDetail: inDetail || detailed.has(reading) });
      }
    }
  };
  await office.wait(Promise.all(office.running().filter(hasSpace).map(look)));
}

/**
 * Returns a Pi's figures of each room for the last days, whose summaries the Pi then saves. Days
 * without minutes are left out, because their summaries can no longer be computed again.
 */
export async function readReport(office: PlayedOffice, { pi, aheadMs }: Member) {
  if (aheadMs !== 0) return [];

  const toMs = Math.floor(office.nowMs() / DAY_MS) * DAY_MS;
  const { minutesMs } = pi.use(settingsFeature).now.history;
  const span = [toMs - Math.min(REPORT_DAYS_MAX * DAY_MS, minutesMs - DAY_MS), toMs] as const;
  const { rooms } = await office.wait(pi.use(reportFeature).complete({ span }));
  return rooms.map((room) => [
    room.room,
    room.temperature_min_degc,
    room.temperature_mean_degc,
    room.temperature_max_degc,
  ]);
}

/** Checks that the exchange has come to an end, and doesn't wear out the cards. */
async function judgeRest(office: PlayedOffice): Promise<string[]> {
  const files = office.members.map(({ pi }) => pi.use(historyFeature).imports.store.file);
  const spies = files.map((file) => mock.method(file, "commit").mock);
  await office.pass(10 * SECOND_MS);

  const batches = spies.flatMap(({ calls }) => calls.map(({ arguments: [batch] }) => batch));
  const count = batches.flatMap((batch) => batch?.put ?? []).length;
  for (const spy of spies) spy.restore();
  return count === 0 ? [] : [`The Pis have written ${count} segments while nothing happened.`];
}

/** Returns the faults of an office in which everything has been repaired. */
export async function judge(office: PlayedOffice): Promise<string[]> {
  // Reading finds damage, which then takes a moment to repair.
  for (const member of office.members) await readCharts(office, member);
  await office.pass(100 * SECOND_MS);

  const faults = [...(await judgeReports(office)), ...(await judgeExclusions(office))];
  const deleted = await listDeletedReadings(office);
  const owed = listOwed(office);
  // If all Pis have lost some of a day's minutes, a detailed chart only shows the rest of them.
  const owedInDetail = owed.filter((reading) =>
    office.members.some(({ shown }) => shown.get(reading)?.inDetail),
  );

  for (const member of office.members) {
    const { name } = member.pi.host;
    const { coarsest, finest, incomplete } = await readCharts(office, member);
    const report = (readings: readonly Reading[], fault: string) => {
      if (readings.length > 0) faults.push(`${name} ${fault}: ${describe(readings)}`);
    };

    report([...coarsest].filter(isIn(deleted)), "shows deleted readings");
    if (!hasSpace(member)) continue;

    report(owed.filter(isNotIn(coarsest)), "lacks readings");
    report(owedInDetail.filter(isIn(coarsest)).filter(isNotIn(finest)), "hides readings in detail");
    report(owed.filter(isIn(incomplete)), "calls readings incomplete");
  }
  return [...faults, ...(await judgeRest(office))];
}

function listOwed(office: PlayedOffice): Reading[] {
  const shown = new Set(office.members.flatMap((member) => [...member.shown.keys()]));
  const deleted = new Set([...office.deletedImports].flatMap((id) => office.imports.get(id) ?? []));
  return (
    [...shown]
      .filter(isNotIn(deleted))
      // A clock that was ahead leaves an hour in the future, which isn't exchanged until it has ended.
      .filter(({ atMs }) => atMs <= office.nowMs())
      // Of two different parts of an hourly average, only the fuller one survives.
      .filter(isNotIn(office.revisited))
  );
}

/** A Pi whose card was full has deleted readings, and must not fetch them again. */
const hasSpace = ({ wasFull }: Member) => !wasFull;
const isIn = (readings: ReadonlySet<Reading>) => (reading: Reading) => readings.has(reading);
const isNotIn = (readings: ReadonlySet<Reading>) => (reading: Reading) => !readings.has(reading);

/**
 * Reads each chart twice: from the coarsest tier that a Pi has, and from the finest. `incomplete`
 * has the readings of the charts that aren't called complete.
 */
async function readCharts(office: PlayedOffice, { pi }: Member) {
  const { ledger } = office;
  const coarsest = new Set<Reading>();
  const finest = new Set<Reading>();
  const incomplete = new Set<Reading>();

  for (const query of ledger.listCharts()) {
    for (const [shown, tiers] of [[coarsest], [finest, TIERS]] as const) {
      const chart = await office.wait(pi.use(historyFeature).chart({ ...query, tiers }));
      for (const reading of ledger.recognise(query.device, chart.points)) {
        shown.add(reading);
        if (!chart.complete) incomplete.add(reading);
      }
    }
  }
  return { coarsest, finest, incomplete };
}

/** Checks that all Pis give the same report, although they have saved its days at different times. */
async function judgeReports(office: PlayedOffice): Promise<string[]> {
  const members = office.members.filter(hasSpace);
  const faults: string[] = [];
  let first: unknown;
  for (const member of members) {
    const report = await readReport(office, member);
    first ??= report;
    if (isDeepStrictEqual(report, first)) continue;

    const both = `${JSON.stringify(report)} instead of ${JSON.stringify(first)}`;
    faults.push(`${member.pi.host.name} has another report: ${both}`);
  }
  return faults;
}

/** Checks that no Pi shows excluded readings, and then deletes the exclusions. */
async function judgeExclusions(office: PlayedOffice): Promise<string[]> {
  const [{ pi }] = office.members as [Member];
  const exclusions = await pi.call<ExclusionDocument[]>("GET /v1/exclusions");
  if (exclusions.length === 0) return [];

  const isExcluded = ({ sensor, atMs }: Reading) =>
    exclusions.some(
      ({ device, from, to }) =>
        device === sensor && Date.parse(from) <= atMs && atMs < Date.parse(to),
    );
  const faults: string[] = [];
  for (const member of office.members) {
    const shown = [...(await readCharts(office, member)).coarsest].filter(isExcluded);
    if (shown.length > 0) faults.push(`${member.pi.host.name} shows excluded ${describe(shown)}`);
  }

  for (const { id } of exclusions) await office.wait(pi.call(`DELETE /v1/exclusions/${id}`));
  await office.agree(office.members.map((member) => member.pi));
  return faults;
}

/** Returns the readings of the imports that the office no longer lists. */
async function listDeletedReadings({ members, imports }: PlayedOffice): Promise<Set<Reading>> {
  const [{ pi }] = members as [Member];
  const listed = (await pi.call<ImportDocument[]>("GET /v1/imports")).map(({ id }) => id);
  return new Set([...imports].flatMap(([id, readings]) => (listed.includes(id) ? [] : readings)));
}

function describe(readings: readonly Reading[]): string {
  const examples = readings.slice(0, 3).map(({ sensor, atMs }) => `${sensor} at ${instant(atMs)}`);
  return `${readings.length}, such as ${examples.join(", ")}`;
}
