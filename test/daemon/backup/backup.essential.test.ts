import assert from "node:assert/strict";
import { mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { backUp } from "#daemon/backup/back-up";
import type { TargetDocument } from "#office/rooms/schemas";
import { Cli, run } from "../../support/cli-harness.ts";
import { agree, ClonedOffice, cloneAlarm, holdsFor, valueAt } from "../../support/cloned-office.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { until } from "../../support/until.ts";
import {
  backUpStopped,
  contents,
  openSqlite,
  order,
  readBackup,
  stoppedNode,
  tempFolder,
} from "./backup-files.ts";

const SPREAD_MS_MAX = 30_000;
const BACKUPS = 20;
/** The number of concurrent writers during the backups under load. */
const WRITERS = 3;
const KILLS = 5;
const MAC = "02:00:00:00:00:07";

const backup = (node: NodeProcess, file: string, ...more: readonly string[]) =>
  run(["backup", file, "--config", `${node.plan.data}.yaml`, "--node", node.api ?? "", ...more]);

async function getTarget(node: NodeProcess, room: string): Promise<number | undefined> {
  const path = `/v1/targets/${room}/temperature`;
  return (await node.get<TargetDocument>(path))?.value as number | undefined;
}

async function setTarget(node: NodeProcess, room: string, value: number): Promise<void> {
  assert.equal(
    await node.write("PUT", `/v1/targets/${room}/temperature?create=yes`, { value }),
    200,
  );
}

test("a restored node gets its later writes back, and a second copy is reported as a clone", async (t) => {
  const office = await ClonedOffice.make();
  t.after(() => office.remove());
  const { original, witnesses, copy, folder } = office;
  const three = [original, ...witnesses];
  await office.start(...three);

  const file = join(folder, "pi.backup");
  await setTarget(original, "kitchen", 19);
  await setTarget(original, "hall", 18);
  const made = await backup(original, file, "--json");
  assert.equal(made.code, 0, made.stderr);
  const { id, bytes } = JSON.parse(made.stdout);
  assert.equal(bytes, statSync(file).size);

  const twice = await backup(original, file);
  assert.match(
    twice.stderr,
    /^watercooler: .* already exists\. Choose another file name, or add --force/,
  );

  // These writes aren't in the backup, so only the other nodes have them once the data is lost.
  await setTarget(original, "kitchen", 22);
  await setTarget(original, "attic", 16);
  const cleared = await original.write("DELETE", "/v1/targets/hall/temperature");
  assert.equal(cleared, 204);
  assert.equal(await original.push("box", 52), 202);
  const hasLaterWrites = async (node: NodeProcess) =>
    (await valueAt(node, "box")) === 52 &&
    (await getTarget(node, "kitchen")) === 22 &&
    (await getTarget(node, "attic")) === 16 &&
    (await getTarget(node, "hall")) === undefined;
  await until(
    "all nodes have the later writes",
    () => holdsFor(three, hasLaterWrites),
    SPREAD_MS_MAX,
  );

  await original.end("SIGKILL");
  const { data } = original.plan;
  rmSync(data, { recursive: true });
  const restored = await run(["backup", "restore", file, "--config", `${data}.yaml`]);
  assert.equal(restored.code, 0, restored.stderr);
  assert.match(restored.stdout, /doesn't undo any changes.*settings import FILE/);

  await office.start(original);
  await until(
    "all nodes have the later writes again",
    async () => (await holdsFor(three, hasLaterWrites)) && agree(three),
    SPREAD_MS_MAX,
  );
  assert.equal((await original.get<{ id: string }>("/v1/nodes/self/status"))?.id, id);
  assert.deepEqual((await Promise.all(three.map(cloneAlarm))).filter(Boolean), []);

  const ontoRunningNode = await run(["backup", "restore", file, "--data", data, "--force"]);
  assert.match(
    ontoRunningNode.stderr,
    /^watercooler: Watercooler is running .* Stop it and try again\.\n$/,
  );

  const second = await run(["backup", "restore", file, "--data", copy.plan.data]);
  assert.equal(second.code, 0, second.stderr);
  copy.start();
  const alarmed = async (node: NodeProcess) => (await cloneAlarm(node)) !== undefined;
  await until("all nodes report the clone", () => holdsFor(office.nodes, alarmed), SPREAD_MS_MAX);

  // The writes of a node that wrote hundreds of keys in a second spread slowly, so use another node
  // than the cloned one.
  await checkBackupsUnderLoad(witnesses[0], join(folder, "load"));
});

/**
 * Backs up a node repeatedly while it is being written to, and checks that each backup contains
 * every write that was acknowledged before the backup started.
 */
async function checkBackupsUnderLoad(node: NodeProcess, folder: string): Promise<void> {
  const acknowledged: string[] = [];
  let isWriting = true;
  const writer = async (name: number) => {
    for (let count = 0; isWriting; count++) {
      const room = `load-${name}-${count}`;
      await setTarget(node, room, 20);
      acknowledged.push(room);
      if (count % 20 === 0) await node.write("PUT", `/v1/people/eve/hosts/${MAC}`);
      if (count % 20 === 10) await node.write("DELETE", `/v1/people/eve/hosts/${MAC}`);
    }
  };
  const writers = Array.from({ length: WRITERS }, (_, name) => writer(name));

  const askForCopies = async (request: object) => {
    assert.equal(await node.write("POST", "/v1/backup", request), 200);
  };
  const kept: { path: string; before: readonly string[] }[] = [];
  for (let index = 0; index < BACKUPS; index++) {
    const before = [...acknowledged];
    const path = join(folder, "..", `load-${index}.backup`);
    const made = await backUp({ ...order(node.plan.data, path), askForCopies });
    assert.ok(made.ok, made.ok ? "" : made.error);
    kept.push({ path, before });
    await until("another write", () => acknowledged.length > before.length, SPREAD_MS_MAX);
  }

  isWriting = false;
  await Promise.all(writers);
  assert.ok(!readdirSync(node.plan.data).some((name) => name.startsWith("backup-")), "copies");

  for (const { path, before } of kept) {
    rmSync(folder, { recursive: true, force: true });
    mkdirSync(folder);
    const archive = readBackup(path, folder);
    assert.ok(archive.ok, archive.ok ? "" : archive.error);

    const store = openSqlite(folder);
    assert.equal(store.state().movedAside, undefined);
    const keys = new Set(
      store.load().origins.flatMap((origin) => origin.entries.map(({ key }) => key)),
    );
    store.close();

    const text = [...keys].join("\n");
    for (const room of before) {
      assert.ok(text.includes(`target/${room}/temperature`), `${room} is not in ${path}`);
    }
  }
  console.log(`# ${BACKUPS} backups while ${acknowledged.length} targets were set`);
}

test("a backup that is killed leaves either the previous file or a complete new one", async (t) => {
  const folder = tempFolder(t);
  const data = join(folder, "data");
  const path = join(folder, "pi.backup");
  stoppedNode(data, "a");
  await backUpStopped(data, path);
  const before = contents(data);

  const words = ["backup", path, "--data", data, "--force"];
  const backupMs = -performance.now() + (await run(words).then(() => performance.now()));
  for (let attempt = 1; attempt <= KILLS; attempt++) {
    const cli = new Cli(words);
    // The program needs the first half of the time to start. It writes in the second half.
    setTimeout(() => cli.child.kill("SIGKILL"), backupMs * (0.5 + (0.5 * attempt) / KILLS));
    await cli.ended;
    const opened = readBackup(path);
    assert.ok(opened.ok, opened.ok ? "" : opened.error);
  }

  assert.deepEqual(contents(data), before);
  assert.equal((await run(words)).code, 0);
});
