// Finds the device, host or other item that someone has referred to by its ID or by a name. Rooms
// have rules of their own, which are in `office/rooms/find-room.ts`.

import { err, ok, type Result } from "../result.ts";
import type { WriteRefusal } from "../service.ts";
import { nearest, unknownName } from "./nearest.ts";
import { isCalled } from "./readable-id.ts";

export interface Named {
  readonly id: string;
  readonly name: string;
  /** Further texts under which the item is shown, such as "Climate (lab-pi)". */
  readonly labels?: readonly string[];
}

/** Returns the item with this ID, or else those with this name, or else those with this label. */
export function matchNamed<T extends Named>(items: readonly T[], text: string): readonly T[] {
  const byId = items.filter(({ id }) => id === text);
  if (byId.length > 0) return byId;

  const byName = items.filter(({ name }) => isCalled(name, text));
  if (byName.length > 0) return byName;

  return items.filter(({ labels }) => labels?.some((label) => isCalled(label, text)));
}

/**
 * Returns the only item that matches. The error lists the candidates or suggests a name, so only
 * pass items that the reader may see. `what` is the type of item, such as "device".
 */
export function findNamed<T extends Named>(
  items: readonly T[],
  text: string,
  what: string,
): Result<T, WriteRefusal> {
  const matches = matchNamed(items, text);
  if (matches.length > 1) {
    const ids = matches.map(({ id }) => id).join(", ");
    const detail = `There is more than one match for "${text}". Use one of these instead: ${ids}.`;
    return err({ status: 422, detail });
  }
  if (matches[0] !== undefined) return ok(matches[0]);

  // Only suggest an ID if the user seems to have mistyped one.
  const ids = items.map(({ id }) => id);
  const names = new Set([...items.map(({ name }) => name), nearest(text, ids) ?? []].flat());
  return err({ status: 404, detail: unknownName(what, text, [...names]) });
}
