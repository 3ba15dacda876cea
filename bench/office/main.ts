import { fork, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { get, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { WebSocket } from "ws";
import { loadOrMintCertificate } from "../../src/trust/keys/certificate.ts";
import { makeRootKey } from "../../src/trust/keys/root-key.ts";
import { enrol } from "../../src/trust/members/enrol.ts";
import { footprint } from "../fleet.ts";
import { ROOT, SERVICE_ENV } from "../systems.ts";
import { until } from "../waiting.ts";
import type { OriginsOrder, OriginsPlan } from "./origins.ts";
import {
  ADDRESS,
  bareLoad,
  children,
  folder,
  freePort,
  load,
  log,
  mebibytes,
  SEND_STEP_MS,
  startBareServer,
} from "./processes.ts";

const USAGE = `npm run bench -- office: what one node costs in a large office.

A real node hears the readings of many Pis (five kinds each). Beside it, a bare WebSocket server
receives as many messages.

  --origins 200       number of Pis
  --rates 10,100,200  readings a second
  --seconds 60        length of each measurement; a node saves to its disk once a minute
  --json              prints the results as JSON
`;
const MINT = join(ROOT, "dist/app/mint-certificate.js");
const START_MS_MAX = 60_000;
/** A node has checked its history this long after a start. */
const AFTER_START_MS = 15_000;
/** How long to write readings before measuring, so that Node.js has compiled the busy code. */
const WARM_UP_MS = 240_000;
/** Five readings every ten seconds. */
const RATE_PER_PI = 0.5;
const SMALL_OFFICE = 5;
/** As on a wall screen of 1920 by 1080. */
const SHOWN_ROOMS = 24;
const REQUESTS = 101;
const PATHS = ["/v1/rooms", "/v1/readings", "/v1/nodes", "/metrics"];

const { values } = parseArgs({
  args: process.argv.slice(2).filter((word) => word !== "office"),
  options: {
    origins: { type: "string", default: "200" },
    rates: { type: "string", default: "10,100,200" },
    seconds: { type: "string", default: "60" },
    json: { type: "boolean", default: false },
    help: { type: "boolean", default: false },
  },
});
if (values.help) {
  console.log(USAGE);
  process.exit(0);
}
const rates = values.rates.split(",").map(Number);
const [origins, seconds] = [Number(values.origins), Number(values.seconds)];
if (![...rates, origins, seconds].every((value) => value > 0)) {
  console.error(USAGE);
  process.exit(2);
}

const { root } = makeRootKey();

interface Office {
  readonly pid: number;
  readonly url: string;
  readonly data: string;
  write(order: OriginsOrder): void;
  /** The time until it knows all rooms from its files, and its processor time a little later. */
  restartAndStop(): Promise<{ readonly ms: number; readonly cpuS: number }>;
}

/** Starts the complete program, and a neighbour through which the other Pis' readings arrive. */
async function startOffice(count: number): Promise<Office> {
  const own = mkdtempSync(join(folder, "office-"));
  const [mesh, api, port] = [await freePort(), await freePort(), await freePort()];
  const data = join(own, "data");
  const config = {
    node: { name: "measured", room: "lab" },
    data,
    mesh: { listen: `${ADDRESS}:${mesh}`, peers: [`${ADDRESS}:${port}`], discovery: "off" },
    api: { listen: `${ADDRESS}:${api}` },
    neighbours: { read: false },
  };
  const file = join(own, "watercooler.yaml");
  writeFileSync(file, JSON.stringify(config));
  enrol(data, root);
  const others = join(own, "origins");
  const minted = await loadOrMintCertificate(others, enrol(others, root), MINT);
  if (!minted.ok) throw new Error(minted.error);
  const args = [join(ROOT, "bin/watercooler.js"), "up", "--config", file];
  const start = () => spawn(process.execPath, args, { stdio: "ignore", env: SERVICE_ENV });
  const node = start();
  const plan: OriginsPlan = {
    folder: others,
    address: ADDRESS,
    port,
    origins: count,
    rootPem: root.privateKeyPem,
  };
  const feeder = fork(join(ROOT, "dist/bench/app/origins.js"), [JSON.stringify(plan)]);
  children.push(node, feeder);
  const [ready] = await Promise.race([once(feeder, "message"), once(feeder, "exit")]);
  if (ready !== "ready") throw new Error("The program with the other Pis' readings did not start.");
  const url = `http://${ADDRESS}:${api}`;
  const filled = () =>
    until("the node knows all rooms", START_MS_MAX, async () => {
      const rooms = await fetch(`${url}/v1/rooms`).then(
        (response) => response.json() as Promise<unknown>,
        () => [],
      );
      return Array.isArray(rooms) && rooms.length >= count;
    });
  await filled();
  return {
    pid: node.pid ?? 0,
    url,
    data,
    write: (order) => void feeder.send(order),
    restartAndStop: async () => {
      feeder.kill("SIGKILL");
      node.kill("SIGTERM");
      await once(node, "exit");
      const [startMs, again] = [performance.now(), start()];
      children.push(again);
      await filled();
      const ms = performance.now() - startMs;
      await sleep(AFTER_START_MS);
      const { cpuS } = footprint(again.pid ?? 0);
      again.kill("SIGKILL");
      return { ms, cpuS };
    },
  };
}

/** A page that follows the office, as the dashboard does. */
async function openPage(url: string): Promise<{ bytes(): number; close(): void }> {
  const socket = new WebSocket(`${url.replace("http", "ws")}/v1/live`);
  let bytes = 0;
  socket.on("message", (data: Buffer) => {
    bytes += data.length;
  });
  await once(socket, "message");
  const rooms = Array.from({ length: SHOWN_ROOMS }, (_, at) => `room-${at + 1}`);
  socket.send(JSON.stringify({ type: "show", rooms }));
  return { bytes: () => bytes, close: () => socket.terminate() };
}

interface RequestTime {
  readonly ms: number;
  readonly bytes: number;
}

/** The median time until a client has the whole answer. */
async function latencyOf(url: string): Promise<RequestTime> {
  const times: number[] = [];
  let bytes = 0;
  for (let at = 0; at < REQUESTS; at++) {
    const startMs = performance.now();
    // Not fetch(), which takes longer than the server for such an answer.
    const [response] = (await once(get(url), "response")) as [IncomingMessage];
    await once(response.resume(), "end");
    bytes = Number(response.headers["content-length"]);
    times.push(performance.now() - startMs);
    await sleep(SEND_STEP_MS);
  }
  times.sort((left, right) => left - right);
  return { ms: times[REQUESTS >> 1] ?? Number.NaN, bytes };
}

interface RateRow {
  readonly perSecond: number;
  readonly bare: number;
  readonly oneByOne: number;
  readonly withoutNtp: number;
  readonly together: number;
  readonly withPage: number;
  readonly pageBytesPerSecond: number;
}

/** Writes readings while a page is open. Returns the node's memory afterwards, in bytes. */
async function warmUp(office: Office, count: number): Promise<number> {
  office.write({ perSecond: count * RATE_PER_PI, together: true });
  const page = await openPage(office.url);
  await sleep(WARM_UP_MS);
  page.close();
  return footprint(office.pid).rssBytes;
}

const small = await startOffice(SMALL_OFFICE);
const office = await startOffice(origins);
log(`Warming up for ${WARM_UP_MS / 1_000} s ...`);
const [smallWarmBytes, largeWarmBytes] = await Promise.all([
  warmUp(small, SMALL_OFFICE),
  warmUp(office, origins),
]);
for (const path of PATHS) await latencyOf(small.url + path);
const smallBytes = footprint(small.pid).rssBytes;
const smallStart = await small.restartAndStop();
log(`${SMALL_OFFICE} Pis: ${mebibytes(smallBytes)} MiB`);

office.write({ perSecond: 0, together: true });
const rest = await load(office.pid, seconds);
log(`${origins} Pis, nothing written: ${rest.toFixed(1)} ms a second`);
const rows: RateRow[] = [];
for (const perSecond of rates) {
  office.write({ perSecond, together: false });
  const oneByOne = await load(office.pid, seconds);
  office.write({ perSecond, together: true, clocks: "differ" });
  const withoutNtp = await load(office.pid, seconds);
  office.write({ perSecond, together: true });
  const [together, bare] = await Promise.all([
    load(office.pid, seconds),
    bareLoad(perSecond, seconds),
  ]);
  const page = await openPage(office.url);
  const [first, startMs] = [page.bytes(), performance.now()];
  const withPage = await load(office.pid, seconds);
  const pageBytesPerSecond = ((page.bytes() - first) * 1_000) / (performance.now() - startMs);
  page.close();
  rows.push({ perSecond, bare, oneByOne, withoutNtp, together, withPage, pageBytesPerSecond });
  log(`${perSecond} readings a second: ${together.toFixed(1)} ms a second`);
}
const latencies: Record<string, RequestTime & { readonly bareMs: number }> = {};
const bare = await startBareServer();
for (const path of PATHS) {
  const own = await latencyOf(office.url + path);
  const { ms: bareMs } = await latencyOf(`http://${ADDRESS}:${bare.port}/${own.bytes}`);
  latencies[path] = { ...own, bareMs };
}
bare.server.kill("SIGKILL");
const largeBytes = footprint(office.pid).rssBytes;
const stored = readdirSync(office.data).map((name) => statSync(join(office.data, name)).size);
const storedBytes = stored.reduce((sum, one) => sum + one, 0);
const largeStart = await office.restartAndStop();

const result = {
  origins,
  restMsPerSecond: rest,
  rows,
  latencies,
  storedBytes,
  memory: { smallWarmBytes, largeWarmBytes, smallBytes, largeBytes },
  start: { small: smallStart, large: largeStart },
};
if (values.json) {
  console.log(JSON.stringify(result, undefined, 2));
} else {
  console.log(`\nProcessor time in ms a second, ${origins} Pis. At rest ${rest.toFixed(1)}.\n`);
  console.log(
    "| readings/s | bare ws | one by one | five together | without NTP | with a page | page, kB/s |",
  );
  console.log("| ---: | ---: | ---: | ---: | ---: | ---: | ---: |");
  for (const row of rows) {
    const times = [
      row.bare,
      row.oneByOne,
      row.together,
      row.withoutNtp,
      row.withPage,
      row.pageBytesPerSecond / 1e3,
    ];
    console.log(`| ${row.perSecond} | ${times.map((time) => time.toFixed(1)).join(" | ")} |`);
  }
  const ratios = rows.map(({ together, bare }) => (together / bare).toFixed(1));
  const pages = rows.map(({ withPage, together }) => (withPage / together).toFixed(2));
  console.log(
    `\nAgainst bare ws: ${ratios.join(", ")}. With a page against none: ${pages.join(", ")}.`,
  );
  for (const [count, warm, end, { ms, cpuS }] of [
    [SMALL_OFFICE, smallWarmBytes, smallBytes, smallStart],
    [origins, largeWarmBytes, largeBytes, largeStart],
  ] as const) {
    console.log(
      `${count} Pis: ${mebibytes(warm)} MiB with a page open, ${mebibytes(end)} after the requests. ` +
        `A restart takes ${ms.toFixed(0)} ms, and ${cpuS.toFixed(1)} s of processor time.`,
    );
  }
  console.log(`Files: ${(storedBytes / 1e6).toFixed(1)} MB.`);
  for (const [path, { ms, bareMs }] of Object.entries(latencies)) {
    const than = `a bare server with as many bytes ${bareMs.toFixed(1)}`;
    console.log(`GET ${path}: ${ms.toFixed(1)} ms, ${than}`);
  }
}
process.exit(0);
