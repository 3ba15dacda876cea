// The cache behind `useRead`, and the events that make its data outdated: a write, another
// person's edit, a new connection and a change of the credential.

import { type Query, QueryClient } from "@tanstack/query-core";
import { credential } from "./credential.ts";
import { writeCount } from "./requests.ts";

/** These reads cost the Pi a lot of work, and ordinary writes don't change their results. */
const HISTORY_PATH = /^\/v1\/(history|report)/;

/** The key of each query is a list that contains only the path of its read. */
export const readCache = new QueryClient();
// This reloads the data when the user returns to the tab.
readCache.mount();

writeCount.listen(reloadCurrentData);

let previousCredential = credential.value;
credential.listen((next) => {
  // A visitor's data is public, so it can stay until its replacement arrives. Clearing it would
  // close the very form that has asked the user to sign in. Data that was loaded with a credential
  // is cleared at once.
  if (previousCredential === undefined) reloadWhere(() => true);
  else void readCache.resetQueries();

  readCache.removeQueries({ predicate: (query) => query.getObserversCount() === 0 });
  previousCredential = next;
});

/** Reloads all reads, except charts and reports. */
export function reloadCurrentData(): void {
  reloadWhere((query) => !isHistory(query));
}

/** Reloads all charts and reports. Call it after changing past readings. */
export function reloadHistory(): void {
  reloadWhere(isHistory);
}

/** Reloads the charts and reports from which readings were missing. */
export function reloadIncomplete(): void {
  reloadWhere(({ state }) => isIncomplete(state.data));
}

/** Whether a cached answer says that readings are missing from it. */
export function isIncomplete(answer: unknown): boolean {
  return Object(answer).document?.complete === false;
}

/**
 * Reloads all reads, except charts and reports that have finished loading. One that is still
 * loading may be waiting for the Pi that we lost.
 */
export function reloadAfterReconnect(): void {
  reloadWhere((query) => {
    const { status, fetchStatus } = query.state;
    return !isHistory(query) || status !== "success" || fetchStatus !== "idle";
  });
}

function reloadWhere(predicate: (query: Query) => boolean): void {
  // Invalidating a query doesn't restart its first request, whose answer may already be outdated.
  // So we cancel such requests first.
  void readCache.cancelQueries({
    predicate: (query) => query.state.data === undefined && predicate(query),
  });
  void readCache.invalidateQueries({ predicate });
}

export function isHistoryPath(path: string): boolean {
  return HISTORY_PATH.test(path);
}

function isHistory({ queryKey: [path] }: Query): boolean {
  return isHistoryPath(String(path));
}
