import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import type { IncomingHttpHeaders } from "node:http";
import { extname } from "node:path";
import type { FileOnDisk, HttpAnswer } from "./answer.ts";

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
  ".png": "image/png",
  ".ico": "image/x-icon",
  ".json": "application/json",
  ".webmanifest": "application/manifest+json",
  ".txt": "text/plain; charset=utf-8",
};

/** The most memory for all files. A guess: the page needs less than half of it. */
const STATIC_BYTES_MAX = 2 * 1024 * 1024;
/** A larger file stays on the disk. Only the word lists for new passwords are that large. */
const FILE_BYTES_MAX = 512 * 1024;

/** The pages by their paths. */
const PAGES: Readonly<Record<string, string>> = {
  "/": "/index.html",
  "/wall": "/index.html",
  "/sign": "/index.html",
};

interface StaticFile {
  readonly type: string;
  readonly etag: string;
  readonly cache: string;
  readonly plain: Uint8Array | FileOnDisk;
  readonly gzip: Uint8Array | FileOnDisk | undefined;
}

/** The dashboard's files by path. */
export type StaticFiles = ReadonlyMap<string, StaticFile>;

/**
 * Reads a folder into memory. Only these paths are served, so no request can reach a file outside
 * of it. An empty map if there is no such folder.
 */
export function loadStaticFiles(folder: string | undefined): StaticFiles {
  const files = new Map<string, StaticFile>();
  if (folder === undefined || !existsSync(folder)) return files;
  let left = STATIC_BYTES_MAX;
  const names = new Set(readdirSync(folder, { recursive: true, encoding: "utf8" }));
  for (const name of names) {
    const type = TYPES[extname(name)];
    if (type === undefined) continue;
    const path = `/${name}`;
    const source = onDisk(folder + path);
    const zipped = names.has(`${name}.gz`) ? onDisk(`${source.path}.gz`) : undefined;
    if (source.length > FILE_BYTES_MAX) {
      // The build puts the hash of the content into the name.
      const etag = hashOf(Buffer.from(path));
      files.set(path, { type, etag, cache: cacheOf(path), plain: source, gzip: zipped });
      continue;
    }

    const plain = readFileSync(source.path);
    const gzip = zipped && readFileSync(zipped.path);
    left -= plain.length + (gzip?.length ?? 0);
    if (left < 0) break;
    files.set(path, { type, etag: hashOf(plain), cache: cacheOf(path), plain, gzip });
  }
  for (const [path, name] of Object.entries(PAGES)) {
    const page = files.get(name);
    if (page !== undefined) files.set(path, page);
  }
  return files;
}

/** The response with the file at a path, or undefined. */
export function staticAnswer(
  files: StaticFiles,
  path: string,
  headers: IncomingHttpHeaders,
): HttpAnswer | undefined {
  const file = files.get(path);
  if (file === undefined) return undefined;
  const zipped = file.gzip !== undefined && takesGzip(String(headers["accept-encoding"] ?? ""));
  const etag = `"${file.etag}${zipped ? "-gzip" : ""}"`;
  const common = { ETag: etag, "Cache-Control": file.cache, Vary: "Accept-Encoding" };
  const known = (headers["if-none-match"] ?? "").split(",").map((tag) => tag.trim());
  if (known.some((tag) => tag === "*" || tag.replace(/^W\//, "") === etag)) {
    return { status: 304, headers: common, body: "" };
  }
  const encoding = zipped ? { "Content-Encoding": "gzip" } : {};
  const content = (zipped ? file.gzip : undefined) ?? file.plain;
  return {
    status: 200,
    headers: { ...common, ...encoding, "Content-Type": file.type },
    ...(content instanceof Uint8Array ? { body: content } : { body: "", file: content }),
  };
}

function onDisk(path: string): FileOnDisk {
  return { path, length: statSync(path).size };
}

function takesGzip(accepted: string): boolean {
  return accepted.split(",").some((part) => {
    const [coding = "", ...parameters] = part.split(";").map((text) => text.trim());
    const refused = parameters.some((text) => /^q=0(?:\.0*)?$/.test(text));
    return coding === "gzip" && !refused;
  });
}

function hashOf(bytes: Uint8Array): string {
  return createHash("sha256").update(bytes).digest("base64url").slice(0, 22);
}

/** Files under `assets` have a hash in their name and never change. */
function cacheOf(path: string): string {
  return path.startsWith("/assets/") ? "public, max-age=31536000, immutable" : "no-cache";
}
