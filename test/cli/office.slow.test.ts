// Runs the commands that show the office against a fake node, which serves fixed responses.

import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import { createServer } from "node:net";
import test, { type TestContext } from "node:test";
import { type WebSocket, WebSocketServer } from "ws";
import { fault } from "#base/problems/fault";
import { problemOf } from "#base/problems/problem";
import {
  ACCESS,
  type Answers,
  assertFailed,
  assertNoTrace,
  fakeNode,
  refusing,
  run,
  SELF,
  start,
} from "../support/cli-harness.ts";
import { asAlert, ruleAlert } from "../support/rule-alerts.ts";
import { assertWithin, until } from "../support/until.ts";

const ME = "did:key:z6MkAAAAAAAA1111";
const OTHER = "did:key:z6MkBBBBBBBB2222";
const reading = (value: number | boolean, unit: string) => ({
  value,
  unit,
  sensor: "lab-pi/box",
  sensors: ["lab-pi/box"],
  device: "box",
  channel: unit === "degC" ? "temperature" : "motion",
  node: ME,
  node_name: "lab-pi",
  at: "2026-11-21T08:00:00.000Z",
  age_s: 3,
  stale: false,
  simulated: false,
});
const LAB = {
  room: "lab",
  name: "Lab",
  floor: null,
  building: null,
  state: "in-use",
  state_reason: null,
  bookable: true,
  followed_targets: ["temperature"],
  readings: { temperature: reading(21.46, "degC"), motion: reading(true, "boolean") },
  targets: {
    temperature: {
      value: 21,
      unit: "degC",
      node: "did:key:a",
      node_name: "anna",
      who: "Ana",
      visitor: false,
      comfort: false,
      undo: null,
      at: "2026-11-21T08:00:00.000Z",
      concurrent: [],
    },
  },
  cleared: {},
  out_of_range: [],
  window_open: false,
  occupancy: { motion: true, count: null, occupied: null, likelihood: null },
};
const node = (id: string, name: string, state: string) => ({
  id,
  name,
  room: "lab",
  version: "0.1.0",
  addresses: ["192.0.2.7:7946"],
  api: [],
  state,
  age_s: 4,
  connections: [],
});
const HOST = {
  subnet: "192.0.2.0/24",
  last_seen: "2026-11-21T08:00:00.000Z",
  first_seen: null,
  private_address: false,
  seen_by: [ME, OTHER],
};
const PRINTER = {
  ...HOST,
  mac: "00:00:5e:00:53:01",
  ip: "192.0.2.1",
  ips: ["192.0.2.1", "192.0.2.9"],
  state: "here",
  maker: "Brother",
  name: "Printer",
  watched: true,
};
const GONE = {
  ...HOST,
  mac: "02:00:00:00:00:02",
  ip: null,
  ips: [],
  state: "gone",
  first_seen: null,
  private_address: true,
  person: "Bob",
};
const UNSEEN = {
  ...GONE,
  mac: "02:00:00:00:00:03",
  state: "unknown",
  reason: "no-pi",
  person: "Ana",
};
const SUBNET = { partly: false, nodes: ["did:key:lab-pi"], node_names: ["lab-pi"] };

const ANSWERS: Answers = {
  "/v1/nodes/self/status": {
    ...SELF,
    id: ME,
    name: "lab-pi",
    version: "0.1.0",
  },
  "/v1/nodes": [node(ME, "lab-pi", "online"), node(OTHER, "kitchen-pi", "offline")],
  "/v1/mesh": {
    mesh: ME,
    self: ME,
    active: [OTHER],
    passive: [],
    nodes: 2,
    digest: "0123456789abcdef",
    agreement: { state: "alone", agreeing: 1 },
    entries: 9,
    broadcast: { eager: [OTHER], lazy: [] },
    connections: [
      {
        id: OTHER,
        name: "kitchen-pi",
        wire: 2,
        address: "192.0.2.8:7946",
        rtt_ms: 1.25,
        bytes_in: 900,
        bytes_out: 12_000_000,
      },
    ],
  },
  "/v1/nodes?all=yes": [],
  "/v1/access": ACCESS,
  "/v1/health": { status: "ok", problems: [] },
  "/v1/alerts": [
    problemOf(fault("device-failing", { detail: "gone" }), {
      subject: { kind: "device", id: "box", name: "Box" },
      room: "lab",
    }),
    ruleAlert("You might want to turn the AC on."),
  ].map(asAlert),
  "/v1/integrations": [{ system: "chat", name: "slack", detail: "connected as cooler" }],
  "/v1/rooms": [LAB],
  "/v1/rooms/lab": LAB,
  "/v1/network": [PRINTER, GONE, UNSEEN],
  "/v1/subnets": [
    {
      ...SUBNET,
      subnet: "192.0.2.0/24",
      state: "scanned",
      scanned_by: "did:key:lab-pi",
      scanned_by_name: "lab-pi",
    },
    { ...SUBNET, subnet: "10.0.0.0/24", state: "off", scanned_by: null, scanned_by_name: null },
  ],
  "/v1/people": [
    { person: "Ana", in: null, reason: "no-pi", since: null, hosts: [] },
    { person: "Bob", in: false, since: null, hosts: [] },
    { person: "Eve", in: true, since: null, hosts: [] },
  ],
};

