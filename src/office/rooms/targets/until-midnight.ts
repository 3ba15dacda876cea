// If a visitor (someone who hasn't signed in) changes or clears a room's target, that ends at
// midnight. For example, changing 21 to 23 is stored as `{ value: 23, after: 21 }`. From the next
// day on, readers use `after`, so no Pi has to write anything at midnight.
//
// An `after` of null means that the room then has no target. Rows without `after` aren't affected.

import type { Change } from "#base/change";
import { oncePer } from "#base/once-per";
import { isSameList } from "#base/same-list";
import { MINUTE_MS } from "#base/time/time";
import type { Replica } from "#mesh/protocol/replica/replica";
import { SOMEONE } from "../../network/shared/unnamed-authors.ts";
import { targetTable } from "../tables.ts";
import type { AnyTargetView } from "../views.ts";
import type { ThermostatChoices } from "./thermostat-choices.ts";

type AllTargets = readonly AnyTargetView[];

/** Makes the targets among these changes end at midnight. */
export function endAtMidnight(changes: readonly Change[], replica: Replica): readonly Change[] {
  return changes.map((change) => {
    const key = targetTable.keyOf(change.key);
    if (key === undefined || change.value === undefined) return change;

    // `after` is the target that returns at midnight. It is the stored target, unless that was a
    // visitor's change too, in which case its `after` is passed on.
    const { value = null, after = value } = targetTable.get(replica, key) ?? {};
    return { ...change, value: { ...change.value, after } };
  });
}

/**
 * Returns a function that replaces each expired change with the target that returns. Its results
 * stay the same objects for as long as possible, because a new object makes a room recompute.
 */
export function expireTargets(choices: ThermostatChoices): (stored: AllTargets) => AllTargets {
  const readAfter = ({ room, kind }: AnyTargetView) =>
    targetTable.get(choices.context.replica, { room, kind })?.after;
  const hasExpired = (target: AnyTargetView) =>
    readAfter(target) !== undefined && !choices.isToday(Date.parse(target.at));

  // Builds the target that returns, once for each expired one. Only its value was kept, so its
  // author is shown as "someone".
  const restore = oncePer((target: AnyTargetView): AllTargets => {
    const value = readAfter(target) ?? null;
    if (value === null) return [];

    const { room, kind, unit, node, node_name, at } = target;
    const author = { node, node_name, at, who: SOMEONE, visitor: false };
    return [{ room, kind, unit, value, ...author, comfort: false, undo: null, concurrent: [] }];
  });

  let lastInputs: { readonly stored: AllTargets; readonly minute: number } | undefined;
  let targets: AllTargets = [];
  return (stored) => {
    const minute = Math.floor(choices.time.nowMs() / MINUTE_MS);
    if (lastInputs?.stored === stored && lastInputs.minute === minute) return targets;
    lastInputs = { stored, minute };

    const next = stored.flatMap((target) => (hasExpired(target) ? restore(target) : [target]));
    if (!isSameList(next, targets)) targets = next;
    return targets;
  };
}
