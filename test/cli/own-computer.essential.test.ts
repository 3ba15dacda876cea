// Runs the commands of the guide "Run it on your own computer" as an ordinary user.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { folder, PROGRAM } from "../support/cli-harness.ts";
import { type Host, ip, Lan, lanMissing } from "../support/lan.ts";
import { readmeCommands } from "../support/readme.ts";
import { assertWithin, until } from "../support/until.ts";

const REPOSITORY = join(PROGRAM, "../..");
const NOBODY = 65_534;
const GUIDE = "docs/own-computer.md";
const DEV_SERVER = `node -e 'http.createServer().listen(8080, "127.0.0.1", () => console.log("up"))'`;

/**
 * A script that runs a command as the user "nobody". It mounts the repository and Node.js in that
 * user's home folder, because the originals may be in root's.
 */
const AS_USER = `
  mount --rbind "$1" "$HOME/clone" && mount --bind "$2" "$HOME/node" && cd "$HOME/clone" &&
  exec setpriv --reuid ${NOBODY} --regid ${NOBODY} --clear-groups sh -c "exec $3"`;

/** Returns a function that types a line into a new terminal of the host. */
function terminalsOn(context: TestContext, host: Host) {
  const kills: (() => Promise<unknown>)[] = [];
  context.after(() => Promise.all(kills.map((kill) => kill())));

  const home = folder(context);
  chownSync(home, NOBODY, NOBODY);
  mkdirSync(join(home, "clone"));
  writeFileSync(join(home, "node"), "");
  const env = { HOME: home, PATH: `${home}:${process.env.PATH}` };

  return (line: string) => {
    const shell = ["sh", "-c", AS_USER, "sh", REPOSITORY, process.execPath, line];
    const child = spawn("ip", ["netns", "exec", host.name, ...shell], { env });
    const chunks: string[] = [];
    child.stdout.on("data", (chunk) => chunks.push(String(chunk)));
    child.stderr.on("data", (chunk) => chunks.push(String(chunk)));

    const output = once(child, "close").then(() => chunks.join(""));
    const end = (signal: NodeJS.Signals) => {
      child.kill(signal);
      return output;
    };
    kills.push(() => end("SIGKILL"));

    const prints = (expected: RegExp) =>
      until(line, () => expected.test(chunks.join(""))).catch(() =>
        assert.match(chunks.join(""), expected),
      );
    return { output, end, prints };
  };
}

test("the guide's commands run two nodes on one computer", {
  skip: lanMissing(),
}, async (context) => {
  const lan = new Lan([undefined, undefined, undefined]);
  context.after(() => lan.remove());
  // Give one host the address that the scan reaches last.
  const last = lan.hosts[2] as Host;
  ip("-n", last.name, "-4", "addr", "flush", "dev", "eth0");
  last.addAddress("10.77.0.254/24");

  const [laptop, ...silent] = lan.hosts as [Host, ...Host[]];
  const type = terminalsOn(context, laptop);
  const [up = "", add = "", upSecond = "", send = "", read = "", ...more] = readmeCommands(
    "Start two nodes",
    GUIDE,
  );
  assert.deepEqual(more, []);

  const devServer = type(DEV_SERVER);
  await devServer.prints(/^up/);
  const first = type(up);
  await first.prints(/Dashboard of .*: http:\/\/10\.77\.0\.1:8081\//);

  const startedMs = performance.now();
  await first.prints(/Scanning 10\.77\.0\.0\/24: \d\d%.*Found 3 hosts:.*10\.77\.0\.254 /s);
  assertWithin(performance.now() - startedMs, 10_000);

  const token = await type("node bin/watercooler.js tokens add TV --role view").output;
  assert.match(token, /http:\/\/10\.77\.0\.1:8081\/#token=/);

  const added = await type(add).output;
  const joinLine = upSecond.replace("CODE", /--join (\S+)/.exec(added)?.[1] ?? "CODE");
  assert.ok(added.includes(joinLine), added);
  assert.doesNotMatch(added, /sudo|package/);
  const second = type(joinLine);
  await second.prints(/Dashboard of node2: .*:8082\/.*"node bin\/watercooler.js up .*--scan"/s);

  await type(send).prints(/21\.5/);
  await until("the second has the reading", async () => /21\.5/.test(await type(read).output));
  const rooms = (await type(read).output).trim().split("\n").slice(1);
  assert.deepEqual(
    rooms.map((row) => row.split(" ")[0]),
    ["Lab"],
  );

  for (const line of ["node bin/watercooler.js network", read.replace("rooms", "network")]) {
    await until(`${line} shows the silent hosts`, async () => {
      const map = await type(line).output;
      return silent.every((host) => map.includes(host.mac()));
    });
  }

  await first.end("SIGKILL");
  assert.match(await type(read).output, /21\.5/);

  // The same command restarts the second node on its old port, although lower ones are free now.
  await devServer.end("SIGKILL");
  await second.end("SIGINT");
  assert.match(await type(read).output, /Can't reach a Pi at .*:8082/);
  await type(joinLine).prints(/Dashboard of node2: .*:8082\//);

  // A node that is started again repeats its scan, and can then leave the office.
  await type(up).prints(/Scanning .*: \d\d%.*Found 3 hosts/s);
  const status = () => type(read.replace("rooms", "status")).output;
  await until("the nodes are connected", async () => /2 of 2 Pis online/.test(await status()));

  const guide = readFileSync(join(REPOSITORY, GUIDE), "utf8");
  const [, leave = ""] = /`(node \S+ pis remove[^`]*)`/.exec(guide) ?? [];
  assert.match(await type(leave).output, /^Permanently removed/);
  await until("the second node is alone", async () => /^1 Pi online/m.test(await status()));
});

test("a node in a terminal doesn't wait for a network", { skip: lanMissing() }, async (context) => {
  const lan = new Lan([undefined]);
  context.after(() => lan.remove());
  const laptop = lan.hosts[0] as Host;
  ip("-n", laptop.name, "link", "del", "eth0");

  const [up = ""] = readmeCommands("Start two nodes", GUIDE);
  const terminal = terminalsOn(context, laptop)(up);
  await terminal.prints(/Dashboard of .*isn't scanning/s);
  assert.doesNotMatch(await terminal.end("SIGINT"), /Waiting for a network/);
});
