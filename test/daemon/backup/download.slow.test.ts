// Downloads backups and the settings file from real nodes, as a script or the backup command does.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createWriteStream, readdirSync, readFileSync, statSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { get } from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import test from "node:test";
import SQLite from "better-sqlite3";
import { COPIES_PREFIX, HISTORY_FILE } from "#daemon/backup/data-files";
import { ROLES } from "#feature/caller";
import type { TargetDocument } from "#office/rooms/schemas";
import type { TokenHolder } from "../../support/administrator.ts";
import { run } from "../../support/cli-harness.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { readBackup } from "./backup-files.ts";

const TARGET = "/v1/targets/kitchen/temperature";
const HISTORY_MB = 100;
const GROWTH_MB_MAX = 20;

/** Sends a request over HTTPS, without checking the office's certificate. */
function request(node: NodeProcess, path: string, headers: Record<string, string>) {
  const url = String(node.api).replace("http:", "https:") + path;
  return get(url, { headers, rejectUnauthorized: false, agent: false });
}

/** Returns the response, whose body isn't read until the caller reads it. */
async function ask(node: NodeProcess, path: string, headers: Record<string, string>) {
  const [response] = await once(request(node, path, headers), "response");
  return response as IncomingMessage;
}

async function download(node: NodeProcess, { headers }: TokenHolder, file: string, query = "") {
  const response = await ask(node, `/v1/backup${query}`, headers);
  assert.equal(response.statusCode, 200);
  await pipeline(response, createWriteStream(file));
  assert.equal(statSync(file).size, Number(response.headers["content-length"]));
  return response;
}

function filesOf(backup: string): readonly string[] {
  const contents = readBackup(backup);
  return contents.ok ? contents.value.files : assert.fail(contents.error);
}

function listCopies(node: NodeProcess): readonly string[] {
  return readdirSync(node.plan.data).filter((name) => name.startsWith(COPIES_PREFIX));
}

function peakMemoryMb({ pid }: NodeProcess): number {
  return Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]) / 1024;
}

