// Presents a thermostat's comfort temperature as its room's target, unless someone has set another
// target today.

import { DAY_MS } from "#base/time/time";
import { localDate } from "#base/time/week";
import { isAuthenticated } from "#feature/author";
import { instant } from "#feature/fields";
import { writerOf } from "../../network/owners.ts";
import { nodeName } from "../../nodes/node-views.ts";
import { settingsFeature } from "../../settings/feature.ts";
import { officeWeek } from "../../settings/week.ts";
import type { AnyTargetView, TargetView } from "../views.ts";
import { type Equipment, equipmentByRoom } from "./equipment.ts";
import { hasChosenTemperature } from "./stored-targets.ts";
import { thermostatTable } from "./tables.ts";
import type { ThermostatChoices } from "./thermostat-choices.ts";

type AllTargets = readonly AnyTargetView[];

/**
 * Returns a function that turns the stored targets into those that apply now. The function caches
 * its result until the day or any other input changes. `choices` looks up what people have chosen
 * on each room's thermostat.
 */
export function comfortTargets(choices: ThermostatChoices): (stored: AllTargets) => AllTargets {
  const { replica, use } = choices.context;
  let cached: { readonly inputs: readonly unknown[]; readonly targets: AllTargets } | undefined;
  /** Unchanged views are reused, because a new target object makes its room be computed again. */
  let views = new Map<string, TargetView>();

  const comfortView = (room: string, equipment: Equipment): TargetView => {
    const value = choices.of(room, equipment).comfort;

    // Find the setting that the value comes from, for its author and time. A default has no row.
    const row = (["comfort", "comfort_cooling"] as const)
      .map((field) => thermostatTable.row(replica, { room, field }))
      .find((candidate) => candidate?.value === value);
    const view: TargetView = {
      room,
      kind: "temperature",
      unit: "degC",
      value,
      node: row?.by ?? null,
      node_name: row ? nodeName(replica, row.by) : null,
      ...(row ? writerOf(replica, row) : { who: "" }),
      visitor: row !== undefined && !isAuthenticated(row.author),
      comfort: true,
      undo: null,
      at: instant(row?.wallMs ?? 0),
      concurrent: [],
    };

    const known = views.get(room);
    return known && JSON.stringify(known) === JSON.stringify(view) ? known : view;
  };

  return (stored) => {
    // Only rooms with heating or cooling equipment have a thermostat.
    const rooms = equipmentByRoom(replica);
    if (rooms.size === 0) return stored;

    const week = officeWeek(replica);
    const day = Math.floor(localDate(week.zone, choices.time.nowMs()).getTime() / DAY_MS);
    const settings = use(settingsFeature).now;
    const inputs = [stored, rooms, week, day, settings, thermostatTable.rows(replica)];
    if (cached?.inputs.every((part, index) => part === inputs[index])) return cached.targets;

    // The comfort temperature applies once someone has chosen a mode or a temperature for the room.
    // `todayOf` returns a number if someone has set a target today, which takes precedence.
    const usesComfort = (room: string) =>
      (choices.hasMode(room) || hasChosenTemperature(replica, room)) &&
      typeof choices.todayOf(room) !== "number";
    const withComfort = [...rooms].filter(([room]) => usesComfort(room));
    views = new Map(withComfort.map(([room, equipment]) => [room, comfortView(room, equipment)]));

    // A stored target without a value is kept. It can hold a preset, such as "eco".
    const isReplacedByComfort = ({ room, kind, value }: AnyTargetView) =>
      kind === "temperature" && value !== null && views.has(room);
    cached = {
      inputs,
      targets: [...stored.filter((target) => !isReplacedByComfort(target)), ...views.values()],
    };
    return cached.targets;
  };
}
