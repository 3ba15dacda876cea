import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { DAY_MS } from "#base/time/time";
import { assertFailed, start } from "../support/cli-harness.ts";
import { RealOffice } from "../support/real-office.ts";
import { runInProcess } from "./in-process.ts";

const PASSWORDS = { first: "gravel otter plum", second: "walnut lantern orbit" };

test("administrators, sessions and API tokens can be managed from the command line", async (context) => {
  const office = RealOffice.empty(context);
  const [pi, other] = await office.add({ name: "lab-pi" }, { name: "hall-pi" });
  await Promise.all([pi.up(), other.up()]);
  await office.agreed();

  const env = { HOME: office.folder, WATERCOOLER_NODE: pi.api ?? "" };
  const loginFile = join(office.folder, ".config/watercooler/login.json");
  const asRoot = `--data ${pi.plan.data}`;
  const cli = (line: string) => runInProcess(line.split(" "), env, office.folder);
  const json = async (line: string) => {
    const { code, stdout, stderr } = await cli(`${line} --json`);
    assert.equal(code, 0, stderr);
    return JSON.parse(stdout);
  };
  const piped = (line: string, ...input: string[]) => {
    const command = start(context, line.split(" "), env);
    command.child.stdin?.end(input.join("\n"));
    return command.ended;
  };
  const names = async (line: string) =>
    (await json(line)).map(({ name }: { name: string }) => name);

  await context.test("without credentials, the error says how to sign in", async () => {
    assertFailed(await cli("admins add Eve"), 77, /watercooler login.*WATERCOOLER_TOKEN.*sudo/);
  });

  await context.test("root adds an administrator, who signs in", async () => {
    const add = `admins add Ana ${asRoot}`;
    assertFailed(await piped(add, PASSWORDS.first), 2, /--password-stdin/);
    assertFailed(await piped(`${add} --password-stdin`, "short"), 2, /12 characters/);
    assert.equal((await piped(`${add} --password-stdin`, PASSWORDS.first)).code, 0);

    assertFailed(await piped("login Ana --password-stdin", PASSWORDS.second), 77, /is incorrect/);
    assert.equal((await piped("login Ana --password-stdin", PASSWORDS.first)).code, 0);
    assert.equal(statSync(loginFile).mode & 0o777, 0o600);
    assert.deepEqual(await names("admins"), ["Ana"]);
  });

  await context.test(
    "a token expires only if asked to, and works until it is revoked",
    async () => {
      const wall = await json("tokens add Wall --role view");
      assert.deepEqual(
        [wall.expires_at, wall.share_link],
        [null, `${pi.api}/#token=${wall.token}`],
      );
      const script = await json("tokens add Script --role admin --expires 30d");
      assert.equal(Math.round((Date.parse(script.expires_at) - Date.now()) / DAY_MS), 30);
      assert.equal(script.share_link, null);
      assert.doesNotMatch((await cli("tokens")).stdout, /wct_/);

      assert.equal((await cli(`rooms --token ${wall.share_link}`)).code, 0);
      assertFailed(await cli(`tokens --token ${wall.token}`), 77, /administrators/);
      await json("tokens remove wall");
      assertFailed(await cli(`rooms --token ${wall.token}`), 77, /revoked/);
      assert.match((await cli("audit-log")).stdout, /Ana.*Wall.*\(via lab-pi\)\n$/);
    },
  );

  await context.test(
    "changing a password requires the current one, unless root changes it",
    async () => {
      const change = "admins set-password Ana --password-stdin";
      assertFailed(await piped(change, PASSWORDS.second, PASSWORDS.second), 77, /current password/);
      const changed = await piped(change, PASSWORDS.first, PASSWORDS.second);
      assert.equal(changed.code, 0);
      assert.match(changed.stdout, /API token "Script"/);
      assertFailed(await cli("admins"), 77, /watercooler login/);

      // The ended session is still in the login file. It must block neither root nor a new sign-in.
      assert.equal((await piped(`${change} ${asRoot}`, PASSWORDS.first)).code, 0);
      assert.equal((await piped("login Ana --password-stdin", PASSWORDS.first)).code, 0);
    },
  );

  await context.test("a session is listed with its address, and can be ended", async () => {
    const { stdout } = await cli("admins access");
    const [, command] =
      /Session of "Ana".*from 127\..*\n +watercooler (.+)/.exec(stdout) ?? assert.fail(stdout);

    await json(`${command} ${asRoot}`);
    assertFailed(await cli("admins"), 77, /watercooler login/);
    assert.equal((await piped("login Ana --password-stdin", PASSWORDS.first)).code, 0);
  });

  await context.test("logout ends the session", async () => {
    await json("tokens add Door --role push");
    await json("pis add");
    const { token } = JSON.parse(readFileSync(loginFile, "utf8"));

    await json("logout");
    assertFailed(await cli(`admins --token ${token}`), 77, /no longer valid/);
  });

  await context.test(
    "removing an administrator revokes their tokens and join codes, except those in --keep",
    async () => {
      assertFailed(await cli(`admins remove Ana --yes ${asRoot} --json`), 1, /last administrator/);
      await other.addAdministrator();
      await office.agreed();
      await json(`admins rename Ana Anna ${asRoot}`);

      const preview = await json(`admins remove Anna --dry-run ${asRoot}`);
      assert.deepEqual(
        preview.revoked.map(({ kind }: { kind: string }) => kind),
        ["join-code", "token", "token"],
      );
      await json(`admins remove Anna --keep Door ${asRoot}`);
      assert.deepEqual(await names(`admins ${asRoot}`), ["Olivia"]);
      assert.deepEqual(await names(`tokens ${asRoot}`), ["Door"]);
      assert.equal((await json(`pis codes ${asRoot}`))[0].state, "revoked");
    },
  );

  await context.test(
    "pis remove --lost revokes join codes, and prints commands that end all other access",
    async () => {
      await pi.addAdministrator({ name: "Bea", password: PASSWORDS.first });
      await other.createToken({ name: "Unknown", role: "admin" });
      await other.send("POST", "/v1/join-codes", {});
      await office.agreed();
      await other.end("SIGKILL");

      const { stdout } = await cli(`pis remove hall-pi --lost ${asRoot}`);
      assert.match(stdout, /- Administrator "Bea".*- Pi "lab-pi"/s);
      assert.doesNotMatch((await cli(`pis codes ${asRoot}`)).stdout, /open/);
      const commands = [...stdout.matchAll(/^ {2}! .*via hall-pi.*\n +watercooler (.+)/gm)];
      assert.equal(commands.length, 2, stdout);
      for (const [, line = ""] of commands) await json(`${line.trim()} ${asRoot}`);

      assert.deepEqual(await names(`pis ${asRoot}`), ["lab-pi"]);
      assert.deepEqual(await names(`admins ${asRoot}`), ["Bea"]);
      assert.deepEqual(await names(`tokens ${asRoot}`), ["Door"]);
    },
  );
});
