// One address floods each reading operation in turn, while a colleague reads a room and a lamp
// follows its motion sensor. Then 250 dashboards wait for a change.
//
// The flood comes over loopback with an administrator's session. It is therefore worse than any
// flood from a guest, because no rate limit and no permission check holds it back.
import { once } from "node:events";
import { Agent, request } from "node:http";
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import WebSocket from "ws";
import { LIVE_SOCKETS_MAX } from "#api/live/live";
import { type OpenApi, operationsOf } from "#test/api/documented-node";
import { memoryMiB, nowMs, until } from "../measuring.ts";
import { progress, reportColumn, reportGoal } from "../report.ts";
import { type DemoPi, startDemoPi } from "./demo-pi.ts";

const FLOODER = "127.0.0.2";
const COLLEAGUE = "127.0.0.3";
const CONNECTIONS = 60;
const CHANGES = 10;
/** The flood lasts for this many tries of the lamp if its request is in `costliestTargets`. */
const COSTLY_TRIES = 5;

interface Flood {
  readonly name: string;
  readonly tries: number;
  /** Sends one request, and resolves to its status. */
  send(agent: Agent): Promise<number>;
}

/** Requests that cost much more than the examples in `/openapi.json`. */
const costliestTargets = (room: string): Readonly<Record<string, string>> => ({
  "/metrics": "",
  "/v1/rooms": "",
  "/v1/ask": "?q=which+room+was+warmest+last+week",
  "/v1/history": `?room=${room}&kind=temperature&from=-7d&step=11min`,
  "/v1/history/rooms": "?kind=temperature&from=-7d&step=11min",
  "/v1/history/activity": `?room=${room}&from=-7d`,
  "/v1/history/out-of-range": "?from=-7d",
  "/v1/report": "?period=this-month",
});

export async function measure(): Promise<void> {
  const pi = await startDemoPi();
  const rooms = await pi.session.send<{ room: string }[]>(pi.api, "GET", "/v1/rooms");
  const keys = rooms.map(({ room }) => room);
  const [room = ""] = keys;

  const results = [];
  for (const flood of await listFloods(pi, room)) {
    const result = await measureFlood(pi, flood, room);
    results.push({ name: flood.name, ...result });
    progress(`${flood.name}: ${JSON.stringify(result)}`);
    for (const [column, value] of Object.entries(result)) {
      reportColumn("Floods", column, { [flood.name]: value });
    }
  }

  // The lamp only works while the Pi keeps running, so this goal covers both.
  const worst = results.reduce((left, right) =>
    right["lamp, ms"] > left["lamp, ms"] ? right : left,
  );
  reportGoal("floodLamp", worst["lamp, ms"], worst.name);

  await measureDashboards(pi, keys);
}

async function listFloods(pi: DemoPi, room: string): Promise<Flood[]> {
  const description = await pi.session.send<OpenApi>(pi.api, "GET", "/openapi.json");
  const floods: Flood[] = [];
  for (const { name, method, path, target, body } of operationsOf(description, pi.api)) {
    if (method !== "GET" && path !== "/mcp") continue;
    if (path === "/v1/live") {
      floods.push({ name, tries: COSTLY_TRIES, send: () => fetchSnapshot(pi) });
      continue;
    }

    const query = costliestTargets(room)[path];
    const example = (await findExistingItem(pi, path)) ?? target.replace("meeting-room", room);
    const chosen = query === undefined ? example : path + query;
    const tries = query === undefined ? 1 : COSTLY_TRIES;
    floods.push({ name, tries, send: (agent) => send(pi, agent, chosen, body) });
  }
  return floods;
}

/** Fills in the parameters of a path from the first item of its list, if there is such a list. */
async function findExistingItem(
  { api, session }: DemoPi,
  path: string,
): Promise<string | undefined> {
  const [list = path] = path.split("/{");
  if (list === path) return undefined;

  const items = await session.send<Record<string, string>[]>(api, "GET", list).catch(() => []);
  const item = items[0];
  if (item === undefined) return undefined;
  return path.replace(/\{(\w+)\}/g, (_, field) =>
    encodeURIComponent(item[field] ?? item.id ?? item.name ?? "x"),
  );
}

