// Makes sure that deleted names and secrets really disappear from the SD card. SQLite can leave
// copies of deleted rows in its files, so the files have to be rewritten.

import type { Service } from "#base/service";
import type { NodeContext } from "../node-context.ts";
import type { AnyLwwMap } from "./lww-map.ts";

/** The minimum time between two wipes, because each wipe rewrites the whole database file. */
const PAUSE_MS = 1_000;

/** Wipes this Pi's database files when a private value of an LWW map is replaced or deleted. */
export class Wiper implements Service {
  /** The private values at the last poll, as "KEY VALUE". A wipe is due when one disappears. */
  private previousValues: ReadonlySet<string> = new Set();
  private isDue = false;
  private isPausing = false;
  private cancelLostValuesTimer: (() => void) | undefined;
  private readonly context: NodeContext;
  private readonly table: Pick<AnyLwwMap, "privateWrites" | "eraseLostValues" | "isChangedBy">;

  constructor(
    context: NodeContext,
    table: Pick<AnyLwwMap, "privateWrites" | "eraseLostValues" | "isChangedBy">,
  ) {
    this.context = context;
    this.table = table;
  }

  start(): void {
    const { mesh, replica } = this.context;

    // `seen` lists the writes that a write has replaced. If there are any, we wipe the files now
    // with `mesh.erase`, because the previous process may have exited before it could do so.
    if (this.table.privateWrites(replica).some(({ seen }) => seen.length > 0)) mesh.erase("file");
    this.poll();
    mesh.onEntries((entries) => {
      if (entries.some(({ key }) => this.table.isChangedBy(key))) this.poll();
    });
  }

  stop(): void {
    this.cancelLostValuesTimer?.();
    if (this.isDue) this.context.mesh.erase("file");
  }

  private poll(): void {
    // If one Pi sets a value while another deletes the row, the value can lose and yet stay stored.
    // `eraseLostValues` deletes such a row again, which removes the value. That writes entries, so
    // it has to wait until the mesh has finished telling its listeners about the current ones.
    this.cancelLostValuesTimer?.();
    this.cancelLostValuesTimer = this.context.timers.set(0, () =>
      this.table.eraseLostValues(this.context),
    );

    const values = this.table
      .privateWrites(this.context.replica)
      .filter(({ value }) => value !== undefined)
      .map(({ key, value }) => `${key} ${value}`);
    const current = new Set(values);
    this.isDue ||= [...this.previousValues].some((value) => !current.has(value));
    this.previousValues = current;
    if (!this.isPausing) this.wipeIfDue();
  }

  /** Wipes the files if a wipe is due. We can ignore failures, because the mesh retries them. */
  private wipeIfDue(): void {
    // Every wipe starts a pause. The pause ends when the timer finds that no further wipe is due.
    this.isPausing = this.isDue;
    if (!this.isDue) return;
    this.isDue = false;
    this.context.mesh.erase("file");
    this.context.timers.set(PAUSE_MS, () => this.wipeIfDue());
  }
}
