// The type in which features describe changes to the office's shared state.

/**
 * A write to one row of a last-writer-wins (LWW) map, which is a table that any Pi can edit. API
 * operations describe what they store as a list of these.
 */
export interface Change {
  /** The key of the entry, such as `target/lab/temperature`. */
  readonly key: string;
  /** Any JSON value. If it is missing, the row is deleted. */
  readonly value?: unknown;
}
