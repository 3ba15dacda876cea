// Works out the comfort ranges of the office and its rooms from their settings.

import { mappingOf } from "#base/settings/values";
import {
  type ComfortSettings,
  DEFAULT_COMFORT,
  findComfortableTemperatures,
  mapComfortFields,
} from "#config/shared/comfort-range";
import type { RoomDocument } from "#office/rooms/schemas";
import type { SettingsDocument } from "#office/settings/schemas";
import { adaptDefault } from "#office/settings/shared/default-temperatures";
import type { ValueRange } from "../parts/colour-scale.ts";

/** Returns the office's comfort range, with defaults for the limits that it hasn't set. */
export function findOfficeRange(settings: SettingsDocument): ComfortSettings {
  const unit = mappingOf(settings.values.office).temperature_unit;
  // In an office that uses °F, `adaptDefault` moves a temperature to the nearest whole °F.
  const defaults = mapComfortFields((field) =>
    adaptDefault(`comfort_range.${field}`, DEFAULT_COMFORT[field], unit),
  );
  return { ...defaults, ...mappingOf(settings.values.comfort_range) };
}

/** Returns a room's comfortable temperatures in °C, which include the target that it follows. */
export function findTemperatureRange(room: RoomDocument, office: ComfortSettings): ValueRange {
  const target = room.targets.temperature?.value;
  const isFollowed = typeof target === "number" && room.followed_targets.includes("temperature");
  return findComfortableTemperatures(
    { ...office, ...room.comfort_range },
    isFollowed ? [target] : [],
  );
}
