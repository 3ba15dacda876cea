import {
  closeSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { silentLog } from "#base/log";
import type { Result } from "#base/result";
import { openArchive, readArchive } from "#daemon/backup/archive";
import { backUp } from "#daemon/backup/back-up";
import { type RestoreDocument, restore } from "#daemon/backup/restore";
import { openStore } from "#mesh/store/open";
import { SqliteStore } from "#mesh/store/sqlite";
import { loadOrCreateIdentity } from "#trust/keys/identity";

/** Creates a temporary folder, and deletes it when the test ends. */
export function tempFolder(context: TestContext): string {
  const path = mkdtempSync(join(tmpdir(), "watercooler-backup-"));
  context.after(() => rmSync(path, { recursive: true, force: true }));
  return path;
}

export function openSqlite(dataDir: string): SqliteStore {
  const opened = openStore(join(dataDir, "state.db"), silentLog);
  if (!(opened.ok && opened.value instanceof SqliteStore))
    throw new Error("the store can't be opened");
  return opened.value;
}

/** Creates the data folder of a stopped node, with a mark in its store. */
export function stoppedNode(dataDir: string, mark: string): void {
  mkdirSync(dataDir, { recursive: true });
  const identity = loadOrCreateIdentity(dataDir);
  if (!identity.ok) throw new Error(identity.error);
  const store = openSqlite(dataDir);
  store.commit({ meta: { mark, padding: mark.repeat(1_000) } }, "durable");
  store.close();
}

/** The mark of `stoppedNode` in a folder, as a node that starts there reads it. */
export function markIn(dataDir: string): string | undefined {
  const store = openSqlite(dataDir);
  const { mark } = store.load().meta;
  store.close();
  return mark;
}

export function order(dataDir: string, path: string) {
  return {
    dataDir,
    path,
    overwrite: "replace" as const,
    history: "with" as const,
    configPath: undefined,
    name: "pi",
    version: "0",
    wallMs: Date.now(),
    signal: new AbortController().signal,
    askForCopies: () => Promise.reject(new Error("there is no Pi")),
    progress: () => {},
  };
}

/** Backs up a stopped node. */
export async function backUpStopped(dataDir: string, path: string): Promise<void> {
  const made = await backUp(order(dataDir, path));
  if (!made.ok) throw new Error(made.error);
}

/** Checks a backup, and extracts it if there is a folder. */
export function readBackup(path: string, folder?: string): ReturnType<typeof readArchive> {
  const archive = openArchive(path);
  if (!archive.ok) return archive;
  const read = readArchive(archive.value, folder);
  closeSync(archive.value.file);
  return read;
}

export async function restoreInto(
  path: string,
  dataDir: string,
  over: "refuse" | "move aside" = "refuse",
): Promise<Result<RestoreDocument>> {
  return restore(path, dataDir, over);
}

/** All files below a folder with their content, without the lock files. */
export function contents(folder: string): ReadonlyMap<string, string> {
  const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
  const files = names.filter((name) => statSync(join(folder, name)).isFile());
  const kept = files.filter((name) => !/\.(lock|probe|lock-journal)$/.test(name));
  return new Map(kept.map((name) => [name, readFileSync(join(folder, name), "base64")]));
}