test("an administrator's script downloads a backup", async (t) => {
  const office = RealOffice.empty(t);
  const [lab, spare] = await office.add({ name: "lab-pi" }, { name: "spare", office: undefined });
  await lab.up();
  await lab.send("PUT", `${TARGET}?create=yes`, { value: 19 });
  const script = await lab.createToken({ name: "Nightly", role: "admin" });
  const olivia = await lab.addAdministrator();
  const file = join(office.folder, "lab.backup");
  const countAnnouncements = async () => {
    const alerts = await lab.text("/v1/alerts");
    const log = await lab.text("/v1/audit-log");
    return {
      hasAlert: alerts.includes("downloaded a backup"),
      logged: log.split("action/backup-download").length - 1,
    };
  };

  await t.test("no visitor, other token or other website gets either file", async () => {
    const website = { origin: "https://other.example" };
    const callers: Record<string, Record<string, string>> = {
      visitor: {},
      "website without a token": website,
      "website with an Administer token": { ...website, ...script.headers },
      "website with a session": { ...website, ...olivia.headers },
    };
    for (const role of ROLES.filter((other) => other !== "admin")) {
      callers[`${role} token`] = (await lab.createToken({ name: role, role })).headers;
    }

    for (const path of ["/v1/backup", "/v1/office-file"]) {
      for (const [name, headers] of Object.entries(callers)) {
        const { statusCode } = (await ask(lab, path, headers)).resume();
        assert.ok(statusCode === 401 || statusCode === 403, `${name} got ${statusCode} at ${path}`);
      }
    }
    assert.deepEqual(await countAnnouncements(), { hasAlert: false, logged: 0 });
  });

  await t.test("a HEAD request or a wrong query makes no backup", async () => {
    assert.equal((await script.fetch(`${lab.api}/v1/backup`, { method: "HEAD" })).status, 200);
    assert.equal((await script.fetch(`${lab.api}/v1/backup?history=some`)).status, 400);
    assert.deepEqual(await countAnnouncements(), { hasAlert: false, logged: 0 });
  });

  await t.test("the only administrator isn't alerted about their own download", async () => {
    await download(lab, olivia, file, "?history=without");
    assert.ok(!filesOf(file).includes(HISTORY_FILE));
    assert.deepEqual(await countAnnouncements(), { hasAlert: false, logged: 1 });
  });

  await t.test("a token's download is announced", async () => {
    const { headers } = await download(lab, script, file);
    assert.match(String(headers["content-disposition"]), /"lab-pi-\d{4}-\d\d-\d\d\.backup"/);
    assert.equal(headers["cache-control"], "no-store");
    assert.ok(filesOf(file).includes(HISTORY_FILE));

    await until("the alert appears", async () => (await countAnnouncements()).hasAlert);
    assert.match(await lab.text("/v1/alerts"), /Nightly[^"]* downloaded a backup/);
  });

  await t.test("the backup command downloads with an Administer token only", async () => {
    const other = join(office.folder, "command.backup");
    const backUp = ({ token }: TokenHolder) =>
      run(["backup", other, "--node", String(lab.api), "--token", token]);

    const refused = await backUp(await lab.createToken({ name: "Wall", role: "use" }));
    assert.equal(refused.code, 77, refused.stderr);
    assert.ok(!readdirSync(office.folder).some((name) => name.startsWith("command.")));

    const made = await backUp(script);
    assert.equal(made.code, 0, made.stderr);
    assert.deepEqual(filesOf(other), filesOf(file));
    assert.equal(statSync(other).mode & 0o777, 0o600);
  });

  await t.test("the settings file is the one that the export command prints", async () => {
    const headers = { ...script.headers, accept: "application/yaml" };
    const settings = await text(await ask(lab, "/v1/office-file", headers));
    assert.match(settings, /^devices:/m);
    assert.equal(settings, (await lab.cli("settings", "export")).stdout);
  });

  await t.test("the backup restores on a new Pi", async () => {
    const { id } = await lab.send<{ id: string }>("GET", "/v1/nodes/self/status");
    await lab.end("SIGKILL");
    const restored = await run(["backup", "restore", file, "--data", spare.plan.data]);
    assert.equal(restored.code, 0, restored.stderr);

    await spare.up();
    const api = String(spare.api);
    assert.equal((await spare.send<{ id: string }>("GET", "/v1/nodes/self/status")).id, id);
    assert.equal((await olivia.send<TargetDocument>(api, "GET", TARGET)).value, 19);
  });
});

test("the download of a large backup", { skip: process.platform !== "linux" }, async (t) => {
  const office = RealOffice.empty(t);
  const [lab] = await office.add({ name: "lab-pi" });
  await lab.up();
  const script = await lab.createToken();
  const file = join(office.folder, "lab.backup");
  // A new Pi only creates its history file when it first needs it.
  await download(lab, script, file);
  await lab.end("SIGTERM");

  const history = new SQLite(join(lab.plan.data, HISTORY_FILE));
  history.exec("CREATE TABLE filling (bytes BLOB)");
  const addMegabyte = history.prepare("INSERT INTO filling VALUES (zeroblob(1000000))");
  for (let count = 0; count < HISTORY_MB; count++) addMegabyte.run();
  history.close();
  await lab.up();

  const waitForCleanUp = () => until("the copies are gone", () => listCopies(lab).length === 0);
  // The first download loads code, which isn't the growth that we want to measure.
  await download(lab, script, file, "?history=without");
  const peakBeforeMb = peakMemoryMb(lab);

  await t.test("leaves no files if it is aborted while the Pi prepares it", async () => {
    await waitForCleanUp();
    const pending = request(lab, "/v1/backup", script.headers);
    pending.on("error", () => {}).on("response", (response) => response.pause());
    await until("the Pi is copying", () => listCopies(lab).length === 1);
    pending.destroy();
    await waitForCleanUp();
  });

  await t.test("excludes a second one, and leaves no files if it is aborted halfway", async () => {
    const responses = await Promise.all([1, 2].map(() => ask(lab, "/v1/backup", script.headers)));
    assert.deepEqual(responses.map(({ statusCode }) => statusCode).sort(), [200, 429]);
    assert.equal(listCopies(lab).length, 1);

    for (const response of responses) response.destroy();
    await waitForCleanUp();
  });

  await t.test("is complete, needs little memory, and leaves no files", async () => {
    await download(lab, script, file);
    assert.ok(statSync(file).size > HISTORY_MB * 1e6);
    assert.ok(filesOf(file).includes(HISTORY_FILE));
    await waitForCleanUp();

    const growthMb = peakMemoryMb(lab) - peakBeforeMb;
    t.diagnostic(`The peak memory grew from ${peakBeforeMb} MiB by ${growthMb} MiB.`);
    assert.ok(growthMb < GROWTH_MB_MAX, `the peak memory grew by ${growthMb} MiB`);
  });
});
