// Fetches Debian and npm packages for the containers. Their network has no way out, so the tests
// pass each request to this process through a Unix socket. No other host can be reached this way.
import { type ExecFileSyncOptions, execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { ContainerFiles } from "#test/system/updates/container";

type RelayFolders = Pick<ContainerFiles, "root" | "work">;

interface Download {
  readonly status: number;
  readonly body?: Buffer;
}

const ATTEMPTS = 4;
const ATTEMPT_MS_MAX = 120_000;
const PAUSE_MS = 2_000;

function readRegistry(options?: ExecFileSyncOptions) {
  const address = execFileSync("npm", ["config", "get", "registry"], options);
  return String(address).trim().replace(/\/$/, "");
}

/** Maps each host that a fresh Debian asks for packages to the URL that this machine uses for it. */
function findUpstreams({ root, work }: RelayFolders) {
  const sources = readFileSync(join(root, "etc/apt/sources.list.disabled"), "utf8");
  const mirrors = [...sources.matchAll(/https?:\/\/([^/\s]+)/g)].map(
    ([url, host = ""]) => [host, url] as const,
  );

  // This machine may use a mirror, but the npm in a container has no settings.
  const env = { PATH: process.env.PATH, HOME: work, npm_config_globalconfig: "/dev/null" };
  const { host } = new URL(readRegistry({ env }));
  return new Map([...mirrors, [host, readRegistry()]]);
}

/** Downloads a file, and tries again after a temporary error, which shouldn't fail a test. */
async function download(url: string): Promise<Download> {
  for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
    try {
      const reply = await fetch(url, { signal: AbortSignal.timeout(ATTEMPT_MS_MAX) });
      const body = Buffer.from(await reply.arrayBuffer());
      if (reply.status < 500 && reply.status !== 429) return { status: reply.status, body };
      console.error(`Can't download ${url}: status ${reply.status}`);
    } catch (error) {
      console.error(`Can't download ${url}: ${(error as Error).cause ?? error}`);
    }
    await sleep(attempt * PAUSE_MS);
  }
  return { status: 502 };
}

/**
 * Starts the relay, which runs until this process ends. `root` is the folder with the containers'
 * Debian, and `work` is a temporary folder.
 */
export function startRelay({ root, work }: RelayFolders) {
  const upstreams = findUpstreams({ root, work });
  const socketPath = join(work, "relay.sock");

  const server = createServer(async ({ headers, url = "" }, response) => {
    const upstream = upstreams.get(headers.host ?? "");
    const isAllowed = upstream !== undefined && url.startsWith("/");
    const { status, body } = isAllowed ? await download(upstream + url) : { status: 404 };
    response.statusCode = status;
    response.end(body);
  });
  server.listen(socketPath);
  return { socketPath, relayedHosts: [...upstreams.keys()] };
}
