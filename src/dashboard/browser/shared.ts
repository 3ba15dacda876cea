// A minimal observable store, for state that is needed both inside and outside components.

import { useLayoutEffect, useState } from "preact/hooks";

/** A value that the whole page shares. It lives in memory until the page is reloaded. */
export class Shared<T> {
  private readonly listeners = new Set<(value: T) => void>();
  value: T;

  constructor(value: T) {
    this.value = value;
  }

  set(value: T): void {
    this.value = value;
    for (const listener of this.listeners) listener(value);
  }

  /** Calls the listener after every `set`. Returns a function that unsubscribes it. */
  listen(listener: (value: T) => void): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }
}

/** Returns the current value, and re-renders the component when the value changes. */
export function useShared<T>(shared: Shared<T>): T {
  const [, redraw] = useState(shared.value);
  useLayoutEffect(() => shared.listen(redraw), [shared]);
  return shared.value;
}
