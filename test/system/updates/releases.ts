// Other versions of the one built package, and a signed apt repository for them.
import { execFile } from "node:child_process";
import { once } from "node:events";
import {
  createReadStream,
  linkSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { copyReleaseFiles, FIRST_RUN } from "../../deploy/release-owner.ts";

const run = promisify(execFile);

const SOURCES = "usr/share/watercooler/watercooler.sources";

export interface BuiltPackage {
  /** The package of this tree. */
  readonly built: string;
  /** A temporary folder. */
  readonly work: string;
}

export interface ReleaseSite extends BuiltPackage {
  /** The address that the web server listens on. */
  readonly listensOn: string;
  /** The address at which the Pis reach it, with the same port. */
  readonly reachedAt: string;
}

/** Changes the unpacked package in this folder. DEBIAN has its scripts. */
export type PackageChange = (stage: string) => void;

/** Changes the text of a file in an unpacked package. */
export function editFile(stage: string, path: string, edit: (text: string) => string): void {
  const file = join(stage, path);
  writeFileSync(file, edit(readFileSync(file, "utf8")));
}

/** The service runs this line before its program. */
export function atStart(line: string): PackageChange {
  return (stage) =>
    editFile(stage, "usr/bin/watercooler", (text) =>
      text.replace(/^exec/m, () => `if [ "$1" = up ]; then ${line}\nfi\nexec`),
    );
}

export function removePageFiles(stage: string): void {
  rmSync(join(stage, "usr/lib/watercooler/dist/dashboard/assets"), { recursive: true });
}

/** Packs the built package again, with another version. Returns the file. */
export async function variant(
  { built, work }: BuiltPackage,
  version: string,
  change?: PackageChange,
): Promise<string> {
  const folder = mkdtempSync(join(work, "variant-"));
  const stage = join(folder, "stage");
  await run("dpkg-deb", ["--raw-extract", built, stage]);

  editFile(stage, "DEBIAN/control", (text) => text.replace(/^Version: .*/m, `Version: ${version}`));
  editFile(stage, "usr/lib/watercooler/package.json", (text) =>
    JSON.stringify({ ...JSON.parse(text), version }),
  );
  change?.(stage);
  rmSync(join(stage, "DEBIAN/md5sums"));

  const file = join(folder, `watercooler_${version}_amd64.deb`);
  await run("dpkg-deb", ["--root-owner-group", "-Znone", "--build", stage, file]);
  rmSync(stage, { recursive: true });
  return file;
}

/** The owner's web server. The real scripts set it up and sign, with a new key. */
export class Releases {
  /** The files that the server has. */
  readonly folder: string;
  private readonly tree: string;
  private readonly server: Server = createServer((request, response) => {
    const path = decodeURIComponent(new URL(request.url ?? "/", this.url).pathname);
    const file = join(this.folder, path);
    const stat = statSync(file, { throwIfNoEntry: false });
    if (stat?.isFile()) {
      createReadStream(file).pipe(response.writeHead(200, { "content-length": stat.size }));
    } else {
      response.writeHead(404, { "content-length": 0 }).end();
    }
  });
  private readonly site: ReleaseSite;

  private constructor(site: ReleaseSite) {
    this.site = site;
    this.tree = mkdtempSync(join(site.work, "releases-"));
    this.folder = join(this.tree, "dist/release");
  }

  static async start(site: ReleaseSite): Promise<Releases> {
    const releases = new Releases(site);
    await once(releases.server.listen(0, site.listensOn), "listening");

    copyReleaseFiles(releases.tree);
    await releases.script("set-up.ts", releases.url, "--allow-http", ...FIRST_RUN);
    return releases;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  get url(): string {
    return `http://${this.site.reachedAt}:${this.port}`;
  }

  /** The address and the public key, in apt's format. */
  get sources(): string {
    return readFileSync(join(this.tree, "deploy/watercooler.sources"), "utf8");
  }

  /** Like `variant`, but the package carries this source. It is not published yet. */
  variant(version: string, change?: PackageChange): Promise<string> {
    return this.withSource(this.site.built, version, change);
  }

  /** The same for the package in any file. */
  withSource(built: string, version: string, change?: PackageChange): Promise<string> {
    return variant({ built, work: this.site.work }, version, (stage) => {
      writeFileSync(join(stage, SOURCES), this.sources);
      change?.(stage);
    });
  }

  /** Adds packages to the repository, and signs it. The earlier ones stay. */
  async publish(...files: readonly string[]): Promise<void> {
    const packages = mkdtempSync(join(this.tree, "packages-"));
    for (const file of files) linkSync(file, join(packages, basename(file)));
    await this.script("sign.ts", "--packages", packages);
  }

  stop(): void {
    this.server.close();
    this.server.closeAllConnections();
    rmSync(this.tree, { recursive: true });
  }

  private async script(name: string, ...args: readonly string[]): Promise<void> {
    const env = { ...process.env, XDG_CONFIG_HOME: this.tree, RELEASE_KEY: "" };
    await run(process.execPath, [join(this.tree, "deploy/release", name), ...args], { env });
  }
}
