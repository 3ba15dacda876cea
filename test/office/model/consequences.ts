// The part of the oracle that knows what else a request changes, according to the guides. This file
// imports nothing from Watercooler.

import { deletion, listThings, roomOf, type Shown, type Wish } from "./ledger.ts";

/** Returns what comes with these wishes. Nothing is deleted that the same request names. */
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

  const deletions = [...modes, ...leftovers].flatMap((key): Wish | [] => {
    const named = wishes.find((wish) => wish.key === key);
    if (named === undefined) return deletion(key);

    // Asking to keep a value that would otherwise be deleted is a new choice of that value.
    const isKept = named.type === "edit" && Object.keys(named.fields).length === 0;
    return isKept ? { ...named, fields: before.things.get(key) ?? {} } : [];
  });

  // A request that lists a rule means the device that has the rule's ID now, even if that is new.
  const renewals = wishes
    .filter(({ type, key }) => type === "edit" && key.startsWith("setting/rules."))
    .map(({ key }): Wish => {
      const fields = { switch: before.things.get(key)?.switch };
      return { type: "edit", key, fields, unchanged: ["switch"] };
    });
  return [...deletions, ...renewals];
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
