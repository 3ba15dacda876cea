// Uses a `Map` as a cache of limited size, relying on its insertion order.

/** Sets a key as the map's newest entry, and deletes the oldest if there are more than `max`. */
export function setNewest<K, V>(map: Map<K, V>, key: K, value: V, max: number): void {
  map.delete(key);
  map.set(key, value);
  if (map.size > max) map.delete(map.keys().next().value as K);
}
