// Collects the readings of an import in this Pi's history file, before the import is published.
// They are stored in numbered "blocks", each with one day of one kind of reading from one sensor.

import { refusal } from "#base/problems/refusals";
import type { FeatureContext } from "#feature/feature";
import { Refused } from "#feature/operation";
import { describeWriteFailure } from "#mesh/tables/table";
import { newId, officeNowMs } from "../../access/credentials.ts";
import type { StoredImport } from "../tables.ts";
import type { BlockStore } from "./block-store.ts";
import { type PastReadings, packBlocks } from "./blocks.ts";

/**
 * An import in progress. Its blocks only take effect once the caller writes `row` to the replicated
 * `importTable`.
 */
export class ImportDraft {
  readonly id: string;
  /**
   * A summary of the readings so far. Its time range starts empty (from Infinity to 0), and `add`
   * widens it.
   */
  row: StoredImport;

  constructor(
    private readonly context: FeatureContext,
    private readonly store: BlockStore,
    name: string,
  ) {
    const createdMs = officeNowMs(context);
    this.id = newId(context);
    this.row = { name, blocks: 0, readings: 0, fromMs: Infinity, toMs: 0, createdMs };
  }

  /** Saves all of the readings to the SD card, or saves none and throws `Refused` with 507. */
  add(series: readonly PastReadings[]): void {
    const { row } = this;
    const blocks = series.flatMap((past) => packBlocks(this.context.self, past));
    if (blocks.length === 0) return;

    // The number of blocks so far is also the number of the first new block.
    const saved = this.store.append(this.id, row.blocks, blocks);
    if (!saved.ok) {
      throw new Refused(
        507,
        saved.error === "full" ? refusal("history-full") : describeWriteFailure(saved.error),
      );
    }

    let { readings, fromMs, toMs } = row;
    for (const past of series) {
      readings += past.readings.length;
      for (const { atMs } of past.readings) {
        fromMs = Math.min(fromMs, Math.floor(atMs));
        toMs = Math.max(toMs, Math.floor(atMs));
      }
    }
    this.row = { ...row, blocks: row.blocks + blocks.length, readings, fromMs, toMs };
  }
}
