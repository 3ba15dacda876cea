// Reads and updates the part of the URL after the "#". It holds the path of the current view, and a
// query with the state of its tables and charts, as in `#/network?show=new&sort=-ip`. People can
// therefore bookmark and share what they see.

import { Shared, useShared } from "./shared.ts";

const hash = new Shared(location.hash);
window.addEventListener("hashchange", () => hash.set(location.hash));

function split(address: string): { readonly path: string; readonly query: URLSearchParams } {
  const [path = "", ...rest] = address.split("?");
  return { path, query: new URLSearchParams(rest.join("?")) };
}

/** Returns the view's path, such as `#/network`. It follows the back and forward buttons. */
export function usePath(): string {
  return split(useShared(hash)).path;
}

/** Returns the query parameters that follow the view's path. */
export function useQuery(): URLSearchParams {
  return split(useShared(hash)).query;
}

/** Changes query parameters without adding a history entry. The value "" removes a parameter. */
export function setQuery(changes: Readonly<Record<string, string>>): void {
  const { path, query } = split(hash.value);
  // The page may have been opened with a share link, whose token must not reappear in the URL.
  const view = path.startsWith("#/") ? path : "#/";
  hash.set(withQuery(view, { ...Object.fromEntries(query), ...changes }));

  try {
    history.replaceState(history.state, "", hash.value);
  } catch {
    // Safari allows only 100 calls in 30 seconds. The next successful call updates the URL.
  }
}

/** Appends a query to a view's path, leaving out empty values. */
export function withQuery(path: string, values: Readonly<Record<string, string>>): string {
  const query = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value)));
  return query === "" ? path : `${path}?${query}`;
}

/**
 * Works like `useState`, but keeps the value in a query parameter. A missing or unknown value means
 * `defaultChoice`, which is therefore left out of the URL.
 */
export function useQueryChoice<T extends string>(
  name: string,
  choices: readonly T[],
  defaultChoice: T,
): readonly [T, (value: T) => void] {
  const written = useQuery().get(name);
  const choose = (value: T) => setQuery({ [name]: value === defaultChoice ? "" : value });
  return [choices.find((choice) => choice === written) ?? defaultChoice, choose];
}
