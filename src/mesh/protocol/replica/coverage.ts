// The storage format of an origin's coverage, which records the sequence numbers that this node no
// longer needs to fetch. `OriginState` saves its coverage together with its entries.
//
// An origin is a node that writes entries. It numbers them in series called incarnations, and each
// new incarnation takes over (merges) the entries of earlier ones. See `incarnation-start.ts`.

import * as v from "valibot";
import { parseJson } from "#base/text/json";
import { NO_DOT } from "./entry.ts";

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const interval = v.object({ first: count, last: count });
const isOrdered = ({ first, last }: v.InferOutput<typeof interval>) => first <= last;

/** The known writes of an origin. It is stored as JSON, so renaming a field changes the format. */
const coverageSchema = v.object({
  /** The highest incarnation whose initial entries have all arrived, or 0 if there is none. */
  current: count,
  /** All entries up to this position have been merged into later incarnations. */
  floor: v.object({ incarnation: count, seq: count }),
  /** Further ranges above `floor` that have also been merged. */
  merged: v.array(
    v.pipe(
      v.object({ incarnation: count, first: count, last: count }),
      v.check((range) => isOrdered(range)),
    ),
  ),
  /**
   * The known sequence numbers of each incarnation. For example, `[7, [{ first: 1, last: 40 }]]`
   * covers the first 40 writes of incarnation 7.
   */
  incarnations: v.array(v.tuple([count, v.array(v.pipe(interval, v.check(isOrdered)))])),
});

/** Parses a stored coverage. Returns an empty coverage if the text is corrupt. */
export function parseCoverage(text: string): v.InferOutput<typeof coverageSchema> {
  const parsed = v.safeParse(coverageSchema, parseJson(text));
  if (parsed.success) return parsed.output;

  // `NO_DOT` is the position before the first write.
  return { current: 0, floor: NO_DOT, merged: [], incarnations: [] };
}
