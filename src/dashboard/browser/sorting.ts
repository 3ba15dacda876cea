// Comparators for sorting by a condition, such as whether a device needs attention. Both return 0
// for a tie, so you can add another criterion with `||`.

/** Sorts the items that meet a condition before those that don't. */
export function trueFirst(left: boolean, right: boolean): number {
  if (left === right) return 0;
  return left ? -1 : 1;
}

/** Sorts the items that meet a condition after those that don't. */
export function trueLast(left: boolean, right: boolean): number {
  return trueFirst(right, left);
}
