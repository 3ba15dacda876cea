import { useEffect, useState } from "preact/hooks";
import { fetchDocument } from "./requests.ts";
import { useUser } from "./user.ts";

/**
 * A document that is loaded again regularly and after each form that succeeds, and a
 * function that loads it at once. Without an answer the last one stays: the header says so.
 */
export function usePolled<T>(path: string, everyMs: number, first: T) {
  const [document, setDocument] = useState(first);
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
