/** `sessionStorage` belongs to one tab and survives a reload. `localStorage` lasts for good. */
type StorageArea = "localStorage" | "sessionStorage";

/** The value that this browser has stored under a key. Undefined or null if there is none. */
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