const expectedOutputs: Readonly<Record<string, readonly RegExp[]>> = {
  status: [
    /^lab-pi in Lab\n1 of 2 Pis online\n/,
    /Chat \(slack\): connected as cooler/,
    /kitchen-pi +Lab +offline +4 seconds ago/,
    /Needs attention:\n {2}Box in Lab: gone\n/,
    // The sync check and the connections are only shown with --verbose.
    /^(?!.*(?:Sync check|direct))/s,
  ],
  "status --verbose": [
    /Watercooler 0\.1\.0\nSync check: 01234567 /,
    /kitchen-pi +direct +1\.3 ms +900 B +12 MB/,
  ],
  rooms: [/^ROOM +TEMP/, /Lab +21\.5 °C +in use +3 seconds ago/],
  "rooms show lab": [
    /temperature +21\.5 °C +21 °C +3 seconds ago +box \(lab-pi\)/,
    /turn the AC on/,
  ],
  network: [
    /53:01 +192\.0\.2\.1 \+1 +Printer +Brother +now +watched/,
    /00:02 +- +Bob +private address +2026-11-2\d \d\d:\d\d\n/,
    /00:03 +- +Ana +private address +unknown, last seen 2026.* no Pi is online in/,
    /192\.0\.2\.0\/24: Scanned by lab-pi\.\n10\.0\.0\.0\/24: Not scanned\..*scan: yes.*lab-pi/,
  ],
  people: [/Eve +in .*\nAna +unknown .*no Pi is online in this host's subnet\nBob +away/],
};
for (const [words, patterns] of Object.entries(expectedOutputs)) {
  test(`"${words}" prints the node's data as text and as JSON`, async (context) => {
    const { url } = await fakeNode(context, ANSWERS);
    const args = words.split(" ");

    const text = await run([...args, "--node", url]);
    assert.equal(text.code, 0, text.stderr);
    for (const pattern of patterns) assert.match(text.stdout, pattern);
    // Piped output has no colour codes.
    assert.ok(!text.stdout.includes("\x1b"));

    const json = await run([...args, "--json"], { WATERCOOLER_NODE: url.replace("http://", "") });
    assert.equal(json.code, 0, json.stderr);
    const document = JSON.parse(json.stdout);
    const path = words === "rooms show lab" ? "/v1/rooms/lab" : `/v1/${words}`;
    if (args[0] === "status") {
      assert.deepEqual(Object.keys(document), ["node", "mesh", "nodes", "health", "alerts"]);
      assert.deepEqual(document.node, ANSWERS["/v1/nodes/self/status"]);
    } else assert.deepEqual(document, ANSWERS[path]);
    assert.equal(text.stderr + json.stderr, "");
  });
}

const COMMANDS = [
  "status",
  "rooms",
  "rooms show lab",
  "network",
  "ask help",
  "actuators show lab",
  "targets set lab co2 900",
  "watch",
];
/**
 * Pairs of an HTTP status and the exit code that it causes. All commands share this mapping, so
 * only one command is tested with every pair.
 */
const REFUSALS = [
  [401, 77],
  [404, 1],
  [403, 77],
  [421, 1],
  [500, 1],
] as const;
for (const words of COMMANDS) {
  test(`"${words}" reports each kind of failure in one line, with the right exit code`, async (context) => {
    const ask = async (url: string, ...more: string[]) =>
      run([...words.split(" "), "--node", url, ...more]);

    const closed = createServer();
    await new Promise<void>((resolve) => closed.listen(0, "127.0.0.1", resolve));
    const { port } = closed.address() as { port: number };
    await new Promise((resolve) => closed.close(resolve));
    assertFailed(await ask(`127.0.0.1:${port}`), 69, /watercooler up.*--node/);

    for (const format of [[], ["--json"]]) {
      for (const [status, code] of words === "rooms show lab" ? REFUSALS : REFUSALS.slice(0, 2)) {
        const { url } = await fakeNode(context, { "*": refusing(status, "Do this instead.") });
        assertFailed(await ask(url, ...format), code, /Do this instead\./);
      }
      const html = await fakeNode(context, {
        "*": (_: unknown, response: { end(text: string): void }) => response.end("<html>"),
      });
      assertFailed(await ask(html.url, ...format), 1, /a Pi with the same version of Watercooler/);
    }

    const hangUp = createServer((socket) => socket.on("error", () => {}).destroy());
    const otherProtocol = createServer((socket) => {
      socket.on("error", () => {}).end("SSH-2.0-OpenSSH_9.2\r\n");
    });
    for (const server of [hangUp, otherProtocol]) {
      await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
      context.after(() => server.close());
      const address = server.address() as { port: number };
      assertFailed(await ask(`http://127.0.0.1:${address.port}`), 69, /--node/);
    }
  });
}

test("network looks up a host by its MAC address, IP address or name", async (context) => {
  const { url } = await fakeNode(context, {
    "/v1/network?mac=00%3A00%3A5e%3A00%3A53%3A01": [PRINTER],
    "/v1/network?ip=192.0.2.9": [PRINTER],
    "/v1/network?name=Printer": [PRINTER],
    "*": [],
  });
  const network = (...words: string[]) => run(["network", ...words, "--node", url]);

  for (const host of ["00-00-5E-00-53-01", "192.0.2.9"]) {
    assert.match((await network("show", host)).stdout, /192\.0\.2\.1 192\.0\.2\.9 +Printer/);
  }
  assert.deepEqual(JSON.parse((await network("show", "Printer", "--json")).stdout), [PRINTER]);
  assertFailed(
    await network("show", "192.0.2.77"),
    1,
    /No known host has the address 192\.0\.2\.77/,
  );
});

test("a command fails if the node's response has an unexpected shape", async (context) => {
  const { url } = await fakeNode(context, { "*": { hello: "world" } });
  for (const words of ["status", "rooms", "rooms show lab", "network", "history lab co2"]) {
    assertFailed(await run([...words.split(" "), "--node", url]), 1, /unexpected response/);
  }
});

test("a command that lists problems says so if one of its requests gets no answer", async (context) => {
  const answers = { ...ANSWERS, "*": [] };
  const hangUp = (request: IncomingMessage) => request.socket.destroy();
  // These requests only supply the names of rooms, the unit and the time zone, or refine advice.
  const optionalPaths = {
    status: ["/v1/rooms"],
    alerts: ["/v1/rooms", "/v1/nodes/self/status"],
    doctor: ["/v1/devices"],
  };

  for (const [command, optional] of Object.entries(optionalPaths)) {
    const working = await fakeNode(context, answers);
    const { stdout, stderr } = await run([command, "--node", working.url]);
    assert.doesNotMatch(stdout + stderr, /Can't reach a Pi/);
    assert.ok(working.asked.includes("/v1/access"), stdout + stderr);

    for (const path of new Set(working.asked.filter((asked) => !optional.includes(asked)))) {
      const { url } = await fakeNode(context, { ...answers, [path]: hangUp });
      const ended = await run([command, "--node", url]);
      assert.match(ended.stdout + ended.stderr, /Can't reach a Pi/, `${command} without ${path}`);
    }
  }
});

test("control characters from a node are not printed", async (context) => {
  const evil = { ...LAB, room: "l\x1b[2Jab" };
  const alerts = [ruleAlert("\x07\x1b]0;x\x07", evil.room)];
  const { url } = await fakeNode(context, {
    ...ANSWERS,
    "/v1/rooms/lab": evil,
    "/v1/alerts": alerts,
  });

  const { stdout, code } = await run(["rooms", "show", "lab", "--node", url]);
  assert.equal(code, 0);
  assert.doesNotMatch(stdout.replace(/\n/g, ""), /\p{Cc}/u);
});

test("rooms lists two rooms with the same name by their labels", async (context) => {
  const rooms = [
    { ...LAB, name: "Canteen", label: "Canteen (Annex)" },
    { ...LAB, room: "kitchen", name: "Canteen", label: "Canteen (Tower)" },
    { ...LAB, room: "r-d", name: "R&D" },
  ];
  const { url } = await fakeNode(context, { ...ANSWERS, "/v1/rooms": rooms });
  const { stdout } = await run(["rooms", "--node", url]);
  assert.deepEqual(stdout.match(/^\S+( \S+)?/gm), [
    "ROOM",
    "Canteen (Annex)",
    "Canteen (Tower)",
    "R&D",
  ]);
});

const usageErrors: readonly (readonly [args: string, expected: RegExp])[] = [
  [
    "devices shwo x",
    /Did you mean "watercooler devices show"\?.* run "watercooler devices --help"/,
  ],
  ["actuators show", /<room> is missing.* run "watercooler actuators show --help"/],
  ["thermostats set lab mode", /The argument <value> is missing/],
  ["targets set lab", /Specify a value for the target/],
  [
    "stauts",
    /no command called "stauts"\. Did you mean "watercooler status"\? For help, run "watercooler --help"/,
  ],
  ["xyzzyq", /no command called "xyzzyq"/],
  ["help xyzzyq", /no command called "xyzzyq"\. For help, run "watercooler --help"/],
  ["help stauts", /Did you mean "watercooler status"\?/],
  [
    "settings edit presence",
    /expect the argument "presence".* run "watercooler settings edit --help"/,
  ],
  ["rooms --jsn", /no option --jsn\. Did you mean --json\?/],
  ["ask", /The argument <question> is missing/],
  ["rooms set lab", /Specify what you want to change/],
  ["rooms show lab hall", /expect the argument "hall"/],
  ["rooms --node", /The option --node needs a value/],
  ["rooms --node ftp://x", /not a valid address for a Pi/],
  ["rooms --node 127.0.0.1:99999", /not a valid address for a Pi/],
  ["history lab", /Specify a kind of reading, as in "watercooler history lab temperature"/],
  ["history lab co2 --step ever", /You can't use "ever" for --step\. It must be a duration/],
  ["history lab co2 --step 0s", /--step must be at least 1s/],
  ["history lab co2 --csv --json", /not both/],
  ["demo --nodes 0", /whole number from 1 to 32/],
  ["demo --nodes many", /whole number from 1 to 32/],
  ["demo --port 0", /whole number from 1 to 65535/],
  ["completion tcsh", /bash, zsh/],
  ["devices list", /To see the list, run "watercooler devices"/],
  ["rooms lab", /Did you mean "watercooler rooms show lab"\?/],
  ["tokens create TV --role view", /no command called "create"\. Use one of these: add, remove/],
];
test("wrong usage prints a one-line error with a suggestion, and exits with 2", async () => {
  for (const [args, expected] of usageErrors) assertFailed(await run(args.split(" ")), 2, expected);
});

test("--version prints the version", async () => {
  assert.match((await run(["--version"])).stdout, /^\d+\.\d+\.\d+\n$/);
});

test("without a command, the program prints its help and exits with 2", async () => {
  const { code, stdout, stderr } = await run([]);
  assert.equal(code, 2);
  assert.match(stdout, /Usage: watercooler/);
  assert.equal(stderr, 'watercooler: Specify a command. For help, run "watercooler --help".\n');
});

/** Starts a fake node with a live socket. `send` writes a message to the newest connection. */
async function liveNode(context: TestContext) {
  const fake = await fakeNode(context, ANSWERS);
  const sockets = new WebSocketServer({ server: fake.server, path: "/v1/live" });
  const open: WebSocket[] = [];
  sockets.on("connection", (socket) => open.push(socket));
  context.after(() => {
    for (const socket of open) socket.terminate();
    sockets.close();
  });
  const send = (message: object) => open.at(-1)?.send(JSON.stringify(message));
  return { ...fake, open, send };
}

const NODES = ANSWERS["/v1/nodes"] as readonly { readonly state: string }[];
const BOB = { person: "Bob", in: true, since: null, hosts: [] };
const SNAPSHOT = {
  type: "snapshot",
  rooms: [LAB],
  nodes: NODES,
  network: [],
  people: [BOB],
  mesh: ANSWERS["/v1/mesh"],
  self: ANSWERS["/v1/nodes/self/status"],
};
const temperatureChange = (value: number, room = "lab") => ({
  type: "change",
  rooms: [{ ...LAB, room, readings: { temperature: reading(value, "degC") } }],
});

test("watch prints a line for each change, reconnects, and exits on Ctrl-C", async (context) => {
  const { url, open, send } = await liveNode(context);
  const cli = start(context, ["watch", "--node", url], { TZ: "UTC" });
  await until("the socket", () => open.length === 1);

  send(SNAPSHOT);
  send(temperatureChange(21.46));
  send({ type: "change" });
  send(temperatureChange(22));

  const ana = { person: "Ana", in: false, since: null, hosts: [] };
  const zoe = { ...ana, person: "Zoe" };
  // Nothing is printed for a new person who is away.
  send({ type: "change", people: [zoe] });
  send({ type: "change", people: [{ ...ana, in: true, room: "lab" }] });
  send({ type: "change", people: [{ ...ana, in: true }] });
  send({ type: "change", rooms: [{ ...LAB, room: "kitchen", name: "Canteen", readings: {} }] });
  send({ type: "change", people: [{ ...ana, in: true, room: "kitchen" }] });
  send({ type: "change", people: [ana] });
  send({ type: "change", people: [{ ...ana, in: true }], network: [PRINTER] });
  send({ type: "change", people: [{ ...ana, in: null, reason: "no-pi" }] });
  send({ type: "change", people: [ana], network: [{ ...PRINTER, state: "gone" }] });
  send({ type: "change", gone: { people: ["Ana"] } });
  send({ type: "change", nodes: [{ ...NODES[1], state: "online" }], network: [] });
  await until("the node's line", () => /kitchen-pi is online/.test(cli.stdout));

  const lines = [
    "08:00:00  Lab  temperature  21.5 °C  box (lab-pi)",
    "08:00:00  Lab  motion  yes  box (lab-pi)",
    "08:00:00  Lab  temperature  22 °C  box (lab-pi)",
    "          Ana arrived in Lab",
    "          Ana is now in Canteen",
    "          Ana left",
    "          host Printer has the address 192.0.2.1",
    "          Ana arrived",
    "          Ana has an unknown status: no Pi is online in this host's subnet",
    "          host Printer has left the network",
    "          Ana is away",
    "          kitchen-pi is online",
  ];
  assert.deepEqual(cli.stdout.trimEnd().split("\n"), lines);

  open[0]?.close();
  await until("the next try", () => open.length === 2);
  assert.equal(cli.stderr, "watercooler: Lost the connection to the Pi. Reconnecting ...\n");

  send({ ...SNAPSHOT, rooms: temperatureChange(22).rooms, nodes: [] });
  send(temperatureChange(23));
  await until("the line after", () => /23 °C/.test(cli.stdout));
  assert.equal(cli.stdout.trimEnd().split("\n").length, lines.length + 1);

  const { code, tookMs, stderr } = await cli.interrupt();
  assert.equal(code, 0);
  assertWithin(tookMs, 2_000);
  assertNoTrace({ stdout: cli.stdout, stderr });
});

test("watch --json prints each change as a line of JSON, and --room limits it to one room", async (context) => {
  const { url, open, send } = await liveNode(context);
  const officeWatch = start(context, ["watch", "--json", "--node", url]);
  await until("the socket", () => open.length === 1);

  send(SNAPSHOT);
  send({ type: "change" });
  send(temperatureChange(22, "kitchen"));
  open[0]?.send("this is not JSON");
  send(temperatureChange(22));
  await until("three lines", () => officeWatch.stdout.split("\n").length > 3);

  const documents = officeWatch.stdout
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));
  assert.deepEqual(documents, [SNAPSHOT, temperatureChange(22, "kitchen"), temperatureChange(22)]);
  assert.equal((await officeWatch.interrupt()).code, 0);

  const roomWatch = start(context, ["watch", "--json", "--room", "lab", "--node", url]);
  await until("the socket", () => open.length === 2);

  send(SNAPSHOT);
  send(temperatureChange(22, "kitchen"));
  send(temperatureChange(24));
  await until("two lines", () => roomWatch.stdout.split("\n").length > 2);

  const rooms = roomWatch.stdout
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line).rooms);
  assert.deepEqual(rooms, [[LAB], temperatureChange(24).rooms]);
});

test("watch fails if the node refuses live updates", async (context) => {
  const { url } = await fakeNode(context, ANSWERS);
  assertFailed(await run(["watch", "--node", url]), 1, /there is nothing here/);
});

test("watch keeps trying while its Pi restarts behind a proxy, but not after a lasting refusal", async (context) => {
  const { url, server, open, send } = await liveNode(context);
  const cli = start(context, ["watch", "--node", url]);
  await until("the socket", () => open.length === 1);
  send(SNAPSHOT);
  await until("the first reading", () => /21\.5 °C/.test(cli.stdout));

  const statuses = [502, 503, 403];
  server.removeAllListeners("upgrade");
  server.on("upgrade", (_, socket) => {
    socket.end(`HTTP/1.1 ${statuses.shift()} Refused\r\nContent-Length: 0\r\n\r\n`);
  });
  open[0]?.close();

  await until("the command gives up", () => /HTTP \d+/.test(cli.stderr));
  assert.match(cli.stderr, /Reconnecting \.\.\.\n.*HTTP 403/);
});
