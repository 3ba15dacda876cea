// Sorts texts as people expect, so that "Room 10" comes after "Room 2".

/** It is only created when needed, because loading its data takes time and memory. */
let collator: Intl.Collator | undefined;

/** Unlike `localeCompare` with options, this doesn't create a collator for every comparison. */
export function compareNaturally(left: string, right: string): number {
  collator ??= new Intl.Collator("en", { numeric: true });
  return collator.compare(left, right);
}
