// The part of the oracle that knows what else a request deletes, according to the guides. This file
// imports nothing from Watercooler.

import { deletion, listThings, roomOf, type Shown, type Wish } from "./ledger.ts";

/** Returns the deletions that come with these wishes, unless the same request names the thing. */
export function findConsequences(wishes: readonly Wish[], before: Shown): Wish[] {
  // A thermostat's mode goes with the last heater of its room.
  const stillHeated = listHeatedRooms(applyWishes(wishes, before));
  const modes = listHeatedRooms(before)
    .filter((room) => !stillHeated.includes(room))
    .map((room) => `thermostat/${room}/mode`);

  // A room's first heater starts with a thermostat that is off.
  const leftovers = [...new Set(stillHeated)]
    .filter((room) => !listHeatedRooms(before).includes(room))
    .map((room) => `thermostat/${room}/mode`)
    .filter((key) => Object.values(before.things.get(key) ?? {}).includes("heat"));

  // A rule for a single device goes with that device, and never passes to a new one.
  const ended = wishes.filter(({ type }) => type !== "edit").map(({ key }) => key);
  const rules = listThings(before, "setting/rules.")
    .filter(({ fields }) => ended.includes(`device/${fields.switch}`))
    .map(({ key }) => key);

  return [...modes, ...leftovers, ...rules].flatMap((key): Wish | [] => {
    const named = wishes.find((wish) => wish.key === key);
    if (named === undefined) return deletion(key);

    // Asking to keep a value that would otherwise be deleted is a new choice of that value.
    const isKept = named.type === "edit" && Object.keys(named.fields).length === 0;
    return isKept ? { ...named, fields: before.things.get(key) ?? {} } : [];
  });
}

function applyWishes(wishes: readonly Wish[], before: Shown): Shown {
  const things = new Map(before.things);
  for (const { type, key, fields } of wishes) {
    // The devices of a removed Pi stay in its room.
    if (type === "delete" && !key.startsWith("pi/")) things.delete(key);
    else things.set(key, { ...things.get(key), ...fields });
  }
  return { ...before, things };
}

function listHeatedRooms(shown: Shown): unknown[] {
  return listThings(shown, "device/")
    .filter(({ fields }) => fields.kind === "heating")
    .map(({ fields }) => roomOf(shown, fields));
}
