/** The `Date` header has whole seconds, so it is half a second old on average. */
const HALF_SECOND_MS = 500;

/** The node's time when `performance.now()` was 0. */
let startedAtMs: number | undefined;

/** Learns the node's time from its answer. */
export function readTime(reply: Response): void {
  const nodeMs = Date.parse(reply.headers.get("date") ?? "");
  if (!Number.isNaN(nodeMs)) startedAtMs = nodeMs + HALF_SECOND_MS - performance.now();
}

/** The node's time. The clock of a tablet on the wall can be days off. */
export function nodeNowMs(): number {
  return startedAtMs === undefined ? Date.now() : startedAtMs + performance.now();
}
