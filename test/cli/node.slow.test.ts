import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { fetchAsRoot } from "../support/administrator.ts";
import { pattern, textPattern } from "../support/catalogue-texts.ts";
import {
  assertFailed,
  assertNoTrace,
  type Cli,
  folder,
  run,
  start,
  writeConfig,
} from "../support/cli-harness.ts";
import { assertWithin, until, WAIT_MS_MAX } from "../support/until.ts";

/** The longest that a command may take to exit after Ctrl-C. */
const END_MS_MAX = 2_000;

interface RunningNode {
  readonly cli: Cli;
  readonly api: string;
  readonly dir: string;
}

const basicConfig = (dir: string) => ({
  node: { name: "lab-pi", room: "lab" },
  data: join(dir, "data"),
  mesh: { listen: "127.0.0.1:0", discovery: "off" },
  api: { listen: "127.0.0.1:0" },
  neighbours: { read: false },
});

/** Starts a real node. */
async function startNode(context: TestContext): Promise<RunningNode> {
  const dir = folder(context);
  const config = writeConfig(join(dir, "w.yaml"), basicConfig(dir));
  const cli = start(context, ["up", "--json", "--config", config]);
  await until(`the node: ${cli.stderr}`, () => cli.stdout.endsWith("}\n"));

  const { api, ...ready } = JSON.parse(cli.stdout);
  assert.equal(ready.name, "lab-pi");
  assert.equal(ready.room, "lab");
  assert.match(ready.id, /^did:key:z6Mk/);
  return { cli, api: api[0], dir };
}

async function push({ api, dir }: RunningNode, value: number): Promise<void> {
  const body = JSON.stringify({ sensor: "box", kind: "temperature", value });
  const headers = { "content-type": "application/json" };
  const { status } = await fetchAsRoot(join(dir, "data"), `${api}/v1/readings`, {
    method: "POST",
    headers,
    body,
  });
  assert.equal(status, 202);
}

test("the everyday commands work with a real node, and Ctrl-C stops it cleanly", async (context) => {
  const { cli, api, dir } = await startNode(context);
  const ask = async (...args: string[]) => {
    const ended = await run([...args, "--data", join(dir, "data")]);
    assert.equal(ended.code, 0, ended.stderr);
    assert.equal(ended.stderr, "");
    return ended.stdout;
  };

  await ask("devices", "add", "push", "--name", "box");
  await push({ cli, api, dir }, 21.5);
  assert.match(await ask("status"), /lab-pi in Lab\n1 Pi online/);
  assert.match(await ask("rooms"), /Lab +21\.5 °C/);
  assert.match(await ask("rooms", "show", "lab"), /temperature +21\.5 °C/);
  assert.match(await ask("network"), /No hosts have been found.*neighbours\.record/s);

  assert.equal(JSON.parse(await ask("status", "--json")).node.name, "lab-pi");
  assert.equal(JSON.parse(await ask("rooms", "--json"))[0].room, "lab");
  assert.equal(
    JSON.parse(await ask("rooms", "show", "lab", "--json")).readings.temperature.value,
    21.5,
  );
  assert.deepEqual(JSON.parse(await ask("network", "--json")), []);

  await ask("settings", "set", "office.temperature_unit", "F");
  assert.match(await ask("rooms"), /Lab +70\.7 °F/);
  assert.match(await ask("history", "lab", "temperature"), /^Lab, temperature: 70\.7 °F/);

  // Don't use `ask`, which expects an empty stderr, because a busy Pi reports its progress there.
  const report = async (...args: string[]) =>
    (await run(["report", "--node", api, ...args])).stdout;
  // The report is empty, because the room didn't exist last week. So it has used no limits.
  const summary = textPattern("findings", "summary", { first: /\d{4}-.*/ });
  const noData = textPattern("findings", "noData");
  const empty = pattern`^${summary}[^]*${noData}[^]*\nAll rooms[^]*outside the comfort range\.\nDATA`;
  assert.match(await report(), empty);
  assert.match(await report("--csv"), /^period,level,.*\r\n"20\d\d-W\d\d","office",,,,,,/);

  const set = await run([
    "targets",
    "set",
    "lab",
    "temperature",
    "70F",
    "--data",
    join(dir, "data"),
  ]);
  assert.match(set.stdout, /temperature target for Lab to 70 °F/);
  assert.match(set.stderr, /^warning: Nothing in Lab uses this target/);
  assert.equal(
    JSON.parse(await ask("rooms", "show", "lab", "--json")).readings.temperature.value,
    21.5,
  );

  assert.equal(
    await ask("settings", "show", "office.temperature_unit"),
    "office:\n  temperature_unit: F\n",
  );
  assert.match(
    await ask("settings", "show", "presence.away_after"),
    /is not set, so the default applies \(15min\)\.$/m,
  );
  const wrong = async (...args: string[]) => run(["settings", "--node", api, ...args]);
  assertFailed(await wrong("show", "away_after"), 2, /Did you mean presence\.away_after\?/);

  await ask("settings", "set", "office.temperature_unit", "C");
  for (const format of [[], ["--json"]]) {
    assertFailed(
      await run(["rooms", "show", "la", "--node", api, ...format]),
      1,
      /Did you mean "Lab"\?/,
    );
  }

  const text = start(context, ["watch", "--node", api]);
  const json = start(context, ["watch", "--json", "--node", api]);
  await until("both watches", () => /21\.5 °C/.test(text.stdout) && json.stdout.endsWith("}\n"));
  await push({ cli, api, dir }, 23);
  await until("the change", () => /23 °C/.test(text.stdout) && /"value":23/.test(json.stdout));
  for (const line of json.stdout.trimEnd().split("\n")) JSON.parse(line);

  const { code, tookMs, stderr } = await cli.interrupt();
  assert.equal(code, 0, stderr);
  assertWithin(tookMs, END_MS_MAX);
  assertNoTrace({ stdout: cli.stdout, stderr });

  await until("the watch notices", () => /Lost the connection/.test(text.stderr));
  for (const watcher of [text, json]) {
    const ended = await watcher.interrupt();
    assert.equal(ended.code, 0, ended.stderr);
    assertWithin(ended.tookMs, END_MS_MAX);
    assertNoTrace(ended);
  }

  // The key and state stay for the next start.
  assert.ok(existsSync(join(dir, "data", "state.db")));
});

