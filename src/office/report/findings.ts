import { WAS } from "./room-day.ts";
import type { ReportDocument, ReportFinding } from "./schemas.ts";
import type { FindingType } from "./shared/findings.ts";
import { EMPTY, type Tally } from "./tally.ts";

/** A room's figures, with the minutes from which they were computed. */
export type TalliedRow = ReportDocument["rooms"][number] & { readonly tally: Tally };

interface FindingRule {
  readonly unit: ReportFinding["unit"];
  /** The room's figure in the sentence. Null: it is not worth a mention. */
  value(row: TalliedRow): number | null;
  /** How much it matters, in hours of discomfort. The weights are guesses. */
  weight(row: TalliedRow, value: number): number;
}

const FINDINGS_MAX = 3;
const ROOMS_MAX = 3;
/** With less data, a room has gaps, and is not called little used. */
const DATA_MIN = 0.8;
const LITTLE_USE = 0.1;
/** Standby isn't suggested for busier rooms, which would hardly cool down between two uses. */
const STANDBY_USE_MAX = 0.5;

/** An hour or more of one figure. */
const hoursOf = (field: keyof TalliedRow & `${string}_h`, weight: number): FindingRule => ({
  unit: "h",
  value: (row) => ((row[field] ?? 0) >= 1 ? row[field] : null),
  weight: (_, hours) => weight * hours,
});

/** An hour or more with these flags, in a room whose share of use is at most `useMax`. */
const wasteOf = (flags: number, weight: number, useMax = 1): FindingRule => ({
  unit: "h",
  value: ({ tally, use }) =>
    tally.hours(flags) >= 1 && (use ?? 0) <= useMax ? tally.hours(flags) : null,
  weight: (_, hours) => weight * hours,
});

const RULES: Readonly<Record<FindingType, FindingRule>> = {
  gaps: {
    unit: "share",
    value: ({ data }) => (data !== null && data < DATA_MIN ? data : null),
    weight: ({ working_h }, data) => (1 - data) * Math.max(1, working_h),
  },
  "bad-air": hoursOf("bad_air_h", 2),
  "too-warm": hoursOf("too_warm_h", 1),
  "too-cold": hoursOf("too_cold_h", 1),
  "heated-empty": wasteOf(WAS.heating | EMPTY.closed, 0.5),
  "cooled-empty": wasteOf(WAS.cooling | EMPTY.closed, 0.5),
  "heated-unused": wasteOf(WAS.heating | EMPTY.unused, 0.25, STANDBY_USE_MAX),
  "cooled-unused": wasteOf(WAS.cooling | EMPTY.unused, 0.25, STANDBY_USE_MAX),
  "booked-empty": hoursOf("booked_empty_h", 1),
  "little-use": {
    unit: "share",
    value: ({ use, data }) =>
      use !== null && use < LITTLE_USE && (data ?? 0) >= DATA_MIN ? use : null,
    weight: ({ working_h }, use) => 0.2 * (1 - use) * working_h,
  },
  // No problem, so it only fills a free place.
  "most-use": {
    unit: "share",
    value: ({ use }) => ((use ?? 0) >= LITTLE_USE ? use : null),
    weight: (_, use) => use / 1e6,
  },
};

/** The findings that matter most, each with the rooms in which it does. */
export function findingsOf(rows: readonly TalliedRow[]): readonly ReportFinding[] {
  const heaviestFirst = (one: { weight: number }, other: typeof one) => other.weight - one.weight;
  return (Object.entries(RULES) as [FindingType, FindingRule][])
    .flatMap(([type, rule]) => {
      const found = rows.flatMap((row) => {
        const value = rule.value(row);
        return value === null ? [] : { row, value, weight: rule.weight(row, value) };
      });
      const rooms = found
        .sort(heaviestFirst)
        .slice(0, ROOMS_MAX)
        .map(({ row: { room, name }, value }) => ({ room, name, value }));
      const other_rooms = type === "most-use" ? 0 : found.length - rooms.length;
      const weight = found.reduce((sum, one) => sum + one.weight, 0);
      return rooms.length > 0 ? { type, unit: rule.unit, rooms, other_rooms, weight } : [];
    })
    .sort(heaviestFirst)
    .slice(0, FINDINGS_MAX)
    .map(({ weight: _, ...finding }) => finding);
}
