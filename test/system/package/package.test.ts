// Installs Watercooler with npm in every way that the README offers, and uses each installation.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { lanMissing } from "../../support/lan.ts";
import { readmeCommands } from "../../support/readme.ts";
import { until } from "../../support/until.ts";
import { Newcomer } from "./newcomer.ts";

const INSTALLED_BYTES_MAX = 110_000_000;
const DEMO = "http://127.0.0.1:8080";
const LIST_ROOMS = `
import { connect } from "watercooler/client";

const office = await connect("${DEMO}");
for (const room of office.rooms.values()) console.log(room.name);
office.close();
`;

async function checkDemo(context: TestContext, user: Newcomer, command: string, folder: string) {
  const printed = await user.start(context, command, folder, /Press Ctrl-C/);
  await until("the demo has readings", async () => {
    const readings = await user.fetch(`${DEMO}/v1/readings?kind=pressure`);
    return JSON.parse(readings).length > 0;
  });
  assert.match(await user.fetch(`${DEMO}/manual/`), /Getting started/);

  const [, suggested = ""] = /Try this +(.*)/.exec(printed) ?? [];
  assert.match(await user.run(suggested, folder), /Kitchen/);
}

async function checkClient(context: TestContext, user: Newcomer, project: string) {
  await user.start(context, "npx watercooler demo", project, /Press Ctrl-C/);
  writeFileSync(join(project, "rooms.mts"), LIST_ROOMS, { mode: 0o644 });
  await until("the program lists the demo's rooms", async () =>
    /^Kitchen$/m.test(await user.run("node rooms.mts", project)),
  );
}

async function checkTwoNodes(
  context: TestContext,
  user: Newcomer,
  program: string,
  folder: string,
) {
  const first = `--data "${folder}/first"`;
  const second = `--data "${folder}/second"`;
  await user.start(context, `${program} up ${first}`, folder, /http:\/\//);
  const { code } = JSON.parse(await user.run(`${program} pis add --json ${first}`, folder));
  await user.start(context, `${program} up ${second} --join ${code}`, folder, /http:\/\//);

  await user.run(`${program} send lab temperature 21.5 ${first}`, folder);
  await until("the second node has the reading", async () =>
    (await user.run(`${program} rooms ${second}`, folder)).includes("21.5"),
  );
}

test("npm installs a working Watercooler", { skip: lanMissing() }, async (suite) => {
  const user = new Newcomer(suite);
  const address = `git+file://${user.repository}`;
  const [runFromGit = "", installFromGit = ""] = readmeCommands("Run it without a clone").map(
    (command) => command.replace(/git\+\S+/, address),
  );

  const clone = join(user.home, "clone");
  await user.install("git clone repository clone");
  const [{ filename, files }] = JSON.parse(await user.install("npm pack --json", clone));
  const tarball = join(clone, filename);

  const check = async (context: TestContext, program: string, folder: string) => {
    await context.test("the demo runs", (step) => checkDemo(step, user, `${program} demo`, folder));
    await context.test("two nodes share a reading", (step) =>
      checkTwoNodes(step, user, program, folder),
    );
  };

  await suite.test("the tarball has no source maps", () => {
    assert.deepEqual(
      files.filter(({ path }: { path: string }) => path.endsWith(".map")),
      [],
    );
  });

  await suite.test("in a project, from the tarball", async (context) => {
    const project = user.createFolder("my project");
    await user.install(`npm init --yes && npm install ${tarball}`, project);

    const size = execFileSync("du", ["-s", "--block-size=1", "node_modules"], { cwd: project });
    const bytes = Number.parseInt(String(size), 10);
    context.diagnostic(`The installation takes ${Math.round(bytes / 1e6)} MB.`);
    assert.ok(bytes <= INSTALLED_BYTES_MAX);

    const notices = readFileSync(`${project}/node_modules/watercooler/dist/NOTICES.txt`, "utf8");
    for (const library of ["fastify", "pino", "preact", "bme280-sensor"]) {
      assert.match(notices, new RegExp(`^${library} \\(MIT\\)\n`, "m"));
    }
    assert.match(notices, /Apache License\s+Version 2\.0/);

    await check(context, "npx watercooler", project);
    await context.test("a program gets the demo's rooms from watercooler/client", (step) =>
      checkClient(step, user, project),
    );
  });

  await suite.test("with npx, from Git", async (context) => {
    const folder = user.createFolder("npx from Git");
    await user.install(`npx --yes ${address} --version`, folder);
    await checkDemo(context, user, runFromGit, folder);
  });

  await suite.test("globally, from Git", async (context) => {
    await user.install(installFromGit);
    await check(context, "watercooler", user.createFolder("global"));
  });

  await suite.test("the clone that made the tarball starts", (context) =>
    checkDemo(context, user, "npm start", clone),
  );
});
