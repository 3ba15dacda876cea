import { useEffect, useState } from "preact/hooks";
import { apiFetch, resultOf, type WriteResult } from "../connection/requests.ts";
import { useUser } from "../connection/user.ts";

/**
 * Loads lists that are only of use together, and loads them again after each `refreshUser`.
 * Returns their documents in the order of the paths, or the first failure, or undefined until then.
 */
export function useLists<T extends readonly unknown[]>(
  ...paths: { [K in keyof T]: string }
): WriteResult<T> | undefined {
  const [lists, setLists] = useState<WriteResult<T>>();

  const load = async () => {
    const results = await Promise.all(paths.map((path) => resultOf(apiFetch(path))));
    const document = results.map((result) => result.ok && result.document) as unknown as T;
    setLists(results.find((result) => !result.ok) ?? { ok: true, document });
  };
  useEffect(() => void load(), [paths.join(), useUser()]);

  return lists;
}