test("Ctrl-C also ends a node that is still starting", async (context) => {
  const dir = folder(context);
  const config = writeConfig(join(dir, "w.yaml"), basicConfig(dir));
  const cli = start(context, ["up", "--config", config]);
  await until("its folder", () => existsSync(join(dir, "data")));

  const { code, tookMs, stderr } = await cli.interrupt();
  assert.equal(code, 0, stderr);
  assert.ok(tookMs < WAIT_MS_MAX);
  assertNoTrace({ stdout: cli.stdout, stderr });
});

const invalidConfigs: readonly (readonly [yaml: string, expected: RegExp])[] = [
  [
    "node:\n  nam: x\n",
    /watercooler\.yaml:2: The setting "node\.nam" is unknown\. Did you mean name\?/,
  ],
  [
    "mesh:\n  listen: 7946\n",
    /watercooler\.yaml:2: The setting "mesh\.listen" can't be 7946\. .*host:port/,
  ],
  ["node:\n  roooom:\n", /watercooler\.yaml:2: The setting "node\.roooom" is unknown/],
  ["neighbours:\n\tkeep: 24h\n", /watercooler\.yaml:2: .*Tabs are not allowed/],
  ["node: {name: a}\nnode: {name: b}\n", /watercooler\.yaml:2: .*keys must be unique/],
];
for (const [yaml, expected] of invalidConfigs) {
  test(`the invalid configuration ${JSON.stringify(yaml)} is refused with a line number`, async (context) => {
    const dir = folder(context);
    const config = writeConfig(join(dir, "watercooler.yaml"), yaml);
    const data = join(dir, "data");

    assertFailed(await run(["up", "--config", config, "--data", data]), 78, expected);
    assert.ok(!existsSync(data), "something was started");
    assertFailed(await run(["up"], { WATERCOOLER_CONFIG: config }), 78, expected);
    assertFailed(await run(["up"], {}, dir), 78, expected);
    assertFailed(await run(["doctor", "config", config]), 78, expected);

    const json = await run(["doctor", "config", "--json"], {}, dir);
    assert.equal(json.code, 78);
    const document = JSON.parse(json.stdout);
    assert.equal(document.ok, false);
    assert.match(document.problems[0], expected);
  });
}

test("the error for a configuration file that can't be read helps to correct its path", async (context) => {
  const dir = folder(context);
  assertFailed(await run(["up", "--config", join(dir, "no.yaml")]), 78, /no\.yaml: file not found/);
  assertFailed(await run(["up", "--config", dir]), 78, /a folder\. Add the file name/);
  const env = { WATERCOOLER_CONFIG: "/nonexistent.yaml" };
  assertFailed(await run(["up"], env), 78, /from \$WATERCOOLER_CONFIG/);
});

test("each mistake in a configuration file is reported with its line and key", async (context) => {
  const dir = folder(context);
  const config = writeConfig(join(dir, "watercooler.yaml"), "msh: 1\nnode:\n  nam: x\n  rom: y\n");
  const { code, stderr } = await run(["doctor", "config", config]);
  assert.equal(code, 78);
  assert.deepEqual(
    [...stderr.matchAll(/watercooler\.yaml:(\d+): The setting "([\w.]+)"/g)].map(
      ([, line, key]) => `${line} ${key}`,
    ),
    ["1 msh", "3 node.nam", "4 node.rom"],
  );
});

test("doctor config accepts a valid file", async (context) => {
  const dir = folder(context);
  const config = writeConfig(join(dir, "w.yaml"), basicConfig(dir));
  assert.equal((await run(["doctor", "config", config])).stdout, `${config} is valid.\n`);
  const json = JSON.parse((await run(["doctor", "config", "--json", config])).stdout);
  assert.equal(json.ok, true);
  assert.equal(json.config.node.name, "lab-pi");
});

test("up fails with a one-line error if the data folder can't be created", async () => {
  assertFailed(await run(["up", "--data", "/dev/null/x"]), 1, /\/dev\/null\/x/);
});

/** Occupies a port until the test ends, as another program would, and returns its number. */
async function takePort(context: TestContext): Promise<number> {
  const taken = createServer();
  await new Promise<void>((resolve) => taken.listen(0, "127.0.0.1", resolve));
  context.after(() => taken.close());
  return (taken.address() as AddressInfo).port;
}

for (const part of ["mesh", "api"] as const) {
  test(`up fails with a one-line error if the ${part} port is in use`, async (context) => {
    const dir = folder(context);
    const meshPort = await takePort(context);
    const apiPort = await takePort(context);
    const defaults = basicConfig(dir);
    // With both ports in use, the API fails first: the node must not join the mesh before that.
    const mesh = { ...defaults.mesh, listen: `127.0.0.1:${meshPort}` };
    const api = part === "mesh" ? defaults.api : { listen: `127.0.0.1:${apiPort}` };
    const log = { level: "error" };
    const config = writeConfig(join(dir, "w.yaml"), { ...defaults, mesh, api, log });

    const ended = await run(["up", "--config", config]);
    assertFailed(ended, 1, new RegExp(`${part === "mesh" ? meshPort : apiPort}.*${part}\\.listen`));
  });
}
