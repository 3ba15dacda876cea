import { type Millis, SECOND_MS } from "#base/time/time";
import { DEFAULT_PARAMETERS, type OverlayParameters } from "#mesh/protocol/overlay/parameters";

/** The tuning of a run. */
export interface Setting {
  /** Frames to a peer are combined, so that it gets at most one message in this time. */
  readonly batchMs: Millis;
  readonly parameters: OverlayParameters;
}

export type SettingName = "messages" | "latency";

/** Shorter retries than normal, because Maelstrom gives only 10 s to recover. */
const FAST_RETRIES: Partial<OverlayParameters> = {
  retryMsMax: 4 * SECOND_MS,
  quietMsMax: 10 * SECOND_MS,
  probeMs: 2 * SECOND_MS,
  probeMsMax: 4 * SECOND_MS,
  syncMs: 3 * SECOND_MS,
};

export const SETTINGS: Readonly<Record<SettingName, Setting>> = {
  // Plumtree as in the daemon, with longer timers: with 100 ms per hop an announcement must not
  // arrive before the entry itself.
  messages: {
    batchMs: 150,
    parameters: {
      ...DEFAULT_PARAMETERS,
      ...FAST_RETRIES,
      ihaveMs: 400,
      graftMs: 600,
      graftAgainMs: 400,
      pruneMs: 1_000,
    },
  },
  // No link is pruned, so every entry takes the shortest path. Because of the batches this costs
  // more bytes, but hardly more messages.
  latency: {
    batchMs: 85,
    parameters: {
      ...DEFAULT_PARAMETERS,
      ...FAST_RETRIES,
      pruneAfter: Number.MAX_SAFE_INTEGER,
      graftMs: 600,
      graftAgainMs: 400,
    },
  },
};
