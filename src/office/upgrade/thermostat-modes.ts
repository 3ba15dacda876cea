// A data migration from version 0.5.0. In that version, any target, preset or comfort temperature
// turned on a thermostat that had no stored mode. This step "converts" such an implicit mode into a
// stored one, so that the thermostat stays on.
//
// Today the same rows describe a thermostat that is off, so the step must never run on newer data.
// Each Pi therefore records in `modesConvertedTable` that it has run.

import type { Change } from "#base/change";
import { ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import type { ThermostatMode } from "#config/shared/thermostat-modes";
import type { FeatureContext } from "#feature/feature";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ONLY } from "#mesh/tables/keys";
import { equipmentByRoom, resolveMode } from "../rooms/targets/equipment.ts";
import { hasChosenTemperature } from "../rooms/targets/stored-targets.ts";
import { thermostatTable } from "../rooms/targets/tables.ts";
import { predictEquipment } from "../rooms/targets/unused-modes.ts";
import { modesConvertedTable } from "./tables.ts";

interface ImplicitMode {
  readonly room: string;
  readonly mode: ThermostatMode;
  /** The ID of the write that deleted the room's mode in 0.5.0, if there was one. */
  readonly deletionId: string | undefined;
}

/**
 * Finds the thermostats that were on without a stored mode. Call this before the mesh starts, while
 * the replica only holds what was in the data folder.
 */
export function findImplicitModes(replica: Replica): ImplicitMode[] {
  if (modesConvertedTable.rows(replica).length > 0) return [];

  return [...equipmentByRoom(replica)].flatMap(([room, equipment]) => {
    const key = { room, field: "mode" } as const;
    if (thermostatTable.row(replica, key) || !hasChosenTemperature(replica, room)) return [];

    return {
      room,
      mode: resolveMode("auto", equipment),
      deletionId: findLastWriteId(replica, room),
    };
  });
}

/**
 * Stores the modes, and records that the step has run. The modes are only fallbacks, so a Pi that
 * is updated late can't overrule what people have chosen in the meantime.
 */
export function storeImplicitModes(
  context: FeatureContext,
  modes: readonly ImplicitMode[],
): Result<void, WriteRefusal> {
  const { replica, self } = context;

  for (const { room, mode, deletionId } of modes) {
    // A newer write may have arrived since the mesh started.
    if (findLastWriteId(replica, room) !== deletionId) continue;

    const written = thermostatTable.setFallback(context, { room, field: "mode" }, mode);
    if (!written.ok) return written;
  }

  if (modesConvertedTable.get(replica, self, ONLY)) return ok(undefined);
  return modesConvertedTable.set(context, ONLY, { count: modes.length });
}

/**
 * Returns a deletion of the mode for each room that gets its first heater or cooler from `changes`,
 * and still has a chosen temperature.
 *
 * Suppose that a Pi with 0.5.0 is off while the lab's heater is deleted and a new one is added.
 * When that Pi returns and is updated, it converts the old heater's mode, which would turn on the
 * new thermostat. A stored deletion prevents that, because it wins over a converted mode.
 */
export function outdatedModeChanges(changes: readonly Change[], replica: Replica): Change[] {
  const before = equipmentByRoom(replica);

  return [...predictEquipment(changes, replica).keys()].flatMap((room) => {
    if (before.has(room) || !hasChosenTemperature(replica, room)) return [];

    const key = { room, field: "mode" } as const;

    // A change without a value is a deletion. If a mode is already stored,
    // `changesToDeleteUnusedModes` deletes it, so there is nothing to add here.
    return thermostatTable.row(replica, key) ? [] : thermostatTable.change(key);
  });
}

function findLastWriteId(replica: Replica, room: string): string | undefined {
  return thermostatTable.winner(replica, thermostatTable.entryKey({ room, field: "mode" }))?.id;
}
