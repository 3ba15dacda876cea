// Runs the install line, which is the shell command that an administrator pastes on a new Pi,
// against a real node.

import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { basename, join } from "node:path";
import test from "node:test";
import { isDeepStrictEqual } from "node:util";
import { DOWNLOADS_BURST_MAX } from "#trust/members/kept-package";
import type { InstallerDocument } from "#trust/members/schemas";
import { packageLine } from "#trust/members/shared/install-line";
import {
  keepPackage,
  skipWithoutDpkg as skip,
  withUpdateFolder,
} from "../../support/kept-package.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

/**
 * Returns a function that runs a line as if on a new machine. Its `sudo` just runs the command, and
 * its HTTP proxy can't reach the office.
 */
function newMachine(folder: string) {
  const bin = join(folder, "bin");
  const temporary = join(folder, "tmp");
  for (const path of [bin, temporary]) mkdirSync(path);
  writeFileSync(join(bin, "sudo"), '#!/bin/sh\nexec "$@"\n', { mode: 0o755 });
  const PATH = `${bin}:${process.env.PATH}`;
  const env = { PATH, TMPDIR: temporary, http_proxy: "http://127.0.0.1:9" };

  return async (line: string) => {
    const ended = await new Promise<{ ok: boolean; text: string }>((resolve) => {
      execFile("bash", ["-c", line], { env, cwd: temporary }, (error, stdout, stderr) =>
        resolve({ ok: error === null, text: stdout + stderr }),
      );
    });
    assert.deepEqual(readdirSync(temporary), [], "the line leaves no file");
    return ended;
  };
}

test("a new Pi downloads the package from a running Pi", { skip }, async (context) => {
  const office = RealOffice.empty(context);
  const kept = join(office.folder, "update");
  const [node] = await office.add({ name: "lab-pi", prefix: withUpdateFolder(kept) });
  await node.up();
  const api = node.api ?? "";
  const paste = newMachine(office.folder);
  const add = async () => JSON.parse((await node.cli("pis", "add", "--json")).stdout);

  await context.test(
    "a Pi without a package says so, and prints only the join command",
    async () => {
      const { stdout } = await node.cli("pis", "add");
      assert.match(stdout, /have an installation package.*sudo watercooler join \S+\n$/s);
      assert.doesNotMatch(stdout, /curl/);
    },
  );

  const path = keepPackage(kept);
  const bytes = readFileSync(path);
  const { line, code } = (await add()) as { line: string; code: string };
  const assertRefused = async (pasted: string, reason: RegExp) => {
    const { ok, text } = await paste(pasted);
    assert.match(text, reason);
    assert.deepEqual([ok, text.includes("installs")], [false, false]);
  };
  /**
   * Returns the install line, changed to download from an impostor that answers with `listener`.
   */
  const answeredBy = async (listener: RequestListener) => {
    const server = createServer(listener).listen(0, "127.0.0.1");
    context.after(() => server.close());
    await once(server, "listening");
    return line.replace(api, `http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  };

  await context.test("a visitor can't read the package's hash", async () => {
    assert.equal((await fetch(`${api}/v1/rooms`)).status, 200);
    assert.equal((await fetch(`${api}/v1/installer`)).status, 401);
  });

  await context.test(
    "the install line installs and joins, even if the office is closed to visitors",
    async () => {
      await office.change([{ key: "setting/access.visitors", value: { value: "none" } }]);
      assert.equal((await fetch(`${api}/v1/rooms`)).status, 401);

      const { ok, text } = await paste(line);
      assert.ok(ok, text);
      assert.ok(
        text.includes(`installs watercooler: ${basename(path)} --peer 127.0.0.1 --join ${code}\n`),
        text,
      );
    },
  );

  await context.test("a file with another hash is not installed", async () => {
    const other = readFileSync(keepPackage(join(office.folder, "other")));
    await assertRefused(await answeredBy((_, response) => response.end(other)), /FAILED/);
  });

  await context.test("an interrupted download is not installed", async () => {
    const cut = await answeredBy((request, response) => {
      response.writeHead(200, { "content-length": bytes.length });
      response.write(bytes.subarray(0, 100_000), () => request.socket.end());
    });
    await assertRefused(cut, /curl: \(18\)/);
  });

  await context.test(
    "an install line stops working once the Pi's package has been replaced",
    async () => {
      keepPackage(kept);
      await assertRefused(line, /404/);
    },
  );

  await context.test("another Pi describes the package that this Pi has now", async () => {
    const [hall] = await office.add({ name: "hall-pi" });
    await hall.up();
    await office.agreed();
    const askHall = () => hall.send<InstallerDocument>("GET", "/v1/installer?node=lab-pi");
    const own = await node.send<InstallerDocument>("GET", "/v1/installer");
    await until("the new hash has spread", async () => isDeepStrictEqual(await askHall(), own));

    const { ok, text } = await paste(packageLine(await askHall(), code) ?? "");
    assert.ok(ok, text);
    assert.match(text, /installs watercooler/);
    assert.equal(await hall.status("/v1/installer?node=no-such-pi"), 404);
  });

  await context.test("downloads of the package are rate-limited for each address", async () => {
    const [, hash] = / h=(\w+)/.exec((await add()).line) ?? [];
    const statuses = new Set<number>();
    for (let count = 0; count < 2 * DOWNLOADS_BURST_MAX; count++) {
      const reply = await fetch(`${api}/v1/packages/${hash}`);
      await reply.arrayBuffer();
      statuses.add(reply.status);
    }
    assert.deepEqual([...statuses], [200, 429]);
  });
});
