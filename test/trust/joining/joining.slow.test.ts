import assert from "node:assert/strict";
import { existsSync, mkdtempSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import type { AccessDocument } from "#office/access/schemas";
import type { MeshDocument } from "#office/nodes/schemas";
import { encodeJoinCode } from "#trust/members/join-code";
import type { JoinCodeDocument } from "#trust/members/schemas";
import { administratorOf, OLIVIA } from "../../support/administrator.ts";
import { assertFailed, run } from "../../support/cli-harness.ts";
import { freePorts, type NodeProcess } from "../../support/node-process.ts";
import { until } from "../../support/until.ts";
import { addPi, agree, asOwner, joiningNode, joinWith, putOnCard, up } from "../joining-nodes.ts";

const OWNER = `--link=${OLIVIA.key.secret}`;
const recoveryKeyOf = ({ plan }: NodeProcess) => join(plan.data, "mesh-root-key.txt");
const officeOf = async (node: NodeProcess) =>
  (await node.get<AccessDocument>("/v1/access"))?.office;

test("an office grows by join codes, and outlives its first Pi", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-joining-"));
  const [portA = 0, portB = 0, portC = 0, portD = 0, portE = 0, silent = 0] = await freePorts(6);
  // The list of the first one has its own address too, as one file can serve all Pis.
  const a = joiningNode(folder, "a", portA, [silent, portA]);
  const b = joiningNode(folder, "b", portB, [portA]);
  const c = joiningNode(folder, "c", portC, [portD, portB]);
  const d = joiningNode(folder, "d", portD, [portC, portB]);
  const e = joiningNode(folder, "e", portE, [portB]);
  t.after(async () => {
    await Promise.all([a, b, c, d, e].map((node) => node.end("SIGKILL")));
    rmSync(folder, { recursive: true, force: true });
  });

  await t.test("the first Pi makes an office, and shows the link that sets it up", async () => {
    await up(a);
    assert.match(a.log, new RegExp(`no answer from mesh\\.peers 127\\.0\\.0\\.1:${silent}: check`));
    assert.equal(statSync(recoveryKeyOf(a)).mode & 0o777, 0o600);
    assert.ok(!a.log.includes(readFileSync(recoveryKeyOf(a), "utf8").trim()));
    assert.match((await a.cli("status")).stdout, /http:\S+\/#setup=\S+/);
    await administratorOf(a.plan.data, a.api ?? "");
    assert.doesNotMatch((await a.cli("status")).stdout, /#setup=/);
  });

  await t.test("a Pi that sees the office waits, until a person gives it a code", async () => {
    b.start();
    const asks = /is in no office, and there is one at 127\.0\.0\.1.*join CODE.*join --new/;
    await until("it says so", () => asks.test(b.log));
    const { code } = await addPi(a);
    const joined = await joinWith(b, code.toLowerCase().replaceAll("-", " "), portA);
    assert.match(joined.stdout, /^This Pi has joined the office\.\n/, joined.stderr);
    await agree([a, b], "a,b");
    assertFailed(await joinWith(b, code, portA), 1, /in that office already: add --leave/);
    c.prepare();
    assertFailed(await joinWith(c, code, portB), 1, /is used up: make a new one/);
  });

  await t.test("a wrong, expired or revoked code is an error of one line", async () => {
    const late = await addPi(a, "--expires", "1s");
    const revoked = await addPi(a);
    const typo = late.code.replace(/^./, (first) => (first === "7" ? "8" : "7"));
    assertFailed(await joinWith(c, typo, portA), 1, /has a typo: type it again/);
    const foreign = encodeJoinCode({ secret: new Uint8Array(16), officeTag: new Uint8Array(8) });
    assertFailed(await joinWith(c, foreign, portA), 1, /another office than the join code/);
    assert.equal((await asOwner(b, "pi", "remove", "--code", revoked.key.slice(-8))).code, 0);
    assertFailed(await joinWith(c, revoked.code, portB), 1, /was revoked: make a new one/);
    assertFailed(await joinWith(c, late.code, portA), 1, /has expired: make a new one/);
    const listed = (await asOwner(b, "pi", "list", "--codes", "--json")).stdout;
    const states = (JSON.parse(listed) as JoinCodeDocument[]).map(({ state }) => state);
    assert.deepEqual(states, ["revoked", "used-up", "expired"]);
    assertFailed(await b.cli("pi", "add"), 77, /not signed in/);
  });

  await t.test("without the first Pi, two cards join at once and delete their code", async () => {
    await agree([a, b], "a,b");
    await a.end("SIGKILL");
    const { code } = await addPi(b, "--uses", "3", OWNER);
    const files = [c, d].map((node) => putOnCard(node, code));
    await Promise.all([c, d].map(up));
    assert.deepEqual(files.filter(existsSync), []);
    const removed = await asOwner(c, "pi", "remove", "a");
    assert.match(
      removed.stdout,
      /passwords on its card: Wi-Fi.*\n.*These Pis stay.*: b(, c)?(, d)?\n/,
    );
    await agree([b, c, d], "b,c,d");
  });

  await t.test("a Pi is removed through itself, and its code ends with it", async () => {
    await c.end("SIGTERM");
    const gone = (await d.get<MeshDocument>("/v1/mesh"))?.self;
    const isLinked = async () =>
      (await b.get<MeshDocument>("/v1/mesh"))?.active.includes(gone ?? "");
    await until("a link between the two", async () => (await isLinked()) === true);
    assert.match((await asOwner(d, "pi", "remove", "d")).stdout, /Its join code is revoked/);
    await until("no link to it", async () => (await isLinked()) === false);
    assert.equal(await d.push("box", 21), 409);
    assert.match(
      await d.text("/v1/health"),
      /was removed from the office: run sudo watercooler join/,
    );
    await d.end("SIGTERM");
    // This Pi was off meanwhile, has used the same code, and still has the removed Pi's data.
    await up(c);
    await agree([b, c], "b,c");
    d.start();
    const isRefused = async () => /the other Pis refuse this one/.test(await d.text("/v1/health"));
    await until(
      "it says that it is refused",
      async () => d.api !== undefined && (await isRefused()),
    );
    await d.end("SIGTERM");
  });

  await t.test("a removed Pi joins again as a new one", async () => {
    const { code } = await addPi(b, OWNER);
    assertFailed(await joinWith(c, code, portB, "--leave"), 1, /this Pi runs: stop it first/);
    assert.equal((await joinWith(d, code, portC, "--leave")).code, 0);
    await up(d);
    await agree([b, c, d], "b,c,d");
  });

  await t.test("a Pi leaves its own office only with --leave, and deletes its key", async () => {
    assert.equal((await run(["join", "--new", "--config", e.prepare()])).code, 0);
    const key = readFileSync(recoveryKeyOf(e), "utf8");
    const { code } = await addPi(b, OWNER);
    assertFailed(await joinWith(e, code, portB), 1, /in another office: add --leave/);
    const ended = await addPi(b, "--expires", "1ms", OWNER);
    assertFailed(await joinWith(e, ended.code, portB, "--leave"), 1, /has expired/);
    assert.equal(readFileSync(recoveryKeyOf(e), "utf8"), key, "a failure changes nothing");
    assert.equal((await joinWith(e, code, portB, "--leave")).code, 0);
    assert.ok(!existsSync(recoveryKeyOf(e)));
    await up(e);
    await agree([b, c, d, e], "b,c,d,e");
    assert.equal(await officeOf(e), await officeOf(b));
  });

  await t.test("a Pi that has heard of its removal does not start again", async () => {
    assert.equal((await asOwner(b, "pi", "remove", "e")).code, 0);
    await until("it says so", () => /was removed from the office: run/.test(e.log));
    await e.end("SIGTERM");
    e.start();
    await until("it exits", () => !e.isRunning);
    assert.equal(e.exitCode, 77, "systemd does not restart it with this code");
  });
});
