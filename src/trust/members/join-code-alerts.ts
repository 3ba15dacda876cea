// Tells administrators about new join codes, because whoever joins with one has full access.

import { fault } from "#base/problems/fault";
import { type Problem, problemOf, THE_OFFICE } from "#base/problems/problem";
import { HOUR_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Replica } from "#mesh/protocol/replica/replica";
import { deservesAlert } from "#office/access/problems";
import { administratorTable, type Creation } from "#office/access/tables";
import { listOpenCodes, usersOf } from "./join-codes.ts";
import { joinCodeTable } from "./tables.ts";

/** For this long after creating their account, the first administrator is likely to add Pis. */
const SETUP_MS = HOUR_MS;

/** Returns one alert for each creator of recent codes, so that adding 20 Pis doesn't raise 20. */
export function reportNewCodes(context: FeatureContext): readonly Problem[] {
  const { replica } = context;
  // A code gives access while a Pi that joined with it hasn't been removed ("retired"), or while it
  // can admit another Pi. An intruder therefore can't end the alert by revoking the code after
  // joining with it.
  const givesAccess = (id: string) =>
    [...usersOf(replica, id)].some((node) => !replica.isRetired(node)) ||
    listOpenCodes(context).some(({ key }) => key === id);

  // `deservesAlert` is true for a recent code that one of the administrators may not know about.
  const creators = joinCodeTable
    .rows(replica)
    .filter(
      ({ value: { created } }) => deservesAlert(context, created) && !isSetup(replica, created),
    )
    .filter(({ key }) => givesAccess(key))
    .map(({ value }) => value.created.name);
  return [...new Set(creators)].map((by) =>
    problemOf(fault("join-code-created", { by }), { subject: THE_OFFICE, room: "" }),
  );
}

/** Whether a code was created while a single administrator was setting up the office. */
function isSetup(replica: Replica, { wallMs }: Creation): boolean {
  const [firstAccountMs, secondAccountMs] = administratorTable
    .rows(replica)
    .map(({ value }) => value.created.wallMs)
    .filter((createdMs) => createdMs < wallMs);
  return (
    firstAccountMs !== undefined &&
    secondAccountMs === undefined &&
    wallMs - firstAccountMs < SETUP_MS
  );
}
