// Copies the databases of a running node into its data folder. The backup command packs and then
// deletes them. For a download, the node does both itself.
//
// The copies contain names that people may delete later, so they must not be left behind if the
// command is killed. The node therefore also deletes them after a few minutes, and whenever it
// stops or starts. At startup, it deletes the files of an interrupted extraction too.

import { mkdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { statOf } from "#base/optional-file";
import { err, ok, type Result } from "#base/result";
import type { Service, WriteRefusal } from "#base/service";
import { pause } from "#base/time/deadline";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Persistence } from "#mesh/persistence";
import { STORE_FILE } from "#mesh/store/header";
import type { Copyable } from "#mesh/store/port";
import { COPIES_PREFIX, HISTORY_FILE, namesIn } from "./data-files.ts";
import { EXTRACTING } from "./finish-restore.ts";
import type { BackupBody, BackupCopiesDocument } from "./schemas.ts";

/**
 * The command has this long to open the copies. Packing may take longer, because a file that is
 * already open stays readable after it has been deleted.
 */
export const COPIES_KEPT_MS = 5 * MINUTE_MS;
/** Respond within this time, since clients give up after 10 s and a large history takes longer. */
const ANSWER_MS_MAX = 3 * SECOND_MS;
/** The disk space that the copies must leave free, so that the node can keep writing. */
const RESERVE_MB = 20;
const ID_BYTES = 8;
const COPIES_FOLDER = new RegExp(`^${COPIES_PREFIX}[0-9a-f]{16}$`);

export interface BackupContext extends FeatureContext {
  readonly persistence: Persistence;
  readonly data: { readonly store: Copyable };
}

type CopyResult = Result<BackupCopiesDocument, WriteRefusal>;

/** The disk doesn't have enough free space for the copies. */
export class NoSpace extends Error {
  readonly neededMb: number;
  readonly freeMb: number;

  constructor(neededMb: number, freeMb: number) {
    super(`it needs ${neededMb} MB of free space`);
    this.neededMb = neededMb;
    this.freeMb = freeMb;
  }
}

export class DatabaseCopies implements Service {
  /** The requests of backup commands, by the names of their folders. */
  private readonly jobs = new Map<string, Promise<CopyResult>>();
  /** The names of the folders that are wanted. A copy that is no longer wanted doesn't begin. */
  private readonly folders = new Set<string>();
  /** Settles when the latest copy has ended. */
  private latestCopy: Promise<unknown> = Promise.resolve();
  private readonly context: BackupContext;
  private readonly history: Copyable;

  constructor(context: BackupContext, history: Copyable) {
    this.context = context;
    this.history = history;
  }

  start(): void {
    for (const name of namesIn(this.context.config.dataDir))
      if (COPIES_FOLDER.test(name) || name === EXTRACTING) this.remove(name);
  }

  stop(): void {
    for (const name of this.folders) this.remove(name);
  }

  /**
   * Starts copying, unless a request with the same ID already has. Resolves with `done: false` if
   * the copies aren't ready within a few seconds, and the client then repeats its request.
   */
  write({ id, history }: BackupBody): Promise<CopyResult> {
    const name = COPIES_PREFIX + id;
    const job = this.jobs.get(name) ?? this.copyForCommand(name, history);
    this.jobs.set(name, job);

    const pending = pause(this.context.timers, ANSWER_MS_MAX).then(() => ok({ done: false }));
    return Promise.race([job, pending]);
  }

  /**
   * Returns a folder with copies, which is deleted as soon as `ended` aborts. That also stops the
   * copying. Rejects with `NoSpace`, or with the errors of SQLite and the file system.
   */
  async keepUntil(ended: AbortSignal, history: BackupBody["history"]): Promise<string> {
    ended.throwIfAborted();
    const name = COPIES_PREFIX + this.context.secrets.randomBytes(ID_BYTES).toHex();
    ended.addEventListener("abort", () => this.remove(name));

    await this.copyInTurn(name, history);
    return join(this.context.config.dataDir, name);
  }

  private async copyForCommand(name: string, history: BackupBody["history"]): Promise<CopyResult> {
    try {
      await this.copyInTurn(name, history);
      return ok({ done: true });
    } catch (error) {
      this.remove(name);
      const why = `The Pi couldn't copy its data (${(error as Error).message}).`;
      const fix = "Free up some space, add --without-history, or stop Watercooler and try again.";
      return err({ status: 507, detail: `${why} ${fix}` });
    } finally {
      this.context.timers.set(COPIES_KEPT_MS, () => {
        this.jobs.delete(name);
        this.remove(name);
      });
    }
  }

  /** Copies are made one after another, so that no two of them count on the same free space. */
  private copyInTurn(name: string, history: BackupBody["history"]): Promise<void> {
    this.folders.add(name);
    const copied = this.latestCopy.then(() => this.copy(name, history));
    this.latestCopy = copied.catch(() => {});
    return copied;
  }

  private async copy(name: string, history: BackupBody["history"]): Promise<void> {
    if (!this.folders.has(name)) throw new Error("the backup was cancelled");

    // Flush first, because some acknowledged writes may only be in memory so far.
    const flushed = this.context.persistence.flush("all", "durable");
    if (!flushed.ok) throw new Error(`the disk is ${flushed.error}`);

    this.checkSpace(history === "with" ? [STORE_FILE, HISTORY_FILE] : [STORE_FILE]);
    const folder = join(this.context.config.dataDir, name);
    mkdirSync(folder, { mode: 0o700 });
    if (history === "with") await this.history.copyTo(join(folder, HISTORY_FILE));
    // Copy the state last, so that it is as recent as possible.
    await this.context.data.store.copyTo(join(folder, STORE_FILE));
  }

  private checkSpace(files: readonly string[]): void {
    const sizes = files.map((file) => statOf(join(this.context.config.dataDir, file)));
    const neededMb = sizes.reduce((sum, stat) => sum + (stat?.size ?? 0) / 1e6, RESERVE_MB);

    const { bavail: freeBlocks, bsize: blockBytes } = statfsSync(this.context.config.dataDir);
    const freeMb = (freeBlocks * blockBytes) / 1e6;
    if (freeMb < neededMb) throw new NoSpace(Math.ceil(neededMb), Math.floor(freeMb));
  }

  private remove(name: string): void {
    this.folders.delete(name);
    try {
      rmSync(join(this.context.config.dataDir, name), { recursive: true, force: true });
    } catch (error) {
      const fields = { folder: name, error: (error as Error).message };
      this.context.log.write(
        "warn",
        "Couldn't delete the temporary copies that were made for a backup.",
        fields,
      );
    }
  }
}
