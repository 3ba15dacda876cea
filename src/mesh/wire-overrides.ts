// A test hook for checking that this version can share a mesh with future versions.

import type { ConnectionTransport } from "./connections/port.ts";
import type { MeshDriver } from "./driver.ts";
import type { FrameCodec } from "./protocol/overlay/codec.ts";
import type { EntryCodec } from "./protocol/replica/entry-codec.ts";
import type { Replica } from "./protocol/replica/replica.ts";

/**
 * Replaces parts of the wire protocol, so that a node behaves like a future version. Only tests use
 * this interface.
 */
export interface WireOverrides {
  /** The newest wire version that the simulated node supports. */
  readonly version: number;
  /** This method and the next three receive the node's real part, and return its replacement. */
  hello(own: Uint8Array): Uint8Array;
  frames(own: FrameCodec): FrameCodec;
  entries(own: EntryCodec): EntryCodec;
  connections(own: ConnectionTransport): ConnectionTransport;
  /** Called before the node starts. It must not write any entries yet. */
  begin(node: Pick<MeshDriver, "write" | "every">, replica: Replica): void;
}
