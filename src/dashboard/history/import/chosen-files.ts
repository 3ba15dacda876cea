// Reads the chosen files in the browser, and asks the Pi what importing them would do.

import type { TFunction } from "i18next";
import type { Corrections } from "#base/readings/files/corrections";
import { readCsv } from "#base/readings/files/csv";
import type { UnderstoodFile } from "#base/readings/files/interpret";
import { type FileReason, UnreadableFile } from "#base/readings/files/reasons";
import type { ImportPreviewDocument } from "#office/history/schemas";
import { listRooms, planImport, type ReadingsPlan } from "#office/history/shared/import-plan";
import type { SendToPi } from "#office/history/shared/upload";
import { errorText, send } from "../../connection/requests.ts";

/** The page can redraw after each piece of this size. */
const CHUNK_BYTES = 256 * 1024;

/** A file with the user's corrections. Each correction makes a new object. */
export interface ChosenFile extends Partial<Omit<Corrections, "columns">> {
  readonly file: File;
}

export interface FilesPreview {
  readonly chosen: readonly ChosenFile[];
  /** For each chosen file, its readings or why it can't be read. */
  readonly outcomes: readonly (UnderstoodFile | FileReason)[];
  /** The files that have readings. */
  readonly files: readonly UnderstoodFile[];
  readonly plan: ReadingsPlan;
}

interface PreviewPorts {
  readonly signal: AbortSignal;
  readonly send: SendToPi;
  onProgress(file: string, share: number): void;
}

/** A correction to one file doesn't read the others again. */
const alreadyRead = new WeakMap<ChosenFile, UnderstoodFile | FileReason>();

/** Returns a function that sends requests until `signal` aborts. Its errors are for the user. */
export function createSender(t: TFunction<"common">, signal: AbortSignal): SendToPi {
  return async (method, path, body) => {
    signal.throwIfAborted();
    const result = await send(method, path, body);
    if (!result.ok) throw new Error(errorText(result, t));

    return result.document;
  };
}

/** Stores nothing. Rejects if the Pi refuses or doesn't answer, or if the signal aborts. */
export async function previewFiles(
  chosen: readonly ChosenFile[],
  ports: PreviewPorts,
): Promise<FilesPreview> {
  const ask = (rooms: readonly string[]) =>
    ports.send("POST", "/v1/imports/preview", { rooms }) as Promise<ImportPreviewDocument>;
  const { time_zone } = await ask([]);

  const outcomes = [];
  for (const one of chosen) {
    const outcome = alreadyRead.get(one) ?? (await readChosen(one, time_zone, ports));
    alreadyRead.set(one, outcome);
    outcomes.push(outcome);
  }

  const files = outcomes.flatMap((one) => ("code" in one || one.series.length === 0 ? [] : one));
  return { chosen, outcomes, files, plan: planImport(files, await ask(listRooms(files))) };
}

async function readChosen(
  { file, ...corrections }: ChosenFile,
  timeZone: string,
  ports: PreviewPorts,
): Promise<UnderstoodFile | FileReason> {
  try {
    const source = { name: file.name, chunks: () => readChunks(file, ports) };
    return await readCsv(source, { columns: [], dateOrder: undefined, timeZone, ...corrections });
  } catch (error) {
    ports.signal.throwIfAborted();
    return error instanceof UnreadableFile ? error.reason : { code: "damaged" };
  }
}

async function* readChunks(file: File, { signal, onProgress }: PreviewPorts) {
  const content = /\.gz$/i.test(file.name) ? await decompress(file) : file;
  for (let at = 0; at < content.size; at += CHUNK_BYTES) {
    signal.throwIfAborted();
    onProgress(file.name, at / content.size);
    yield new Uint8Array(await content.slice(at, at + CHUNK_BYTES).arrayBuffer());
  }
}

function decompress(file: File): Promise<Blob> {
  return new Response(file.stream().pipeThrough(new DecompressionStream("gzip"))).blob();
}
