import { WIRE_VERSION } from "#mesh/protocol/overlay/codec";

/** The wire version of `next-wire-node.ts`, and the key that only it writes. */
export const NEXT_WIRE = WIRE_VERSION + 1;
export const NEXT_KEY = "future/thing";
