// Gives access to the Debian package of the running version, which root keeps on the SD card. Other
// Pis download this file to install Watercooler.

import { createHash } from "node:crypto";
import { open } from "node:fs/promises";
import { join } from "node:path";
import { setNewest } from "#base/maps";
import { statOf } from "#base/optional-file";
import type { Clock } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";

/** This is enough for a person who retries, and for several Pis behind one router. */
export const DOWNLOADS_BURST_MAX = 10;
const DOWNLOADS_PER_SECOND = 1 / 60;
const CALLERS_MAX = 256;
const HASH_BUFFER_BYTES = 256 * 1024;

/** This machine's architecture, under its Debian name. */
const ARCHITECTURE = process.arch === "x64" ? "amd64" : process.arch;

export interface PackageFile {
  readonly name: string;
  readonly path: string;
  /** The file's size in bytes. */
  readonly length: number;
  /** The file's SHA-256 hash, in hexadecimal. */
  readonly sha256: string;
}

export class KeptPackage {
  private readonly name: string;
  private readonly path: string;
  /**
   * The hash is cached, because unauthenticated requests must not make us reread the whole file.
   * `stamp` combines the file's inode, size and change time, to detect that it has been replaced.
   */
  private hashed: { readonly stamp: string; readonly sha256: Promise<string> } | undefined;
  private readonly buckets = new Map<string, TokenBucket>();
  private readonly clock: Clock;

  constructor(updateDir: string, version: string, clock: Clock) {
    this.clock = clock;
    this.name = `watercooler_${version}_${ARCHITECTURE}.deb`;
    this.path = join(updateDir, "packages", this.name);
  }

  /** Returns the package, or undefined if it can't be read or doesn't exist, as in the demo. */
  async find(): Promise<PackageFile | undefined> {
    const { name, path } = this;
    const stat = statOf(path);
    if (!stat?.isFile()) return undefined;

    const stamp = `${stat.ino} ${stat.size} ${stat.ctimeMs}`;
    if (this.hashed?.stamp !== stamp) this.hashed = { stamp, sha256: sha256Of(path) };
    try {
      return { name, path, length: stat.size, sha256: await this.hashed.sha256 };
    } catch {
      this.hashed = undefined;
      return undefined;
    }
  }

  /** Counts a download. Returns false if this client has exceeded its rate limit. */
  countDownload(clientKey: string): boolean {
    const bucket =
      this.buckets.get(clientKey) ?? new TokenBucket(DOWNLOADS_PER_SECOND, DOWNLOADS_BURST_MAX);
    setNewest(this.buckets, clientKey, bucket, CALLERS_MAX);
    return bucket.take(1, this.clock.monotonicMs());
  }
}

/** Every Pi does this when it starts, so it reuses one buffer, which keeps its peak memory low. */
async function sha256Of(path: string): Promise<string> {
  const hash = createHash("sha256");
  const buffer = Buffer.alloc(HASH_BUFFER_BYTES);
  await using file = await open(path);
  let bytesRead: number;
  do {
    ({ bytesRead } = await file.read(buffer));
    hash.update(buffer.subarray(0, bytesRead));
  } while (bytesRead > 0);
  return hash.digest("hex");
}
