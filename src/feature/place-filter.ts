// The query parameters `room`, `floor` and `building`, which filter every list whose items belong
// to rooms. They are declared here, so that even the features that `rooms` depends on can use them.

import type { FeatureContext, PlaceQuery } from "./feature.ts";
import { optionalField, textParameter } from "./fields.ts";
import type { ListFilter } from "./operation.ts";

export const placeParameters = {
  room: optionalField(textParameter("meeting-room"), "Filter by the key or name of a room."),
  floor: optionalField(
    textParameter("2"),
    "Filter by floor. If several buildings have this floor, add `building` or use BUILDING/FLOOR.",
  ),
  building: optionalField(textParameter("Boston"), "Filter by building."),
};

export const PLACE_ANSWERS = {
  404: "The room, floor or building doesn't exist.",
  409: "Several rooms or floors have this name.",
};

/**
 * Returns the keys of the rooms that a query selects, or undefined if it names no place. Throws
 * `Refused` with one of the `PLACE_ANSWERS`.
 */
export function selectRooms(
  place: PlaceQuery,
  { features }: FeatureContext,
): ReadonlySet<string> | undefined {
  if ((place.room ?? place.floor ?? place.building) === undefined) return undefined;

  // Only the `rooms` feature defines `findRooms`. Searching for it avoids importing that feature.
  return new Set(
    [...features].flatMap(([declared, feature]) => declared.findRooms?.(place, feature) ?? []),
  );
}

/** Creates a filter that keeps an item if any of its rooms is in the requested place. */
export function filterByRooms<Item>(roomsOf: (item: Item) => readonly unknown[]): ListFilter<Item> {
  return {
    parameters: placeParameters,
    answers: PLACE_ANSWERS,
    apply(items, query, context) {
      const selected: ReadonlySet<unknown> | undefined = selectRooms(query, context);
      if (selected === undefined) return items;

      return items.filter((item) => roomsOf(item).some((room) => selected.has(room)));
    },
  };
}

/** The filter for items that have their room's key in the field `room`. */
export const placeFilter = filterByRooms((item: { readonly room?: unknown }) => [item.room]);