async function send(pi: DemoPi, agent: Agent, target: string, body?: string): Promise<number> {
  const headers = {
    ...pi.session.headers,
    accept: "application/json, text/event-stream",
    "content-type": "application/json",
  };
  const sent = request(pi.api + target, { agent, headers, method: body ? "POST" : "GET" });
  sent.on("error", () => {});
  const [response] = await once(sent.end(body), "response");

  await finished(response.resume());
  return response.statusCode;
}

function openLiveSocket({ api }: DemoPi, localAddress: string): WebSocket {
  return new WebSocket(`${api.replace("http", "ws")}/v1/live`, { localAddress });
}

async function fetchSnapshot(pi: DemoPi): Promise<number> {
  const socket = openLiveSocket(pi, FLOODER);
  await once(socket, "message");
  socket.terminate();
  return 101;
}

async function measureFlood(pi: DemoPi, flood: Flood, room: string) {
  const flooder = new Agent({ keepAlive: true, localAddress: FLOODER });
  const colleague = new Agent({ localAddress: COLLEAGUE });
  const result = { status: 0, answers: 0, "room, ms": 0, refusals: 0, "lamp, ms": 0, MiB: 0 };
  const noteWorst = (column: keyof typeof result, value: number) => {
    result[column] = Math.max(result[column], Math.round(value));
  };

  let isFlooding = true;
  const connections = Array.from({ length: CONNECTIONS }, async () => {
    while (isFlooding) {
      const status = await flood.send(flooder).catch(() => 0);
      noteWorst("status", status);
      if (status !== 0) result.answers += 1;
    }
  });
  const readRoom = async () => {
    while (isFlooding) {
      const startMs = nowMs();
      const status = await send(pi, colleague, `/v1/rooms/${room}`).catch(() => 0);
      if (status !== 200) result.refusals += 1;
      noteWorst("room, ms", nowMs() - startMs);
      noteWorst("MiB", memoryMiB(pi));
      await sleep(100);
    }
  };
  const reading = readRoom();

  for (let tried = 0; tried < flood.tries; tried++) noteWorst("lamp, ms", await pi.lamp.tryOnce());

  isFlooding = false;
  flooder.destroy();
  await Promise.all([reading, ...connections]);
  return result;
}

/** Half of the dashboards show all rooms, and each of the others shows a few, as a phone does. */
async function measureDashboards(pi: DemoPi, rooms: readonly string[]): Promise<void> {
  progress(`opening ${LIVE_SOCKETS_MAX} dashboards`);
  let awaited = '"snapshot"';
  const reached = new Set<number>();
  const timeUntilAllHaveIt = async (startMs: number) => {
    await until("every dashboard has the message", () => reached.size === LIVE_SOCKETS_MAX, 5);
    return nowMs() - startMs;
  };

  for (let at = 0; at < LIVE_SOCKETS_MAX; at++) {
    const socket = openLiveSocket(pi, `127.0.1.${at + 1}`);
    const shown = rooms.slice(at % rooms.length).slice(0, 6);
    if (at % 2 === 1)
      socket.on("open", () => socket.send(JSON.stringify({ type: "show", rooms: shown })));
    socket.on("message", (message: Buffer) => {
      if (message.includes(awaited)) reached.add(at);
    });
  }
  const openingMs = await timeUntilAllHaveIt(nowMs());

  const times: number[] = [];
  while (times.length < CHANGES) {
    await sleep(1_000);
    awaited = `Renamed ${times.length}`;
    reached.clear();
    const startMs = nowMs();
    await pi.session.send(pi.api, "PATCH", `/v1/rooms/${rooms[0]}`, { name: awaited });
    times.push(await timeUntilAllHaveIt(startMs));
  }

  const detail = `all opened in ${Math.round(openingMs)} ms; ${Math.round(memoryMiB(pi))} MiB`;
  reportGoal("dashboards", Math.max(...times), detail);
}
