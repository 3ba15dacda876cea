import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { ACCESS, assertFailed, fakeNode, folder } from "../support/cli-harness.ts";
import { runInProcess } from "./in-process.ts";

const TOKEN = `wcs_${"1".repeat(16)}_${"2".repeat(40)}`;

/** Starts a fake Pi that accepts every request, and records the tokens that it receives. */
async function recordingPi(context: TestContext) {
  const access = { ...ACCESS };
  const { url, server } = await fakeNode(context, { "/v1/access": access, "*": [] });
  const tokens: string[] = [];
  server.on(
    "request",
    ({ headers }) => headers.authorization && tokens.push(headers.authorization),
  );
  return { url, server, access, tokens };
}

async function signedIn(context: TestContext) {
  const home = folder(context);
  const cli = (...words: string[]) => runInProcess(words, {}, home);
  const pi = await recordingPi(context);
  assert.equal((await cli("login", "--token", TOKEN, "--node", pi.url)).code, 0);

  pi.tokens.length = 0;
  return { cli, pi, file: join(home, ".config/watercooler/login.json") };
}

test("a saved login is only sent to the address that it is for", async (context) => {
  const { cli, pi } = await signedIn(context);
  await cli("admins");
  assert.deepEqual(new Set(pi.tokens), new Set([`Bearer ${TOKEN}`]));

  // The second Pi claims to belong to the same office.
  const other = await recordingPi(context);
  assert.equal((await cli("admins", "--node", other.url)).code, 0);
  assert.deepEqual(other.tokens, []);
});

test("a saved login is not sent to another office at the same address", async (context) => {
  const { cli, pi } = await signedIn(context);
  pi.access.office = "did:key:z2";

  assert.equal((await cli("admins")).code, 0);
  assert.equal((await cli("logout")).code, 0);
  assert.deepEqual(pi.tokens, []);
});

test("if the Pi is unreachable, logout deletes the login and warns that it stays valid", async (context) => {
  const { cli, pi, file } = await signedIn(context);
  pi.server.close();

  const { code, stderr } = await cli("logout");
  assert.deepEqual([code, existsSync(file)], [0, false]);
  assert.match(stderr, /stays valid/);
});

test("a malformed token is refused without being sent to the Pi", async (context) => {
  const pi = await recordingPi(context);
  const ended = await runInProcess(["rooms", "--node", pi.url], { WATERCOOLER_TOKEN: "hush" });

  assertFailed(ended, 2, /not a valid API token/);
  assert.deepEqual(pi.tokens, []);
});
