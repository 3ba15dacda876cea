// The package file of the running version, which other Pis install. Root keeps it on the card.

import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { join } from "node:path";
import { statOf } from "#base/optional-file";
import { setNewest } from "#base/set-newest";
import type { Clock } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";

/** Enough for a person who tries again, and for several Pis behind one router. */
export const DOWNLOADS_BURST_MAX = 10;
const DOWNLOADS_PER_SECOND = 1 / 60;
const CALLERS_MAX = 256;

/** As Debian calls it. */
const ARCHITECTURE = process.arch === "x64" ? "amd64" : process.arch;

export interface PackageFile {
  readonly name: string;
  readonly path: string;
  /** In bytes. */
  readonly length: number;
  /** In hexadecimal. */
  readonly sha256: string;
}

export class KeptPackage {
  private readonly name: string;
  private readonly path: string;
  /** Strangers can ask for the file, so each file is read for its hash only once. */
  private hashed: { readonly stamp: string; readonly sha256: Promise<string> } | undefined;
  private readonly buckets = new Map<string, TokenBucket>();

  constructor(
    updateDir: string,
    version: string,
    private readonly clock: Clock,
  ) {
    this.name = `watercooler_${version}_${ARCHITECTURE}.deb`;
    this.path = join(updateDir, "packages", this.name);
  }

  /** Undefined if there is no such file, as in the demo, or if it can't be read. */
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

  /** Counts a download. Returns false if this address has asked for too many. */
  countDownload(ip: string): boolean {
    const bucket =
      this.buckets.get(ip) ?? new TokenBucket(DOWNLOADS_PER_SECOND, DOWNLOADS_BURST_MAX);
    setNewest(this.buckets, ip, bucket, CALLERS_MAX);
    return bucket.take(1, this.clock.monotonicMs());
  }
}

async function sha256Of(path: string): Promise<string> {
  const hash = createHash("sha256");
  for await (const part of createReadStream(path)) hash.update(part);
  return hash.digest("hex");
}
