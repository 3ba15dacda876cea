// A recording is a CSV file that the demo plays in place of its simulated office.

import { readFile, stat } from "node:fs/promises";
import { basename } from "node:path";
import { SECOND_MS } from "#base/time/time";
import type { RecordingDocument } from "../schemas.ts";
import { readCsv } from "./csv.ts";
import { daysToShift, shifted, spanOfTracks } from "./shift.ts";
import { type Track, tracksOf } from "./tracks.ts";

/** All rows are in memory at once. This is about four million. */
const MEGABYTES_MAX = 200;
const PROGRESS_MS = 2 * SECOND_MS;
const FILE_ERRORS: Readonly<Record<string, string>> = {
  ENOENT: "there is no such file. Check the path",
  EISDIR: "it is a folder. Name a CSV file",
  EACCES: "permission denied. Make it readable for this user",
};

export interface Recording {
  readonly document: RecordingDocument;
  /** They are already shifted to the present. */
  readonly tracks: readonly Track[];
}

interface RecordingPorts {
  readonly signal: AbortSignal;
  stderr(text: string): void;
}

/** Reads a file and shifts it to the present, with progress. Throws a message for the user. */
export async function loadRecording(
  path: string,
  { signal, stderr }: RecordingPorts,
): Promise<Recording> {
  const bytes = await bytesOf(path).catch(({ code = "", message }: NodeJS.ErrnoException) => {
    throw new Error(`can't read ${path}: ${FILE_ERRORS[code] ?? message}`);
  });

  let dueMs = 0;
  const onProgress = (share: number) => {
    if (performance.now() < dueMs) return;
    dueMs = performance.now() + PROGRESS_MS;
    stderr(`Reading ${path} ... ${Math.round(100 * share)} %\n`);
  };
  const warn = (text: string) => stderr(`warning: ${text}\n`);
  const rows = await readCsv(path, bytes, { signal, onProgress, warn });

  stderr(`Shifting ${rows.length.toLocaleString("en")} readings to the present ...\n`);
  const recorded = tracksOf(rows);
  const days = daysToShift(recorded, Date.now());
  const tracks = recorded.map((track) => shifted(track, days));
  const ends_at = new Date(spanOfTracks(tracks).toMs).toISOString();
  return { tracks, document: { file: basename(path), shifted_days: days, ends_at } };
}

async function bytesOf(path: string): Promise<Buffer> {
  const { size } = await stat(path);
  if (size > MEGABYTES_MAX * 1e6)
    throw new Error(`it has over ${MEGABYTES_MAX} MB. Use fewer days`);
  return readFile(path);
}
