// Messages between the benchmark and the measured programs, over Node's IPC channel.

/** The command-line argument of a measured program. */
export interface Plan {
  readonly index: number;
  readonly count: number;
  readonly address: string;
  readonly port: number;
  /** The addresses of all members. */
  readonly addresses: readonly string[];
  /** The address of the hub, if there is one. */
  readonly hub: string;
  readonly folder: string;
}

/** Makes a member write its reading with this sequence number. */
export interface Order {
  readonly seq: number;
}

/** A write that was sent or received, with the time on the machine's monotonic clock. */
export type Sighting = readonly [origin: number, seq: number, atMs: number];

export type Report =
  | { readonly type: "open" }
  | {
      readonly type: "seen";
      readonly wrote: readonly Sighting[];
      readonly heard: readonly Sighting[];
    };

/** A running member of a system. */
export interface Member {
  write(seq: number): void;
}

/** Starts a member. It calls `heard` for each write of another member. */
export type Open = (plan: Plan, heard: (origin: number, seq: number) => void) => Promise<Member>;
