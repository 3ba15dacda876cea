// Estimates the Pi's current time from its HTTP responses. The browser's own clock isn't reliable,
// because a tablet on the wall can be wrong by days.

/** The `Date` header is rounded down to whole seconds, so it is half a second behind on average. */
const HALF_SECOND_MS = 500;

/** The node's time when `performance.now()` was 0. */
let startedAtMs: number | undefined;

/** Updates the estimate from a response's `Date` header. */
export function syncNodeClock(reply: Response): void {
  const nodeMs = Date.parse(reply.headers.get("date") ?? "");
  if (!Number.isNaN(nodeMs)) startedAtMs = nodeMs + HALF_SECOND_MS - performance.now();
}

/** Returns the node's time in Unix milliseconds, or the browser's time until that is known. */
export function nodeNowMs(): number {
  return startedAtMs === undefined ? Date.now() : startedAtMs + performance.now();
}
