// Compares two lists item by item, for example to find out whether a cached result is still valid.

/** Whether the lists have the same items in the same order. By default, they must be identical. */
export function isSameList<T>(
  left: readonly T[],
  right: readonly T[],
  isSame = (item: T, other: T) => item === other,
): boolean {
  if (left.length !== right.length) return false;
  return left.every((item, index) => isSame(item, right[index] as T));
}
