// One office of two real Pis, from its first owner to a forgotten password. The tests build on each
// other, and nearly all goes through the Pi that never has the recovery key.

import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import test, { after, before } from "node:test";
import * as steps from "#api/client/access";
import { keyOfSecret, keyOfSeed, newKey } from "#api/client/keys";
import { removeLink } from "#api/client/leaving";
import { DAY_MS } from "#base/time/time";
import type { AccessDocument, LinkDocument } from "#office/access/schemas";
import type { AlertDocument } from "#office/alerts/schemas";
import { identityFromPem } from "#trust/keys/identity";
import { makeRootKey } from "#trust/keys/root-key";
import { keepRootKey, keptRootSeed } from "#trust/keys/root-key-file";
import { HttpError, holderOf, KeyHolder, OLIVIA } from "../../support/administrator.ts";
import { assertFailed, Cli, type Ended } from "../../support/cli-harness.ts";
import { BOX } from "../../support/devices.ts";
import type { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";

const recovery = makeRootKey();
const office = new RealOffice(recovery.root);
const olivia = new KeyHolder(OLIVIA.key);
const PASSWORD = "gravel otter plum sonnet kiosk";
let first: NodeProcess;
let second: NodeProcess;

before(async () => {
  // Without the office's administrator, the requests of the rig are only root's.
  const member = { admit: (data: string) => office.admit(data) };
  [first, second] = await office.add(
    { name: "first", office: member },
    { name: "second", office: member, sensors: [] },
  );
  keepRootKey(first.plan.data, recovery.text);
  for (const pi of office.nodes) pi.start();
  await office.agreed();
});
after(() => office.remove());

const api = () => second.api ?? "";
const access = async (pi: NodeProcess) =>
  (await pi.get<AccessDocument>("/v1/access")) ?? assert.fail();
const links = async () =>
  ((await second.get<LinkDocument[]>("/v1/links")) ?? [])
    .map(({ name, by }) => `${name} by ${by}`)
    .sort();
const hasStatus = (status: number) => (error: unknown) =>
  error instanceof HttpError && error.status === status;

/** Runs a command against the second Pi, with lines on its standard input. */
function command(
  words: string,
  env: Readonly<Record<string, string>>,
  ...lines: string[]
): Promise<Ended> {
  const cli = new Cli([...words.split(" "), "--node", api()], env);
  cli.child.stdin?.end(lines.map((line) => `${line}\n`).join(""));
  return cli.ended;
}

function card({ plan: { data } }: NodeProcess): Buffer {
  const files = readdirSync(data).map((name) => join(data, name));
  const isFile = (path: string) => statSync(path, { throwIfNoEntry: false })?.isFile();
  return Buffer.concat(files.filter(isFile).map((path) => readFileSync(path)));
}

async function claim(holder: KeyHolder, name: string, code: string): Promise<void> {
  const send: steps.Session["send"] = async (method, path, body) => {
    const headers = { "content-type": "application/json" };
    const reply = await fetch(api() + path, { method, headers, body: JSON.stringify(body) });
    if (!reply.ok) throw new HttpError(reply.status, await reply.text());
  };
  await steps.becomeOwner({ ...(await holder.session(api())), send }, { name, code });
}

test("the setup code makes the first owner through any Pi, once", async () => {
  const [, code = ""] = ((await access(first)).setup_link ?? "").split("#setup=");
  assert.equal((await access(second)).setup_link, undefined);
  assert.doesNotMatch(await (await fetch(`${first.api}/v1/access`)).text(), /setup/);
  const eve = new KeyHolder(newKey());
  await assert.rejects(claim(eve, "Eve", "A".repeat(22)), hasStatus(403));
  await claim(olivia, "Olivia", code);
  await assert.rejects(claim(eve, "Eve", code), hasStatus(409));
  for (const pi of office.nodes) {
    const { owner, setup_link } = await access(pi);
    assert.deepEqual([owner?.name, setup_link], ["Olivia", undefined]);
  }
});

test("only the socket file proves root: a tunnel or a proxy on the Pi is a visitor", async () => {
  const value = { name: "Root's", role: "view", endsMs: null };
  const body = { changes: [{ key: `link/${newKey().id}`, value }] };
  const headers = { "content-type": "application/json" };
  const init = { method: "POST", headers, body: JSON.stringify(body) };
  assert.equal((await fetch(`${first.api}/v1/changes`, init)).status, 401);
  assert.equal((await fetch(`${first.api}/v1/log`)).status, 401);
  assert.equal(await first.write("POST", "/v1/changes", body), 204);
  await first.change(await second.devices(BOX));
  await until("root may push", async () => (await second.push("box", 21)) === 202);
});

test("the whole card of a Pi that never held the recovery key gives no power", async () => {
  await until(
    "the sealed key has arrived",
    async () => (await second.status("/v1/recovery-key")) === 200,
  );
  const secrets = [holderOf(recovery.root).key.secret, OLIVIA.key.secret];
  const forms = secrets.flatMap((secret) => [secret, Buffer.from(secret, "base64url")]);
  for (const form of [recovery.text, ...forms]) assert.ok(!card(second).includes(form));

  const identity = identityFromPem(readFileSync(join(second.plan.data, "identity.pem"), "utf8"));
  assert.ok(identity.ok);
  const { key } = holderOf(identity.value);
  const thief = { name: "Thief", key: key.id };
  // Root on that Pi passes every check of a request. The thief still has no signature that counts.
  const send: steps.Session["send"] = async (method, path, body) => {
    const headers = { "content-type": "application/json" };
    const reply = await second.ask(path, {
      method,
      headers,
      ...(body && { body: JSON.stringify(body) }),
    });
    if (!reply?.ok) throw new HttpError(reply?.status ?? 0, "");
    return reply.json();
  };
  const session = { office: recovery.root.id, key, send };
  for (const change of [
    { key: "owner", value: thief },
    { key: "administrators", value: [thief] },
    { key: "recovery-key", value: "saved" },
    { key: `link/${key.id}`, value: { name: "Thief", role: "use", endsMs: null } },
  ]) {
    assert.equal(await second.write("POST", "/v1/changes", { changes: [change] }), 401);
    await assert.rejects(steps.change(session, [change]), hasStatus(403));
  }
  await assert.rejects(steps.fetchRecoveryKey(session), /only the owner/);
  assertFailed(await second.cli("access", "add", "Thief", "--role", "use"), 77, /not signed in/);
});

test("the owner saves the recovery key through any Pi, and then it is on none", async () => {
  const reminders = async () => {
    const alerts = (await second.get<AlertDocument[]>("/v1/alerts")) ?? [];
    return alerts.flatMap(({ type, subject }) =>
      type === "recovery-key-unsaved" ? subject.name : [],
    );
  };
  assert.deepEqual(await reminders(), ["The office"], "nobody learns which card to steal");
  const { sealed = "" } = (await second.get<{ sealed: string }>("/v1/recovery-key")) ?? {};
  const shown = await command("recovery-key --json", olivia.env);
  assert.equal(JSON.parse(shown.stdout).key, recovery.text);
  assert.ok(card(first).includes(sealed));

  assert.equal((await command("recovery-key --confirm", olivia.env)).code, 0);
  await until("the file is gone", () => keptRootSeed(first.plan.data) === undefined);
  await until("all cards are wiped", () => office.nodes.every((pi) => !card(pi).includes(sealed)));
  assert.deepEqual(await reminders(), []);
  assert.equal((await access(second)).recovery_key, "saved");
  const changes = [{ key: "administrators", value: [] }];
  assert.equal(await first.write("POST", "/v1/changes", { changes }), 401);
});

test("an administrator signs in with her password, and a Pi does not store her key", async () => {
  const adding = "access add Bea --role administrator --password";
  assertFailed(await command(adding, olivia.env, "too short"), 2, /15 characters/);
  assertFailed(await command(adding, olivia.env, "passwordpassword"), 2, /too easy to guess/);
  assert.equal((await command(adding, olivia.env, PASSWORD)).code, 0);
  const home = { HOME: office.folder };
  assertFailed(await command("login Bea", home, `not ${PASSWORD}`), 77, /password is wrong/);
  const signedIn = await command("login bea --json", home, PASSWORD);
  assert.deepEqual(JSON.parse(signedIn.stdout), {
    name: "Bea",
    role: "administrator",
    stored: false,
  });
  const file = join(office.folder, ".config/watercooler/login.json");
  assert.doesNotMatch(readFileSync(file, "utf8"), /secret/);

  const bea = { WATERCOOLER_NAME: "Bea", WATERCOOLER_PASSWORD: PASSWORD };
  const { link, ends } = JSON.parse(
    (await command("access add Wall --role view --json", bea)).stdout,
  );
  assert.equal(Math.round((Date.parse(ends) - Date.now()) / DAY_MS), 30);
  assert.equal((await command(`login --link ${link}`, home)).code, 0);
  assert.ok(readFileSync(file, "utf8").includes(keyOfSecret(link)?.secret ?? "?"));
  assertFailed(await command("access log", home), 77, /only administrators/);
  await command("login --out", home);
  assert.ok(!existsSync(file));
});

test("when an administrator is removed, her revocations stay, and what the owner keeps", async () => {
  const carl = new KeyHolder(keyOfSeed(new Uint8Array(32).fill(3)));
  await steps.addAdministrator(await olivia.session(api()), { name: "Carl", key: carl.key.id });
  const link = (name: string) => ({ name, role: "use", endsMs: null }) as const;
  await office.agreed();
  const revoked = await steps.makeLink(await olivia.session(first.api ?? ""), link("Revoked"));
  await office.agreed();
  const session = await carl.session(api());
  await removeLink(session, revoked.id);
  await steps.makeLink(session, link("Kept"));
  await steps.makeLink(session, link("Ended"));
  await steps.change(session, [{ key: "calendar/lab", value: "https://127.0.0.1:1/lab.ics" }]);
  assertFailed(await command("access remove Bea", carl.env), 77, /only the owner/);

  const plan = JSON.parse(
    (await command("access remove Carl --dry-run --json", olivia.env)).stdout,
  );
  assert.deepEqual([plan.ended_links.length, plan.secrets], [2, ["calendar/lab"]]);

  const removed = await command("access remove Carl --keep Kept", olivia.env);
  assert.equal(removed.code, 0, removed.stderr);
  assert.match(
    removed.stdout,
    /links stop.*\n {2}Ended \(use.*the address of the calendar.*with ssh/s,
  );
  assert.deepEqual(await links(), ["Kept by Olivia", "Root's by the recovery key", "Wall by Bea"]);
  await assert.rejects(steps.makeLink(session, link("Late")), hasStatus(401));
  assert.match(
    (await command("access log", olivia.env)).stdout,
    /Carl revoked a link\. \(through second; not verified/,
  );
});

test("with the first Pi dead, the recovery key names a new owner, and the former one leaves", async () => {
  await first.end("SIGKILL");
  await steps.makeLink(await olivia.session(api()), { name: "Hers", role: "use", endsMs: null });
  const naming = "recovery-key --owner Nora --keep Kept Root's --json";
  assertFailed(await command(naming, {}, makeRootKey().text), 77, /another office/);
  const { password } = JSON.parse((await command(naming, {}, recovery.text)).stdout);
  assert.deepEqual(await links(), ["Kept by Nora", "Root's by Nora", "Wall by Bea"]);
  assert.equal((await olivia.fetch(`${api()}/v1/access`)).status, 401);
  assert.equal((await access(second)).recovery_key, "saved");

  const nora = { WATERCOOLER_NAME: "Nora", WATERCOOLER_PASSWORD: password };
  assert.equal((await command("access password Bea", nora)).code, 0);
  assert.deepEqual(await links(), ["Kept by Nora", "Root's by Nora", "Wall by Bea"]);
  assert.deepEqual(
    (await access(second)).administrators.map(({ name }) => name),
    ["Bea"],
  );
  const { stdout } = await command("access remove Bea", nora);
  assert.match(stdout, /Bea is no longer an administrator.\nAdministrators: the owner\n/);
  assert.deepEqual(await links(), ["Kept by Nora", "Root's by Nora"]);
});
