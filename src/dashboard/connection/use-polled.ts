// Polls the API for data that the live socket doesn't provide.

import { useEffect, useState } from "preact/hooks";
import { fetchDocument } from "./requests.ts";
import { useUser } from "./user.ts";

/**
 * Returns the document at a path, and a function that reloads it immediately. It also reloads at an
 * interval, and whenever the user is refreshed, which every successful form does. If a request
 * fails, the last document is kept, and the header reports a lost connection.
 */
export function usePolled<T>(path: string, everyMs: number, initial: T) {
  const [document, setDocument] = useState(initial);
  const refresh = async () => {
    const found = await fetchDocument<T>(path);
    if (found !== undefined) setDocument(found);
  };

  useEffect(() => {
    void refresh();
    const timer = setInterval(() => void refresh(), everyMs);
    return () => clearInterval(timer);
  }, [path, everyMs, useUser()]);
  return [document, refresh] as const;
}
