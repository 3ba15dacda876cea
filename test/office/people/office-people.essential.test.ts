import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import type { PersonDocument } from "#office/people/schemas";
import { assertFailed } from "../../support/cli-harness.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

const MAC = "3c:22:fb:01:02:03";
/** An unusual name, which can't be in a database by chance. */
const NAME = "Anaximandra";

const path = (person: string) => `/v1/people/${person}/hosts/${MAC}`;
const people = (node: NodeProcess) => node.get<PersonDocument[]>("/v1/people");

/** Returns the files in a node's data folder that contain `text`. */
function filesWith({ plan: { data } }: NodeProcess, text: string): readonly string[] {
  return readdirSync(data, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => readFileSync(file).includes(text));
}

async function waitUntilForgotten(nodes: readonly NodeProcess[], name: string): Promise<void> {
  const isClean = async (node: NodeProcess) =>
    filesWith(node, name).length === 0 &&
    (await people(node))?.every(({ person }) => person !== name) === true;
  const areClean = async () => (await Promise.all(nodes.map(isClean))).every(Boolean);
  await until(`nobody holds ${name}`, areClean).catch((error: Error) => {
    assert.fail(`${error.message}: ${nodes.map((node) => filesWith(node, name)).join(" | ")}`);
  });
}

test("a deleted name disappears from the files of every node", async (context) => {
  const office = await RealOffice.start(context);
  const [origin, second, third] = office.nodes as [NodeProcess, NodeProcess, NodeProcess];
  assert.equal(await origin.write("PUT", path(NAME)), 204);
  await office.agreed();

  for (const node of [second, third]) await node.end("SIGTERM");
  for (const node of office.nodes)
    assert.notDeepEqual(filesWith(node, NAME), [], "the files contain it before");
  second.start();
  await office.agreed();

  // Delete the name while two nodes are offline: the node that wrote it, and a node that received
  // it.
  await origin.end("SIGKILL");
  assert.equal(await second.write("DELETE", path(NAME)), 204);
  assert.deepEqual(filesWith(second, NAME), [], "it is deleted before the answer");

  third.start();
  await waitUntilForgotten([second, third], NAME);
  origin.start();
  await waitUntilForgotten(office.nodes, NAME);
  await office.agreed();

  assert.equal(await origin.write("PUT", path("Bartholomea")), 204);
  await office.agreed();
  for (const node of office.nodes) assert.equal((await people(node))?.[0]?.person, "Bartholomea");

  const forget = await third.cli("people", "remove", MAC);
  assert.equal(forget.code, 0, forget.stderr);
  await waitUntilForgotten(office.nodes, "Bartholomea");
  for (const node of office.nodes) assert.ok(!node.log.includes(NAME), "a name in a log");
});

test("a renamed person keeps all devices, and no node's files keep the old name", async (context) => {
  const office = await RealOffice.start(context);
  const [first, second, third] = office.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const cli = (node: NodeProcess, ...args: string[]) => node.cli(...args);
  const laptop = "3c:22:fb:01:02:04";

  assert.equal(await first.write("PUT", path(NAME)), 204);
  assert.equal(await second.write("PUT", `/v1/people/${NAME}/hosts/${laptop}`), 204);
  assert.equal(await second.write("PUT", "/v1/people/Bo/hosts/3c:22:fb:01:02:05"), 204);
  await office.agreed();

  assertFailed(
    await cli(third, "people", "rename", NAME, "bo"),
    1,
    /Someone else is already registered as "bo"/,
  );
  assertFailed(await cli(third, "people", "rename", "Eve", "Ada"), 1, /No one called "Eve"/);

  const renamed = await cli(third, "people", "rename", NAME.toUpperCase(), "Ana Silva");
  assert.match(
    renamed.stdout,
    /to Ana Silva\. To undo this, run: watercooler people rename 'Ana Silva'/,
  );

  await waitUntilForgotten(office.nodes, NAME);
  for (const node of office.nodes) {
    const ana = (await people(node))?.find(({ person }) => person === "Ana Silva");
    assert.deepEqual(
      ana?.hosts.map(({ mac }) => mac),
      [MAC, laptop],
    );
  }
});

test("a device has only one owner, and a person's name has only one spelling", async (context) => {
  const office = await RealOffice.start(context);
  const [first, second, third] = office.nodes as [NodeProcess, NodeProcess, NodeProcess];
  const cli = (node: NodeProcess, ...args: string[]) => node.cli(...args);

  const registered = await cli(first, "people", "add", "Ana", MAC.toUpperCase());
  assert.equal(registered.stdout, `Registered ${MAC} for Ana.\n`, registered.stderr);
  await office.agreed();

  const other = await cli(second, "people", "add", "Zé da Silva", MAC, "--json");
  assert.deepEqual(JSON.parse(other.stdout), { person: "Zé da Silva", mac: MAC }, other.stderr);
  await office.agreed();

  const laptop = "3c:22:fb:01:02:04";
  const again = await cli(third, "people", "add", "ze da silva", laptop, "--json");
  assert.deepEqual(JSON.parse(again.stdout), { person: "Zé da Silva", mac: laptop }, again.stderr);

  assert.equal(await third.write("DELETE", `/v1/people/ZE DA SILVA/hosts/${laptop}`), 204);
  await office.agreed();
  for (const node of office.nodes) {
    const owner = { mac: MAC, ip: null, state: "unknown", last_seen: null };
    assert.deepEqual(await people(node), [
      { person: "Zé da Silva", in: null, reason: "never-seen", since: null, hosts: [owner] },
    ]);
  }

  const withPrivateMac = await cli(first, "people", "add", "Ana", "da:a1:19:00:00:01");
  assert.match(withPrivateMac.stdout, /private MAC address/);

  assertFailed(await cli(first, "people", "add", "Ana"), 2, /The argument <mac> is missing/);
  assertFailed(await cli(first, "people", "add", "Ana", "phone"), 1, /There is no host "phone"/);
  assertFailed(await cli(first, "people", "add", "\u0007", MAC), 1, /letters/);
  assertFailed(await cli(first, "people", "remove", "02:00:00:00:00:99"), 1, /isn't registered/);
  assert.equal(await first.status("/v1/me"), 404);
});
