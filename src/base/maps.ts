// Operations that JavaScript's `Map` lacks.

/** Deletes every entry that `matches`. */
export function deleteWhere<K, V>(map: Map<K, V>, matches: (value: V, key: K) => boolean): void {
  for (const [key, value] of map) {
    if (matches(value, key)) map.delete(key);
  }
}

/** Sets a key as the map's newest entry, and deletes the oldest if there are more than `max`. */
export function setNewest<K, V>(map: Map<K, V>, key: K, value: V, max: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > max) map.delete(map.keys().next().value as K);
}
