// The hook with which views load the data that the live socket doesn't provide. It connects Preact
// to TanStack Query, which shares requests, retries them and discards late answers.

import { QueryObserver, type QueryObserverOptions } from "@tanstack/query-core";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { isHistoryPath, isIncomplete, readCache } from "./read-cache.ts";
import {
  apiFetch,
  type FailedRequest,
  isTemporary,
  lacksPermission,
  resultOf,
  type WriteResult,
} from "./requests.ts";

/** Edits reload a read at once. This interval is for other changes, such as a code that expires. */
const DEFAULT_POLL_MS = 30_000;
/** A temporary failure is retried this many times before the user is told about it. */
const RETRIES = 2;
const FIRST_RETRY_MS = 500;
/** After that, it is retried at least this often, because nobody attends to a wall screen. */
const RECOVERY_MS = 30_000;
/** Without a time limit, a request that hangs would prevent all later ones for the same path. */
const ANSWER_MS_MAX = 60_000;

/** The state of a read. It is loading while it has neither data nor a failure. */
export interface Read<T> {
  /** The latest answer. It is kept if a later request fails. */
  readonly data: T | undefined;
  /** Why the latest request failed, after its retries. */
  readonly failure: FailedRequest | undefined;
  /**
   * True until a request for this path has ended since the component began to read it. Any data
   * before that was loaded for another component or path.
   */
  readonly isProvisional: boolean;
  /** Loads the data now, or waits for the request that is under way. Never rejects. */
  reload(): Promise<void>;
}

interface ReadOptions<T> {
  /**
   * The polling interval, which may depend on the latest answer. A function returns undefined to
   * stop the polling. The default is `DEFAULT_POLL_MS`, or no polling for charts and reports.
   */
  readonly everyMs?: number | ((data: T) => number | undefined);
  /** Sends no requests while this is true. */
  readonly isPaused?: boolean;
  /** Shows the previous path's data while a new path loads. */
  readonly keepsPrevious?: boolean;
  /**
   * How long to keep data that no component shows. Such data is reused until its next poll is due.
   * By default, it is dropped at once.
   */
  readonly keptMs?: number;
  /** Replaces the GET request. The path then only identifies the data in the cache. */
  load?(signal: AbortSignal): Promise<WriteResult<T>>;
}

/** Loads the document at an API path. Pass the result to `ReadStatus` or `ReadFailure`. */
export function useRead<T>(path: string, options: ReadOptions<T> = {}): Read<T> {
  const query = readCache.defaultQueryOptions(describeQuery(path, options));
  const [observer] = useState(() => new QueryObserver(readCache, query));
  const [, redraw] = useState<unknown>();
  const result = observer.getOptimisticResult(query);
  useLayoutEffect(() => observer.setOptions(query));
  useLayoutEffect(() => observer.subscribe(redraw), []);

  // A query without data forgets its error during each new attempt. We remember the error, so that
  // the message doesn't flicker.
  const failure = useRef<FailedRequest | undefined>(undefined);
  const hasOnlyFailed = result.errorUpdateCount > 0 && result.dataUpdatedAt === 0;
  failure.current = result.error ?? (hasOnlyFailed ? failure.current : undefined);

  return {
    // If this path has never loaded, don't show the previous path's data next to the error.
    data: hasOnlyFailed ? undefined : result.data?.document,
    failure: failure.current,
    isProvisional: !result.isFetchedAfterMount,
    reload: async () => void (await observer.refetch({ cancelRefetch: false })),
  };
}

/** Combines two reads into one, which has data once both have, and fails if either does. */
export function joinReads<A, B>(first: Read<A>, second: Read<B>): Read<readonly [A, B]> {
  const { data: firstData } = first;
  const { data: secondData } = second;
  return {
    data: firstData === undefined || secondData === undefined ? undefined : [firstData, secondData],
    failure: first.failure ?? second.failure,
    isProvisional: first.isProvisional || second.isProvisional,
    reload: async () => void (await Promise.all([first.reload(), second.reload()])),
  };
}

/**
 * Wraps a document for the cache. An empty response gives undefined, which the library doesn't
 * accept as data.
 */
interface Answer<T> {
  readonly document: T;
}

function describeQuery<T>(
  path: string,
  options: ReadOptions<T>,
): QueryObserverOptions<Answer<T>, FailedRequest> {
  const { isPaused, keepsPrevious, keptMs = 0 } = options;
  const { everyMs = isHistoryPath(path) ? undefined : DEFAULT_POLL_MS } = options;
  const { load = (signal) => resultOf<T>(apiFetch(path, { signal })) } = options;
  const findInterval = (answer: Answer<T> | undefined) => {
    const usualMs = typeof everyMs === "function" ? answer && everyMs(answer.document) : everyMs;
    // An answer from which readings are missing is never final.
    return isIncomplete(answer) ? Math.min(usualMs ?? RECOVERY_MS, RECOVERY_MS) : usualMs;
  };

  return {
    queryKey: [path],
    queryFn: ({ signal }) => loadInTime(load, signal),
    enabled: !isPaused,
    // A browser may consider itself offline on a network that has Pis but no internet.
    networkMode: "always",
    retry: (count, failure) => count < RETRIES && isTemporary(failure),
    retryDelay: (count) => FIRST_RETRY_MS * 2 ** count,
    refetchInterval: ({ state }) => adjustInterval(findInterval(state.data), state.error),
    staleTime: ({ state }) => Math.min(keptMs, findInterval(state.data) ?? keptMs),
    gcTime: keptMs,
    placeholderData: (previous) => (keepsPrevious ? previous : undefined),
    notifyOnChangeProps: ["data", "error", "isFetchedAfterMount"],
  };
}

/**
 * Runs `load` with a time limit, and rejects with a `FailedRequest` if it fails. The signals are
 * combined by hand, because old browsers lack `AbortSignal.any` and `.timeout`.
 */
async function loadInTime<T>(
  load: NonNullable<ReadOptions<T>["load"]>,
  cancellation: AbortSignal,
): Promise<Answer<T>> {
  const request = new AbortController();
  const abort = () => request.abort();
  const timer = setTimeout(abort, ANSWER_MS_MAX);
  cancellation.addEventListener("abort", abort);

  const result = await load(request.signal).finally(() => clearTimeout(timer));
  if (!result.ok) throw result;

  return { document: result.document };
}

/** Returns the time until the next request in milliseconds, or false if there is none. */
function adjustInterval(everyMs: number | undefined, failure: FailedRequest | null) {
  if (failure && lacksPermission(failure)) return false;
  if (failure && isTemporary(failure)) return Math.min(everyMs ?? RECOVERY_MS, RECOVERY_MS);

  return everyMs ?? false;
}
