/** A parser to test. */
export interface FuzzTarget {
  /** The name for `--parser`, and of the folder in the corpus. */
  readonly name: string;
  /** Decides how inputs are changed. */
  readonly form: "bytes" | "text";
  /** Words that the parser knows. */
  readonly words?: readonly string[];
  /** Longest input. Default: INPUT_BYTES_MAX. */
  readonly bytesMax?: number;
  /** The time limit for one input, in milliseconds. Default: INPUT_MS_MAX. */
  readonly msMax?: number;
  /** Runs the parser and checks its result. Throws if something is wrong. */
  take(input: Uint8Array): void | Promise<void>;
  /** Closes servers and sockets. */
  close?(): Promise<void>;
}

/** Throws unless `holds` is true. */
export function hold(holds: boolean, what: string): void {
  if (!holds) throw new Error(what);
}
