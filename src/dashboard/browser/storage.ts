// Keeps JSON values in the browser's storage, without failing if the storage is blocked or full.

/** `sessionStorage` belongs to one tab and survives a reload. `localStorage` is permanent. */
type StorageArea = "localStorage" | "sessionStorage";

/** Returns the value stored under a key: null if there is none, or undefined if it's unreadable. */
export function readStored(key: string, area: StorageArea = "localStorage"): unknown {
  try {
    return JSON.parse(window[area].getItem(key) ?? "null");
  } catch {
    return undefined;
  }
}

/** Stores a value in this browser. Undefined deletes it. */
export function store(key: string, value: unknown, area: StorageArea = "localStorage"): void {
  try {
    if (value === undefined) window[area].removeItem(key);
    else window[area].setItem(key, JSON.stringify(value));
  } catch {
    // Without storage the page works, but it forgets everything when it is reloaded.
  }
}
