// Runs in the attacker's network namespace, and tries everything that somebody on the LAN can try.
// Prints a line of JSON for each attempt: what it was, whether the node resisted, and the result.

import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import { connect } from "node:net";
import { networkInterfaces } from "node:os";
import { Agent, fetch } from "undici";
import WebSocket from "ws";
import { builtFile } from "#base/built-file";
import { addressOf } from "#base/id";
import { WIRE_VERSION } from "#mesh/protocol/overlay/codec";
import { generateKeyPem, identityFromPem } from "#trust/keys/identity";
import { makeCredentials, openAs } from "../mesh/connections/connection-certificates.ts";
import { MeshMember } from "../support/mesh-member.ts";
import { streamsTo } from "./capture.ts";

const [host = "", capturePath = "", secretName = "", mac = ""] = process.argv.slice(2);
const MESH_PORT = 7946;
const API_PORT = 8080;
/** The highest port to scan. A node uses none above it. */
const PORTS_MAX = 10_000;
const SCAN_AT_ONCE = 500;
const WAIT_MS_MAX = 15_000;
/**
 * Each such packet once blocked a node for over a second. Now all together may take BUSY_MS_MAX.
 */
const PACKETS = 100;
const BUSY_MS_MAX = 5_000;
const api = `http://${host}:${API_PORT}`;
const encryptedApi = `https://${host}:${API_PORT}`;
/** The attacker has no reason to check the office's certificate. */
const dispatcher = new Agent({ connect: { rejectUnauthorized: false } });

function report(what: string, holds: boolean, seen: unknown = ""): void {
  console.log(JSON.stringify({ what, holds, seen: String(seen).slice(0, 300) }));
}

function isOpen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const end = (open: boolean) => {
      socket.destroy();
      resolve(open);
    };
    socket.setTimeout(WAIT_MS_MAX, () => end(false));
    socket.on("connect", () => end(true));
    socket.on("error", () => end(false));
  });
}

async function scan(): Promise<void> {
  const open: number[] = [];
  for (let first = 1; first <= PORTS_MAX; first += SCAN_AT_ONCE) {
    const ports = Array.from({ length: SCAN_AT_ONCE }, (_, at) => first + at);
    const answers = await Promise.all(ports.map(isOpen));
    open.push(...ports.filter((_, at) => answers[at]));
  }
  report("a scan finds only the two ports", open.join() === `${MESH_PORT},${API_PORT}`, open);
}

/** Sends bytes, and waits until the node closes the connection. */
function sendRaw(bytes: Uint8Array): Promise<string> {
  return new Promise((resolve) => {
    let got = 0;
    const socket = connect({ host, port: MESH_PORT }, () => socket.write(bytes));
    const limit = setTimeout(() => {
      socket.destroy();
      resolve("still open");
    }, WAIT_MS_MAX);
    socket.on("data", (chunk) => {
      got += chunk.length;
    });
    socket.on("error", () => {});
    socket.on("close", () => {
      clearTimeout(limit);
      resolve(`closed after ${got} bytes`);
    });
  });
}

async function replay(): Promise<void> {
  const streams = streamsTo(readFileSync(capturePath), MESH_PORT);
  const long = streams.filter(({ length }) => length > 1_000);
  report(
    "the capture contains complete connections between nodes",
    long.length > 0,
    streams.map((s) => s.length),
  );
  const ends = await Promise.all(long.slice(0, 8).map(sendRaw));
  report("replaying the nodes' connections has no effect", !ends.includes("still open"), ends);
}

/** Connects over TLS with an own key, and answers the node's hello. Returns the close code. */
function greetWith(answer: (hello: Buffer) => Uint8Array): Promise<number> {
  return new Promise((resolve) => {
    const socket = openAs(makeCredentials(), addressOf(host, MESH_PORT));
    socket.once("close", (code) => resolve(code));
    socket.once("message", (hello: Buffer) => {
      socket.send(answer(hello));
      socket.once("message", () => resolve(0));
    });
  });
}

async function tryHellos(): Promise<void> {
  const echo = await greetWith((hello) => hello);
  report("the node's own hello is refused", echo === 4001, echo);
  const frame = Uint8Array.of(WIRE_VERSION, 1, 10, 3, 97, 58, 49);
  const early = await greetWith(() => frame);
  report("a frame instead of a hello is refused", early === 4002, early);
  const root = identityFromPem(generateKeyPem());
  if (!root.ok) throw new Error(root.error);
  const foreigner = new MeshMember(root.value);
  const answer = await foreigner.join(addressOf(host, MESH_PORT)).then(
    () => "accepted",
    (error: Error) => error.message,
  );
  await foreigner.leave();
  report("a member of another mesh is refused", /not-member/.test(answer), answer);
}

/** Multicasts packets that would each block the mDNS library for a second. */
async function floodMdns(): Promise<void> {
  const packet = readFileSync("test/system/fuzz/corpus/dns-sd/found-text-past-the-end");
  packet.writeUInt16BE(0xffff, 6);
  const socket = createSocket("udp4");
  await new Promise<void>((resolve) => socket.bind(0, resolve));
  // Without a default route, a multicast needs an interface.
  const own = networkInterfaces().eth0?.find(({ family }) => family === "IPv4")?.address ?? "";
  socket.setMulticastInterface(own);
  for (let count = 0; count < PACKETS; count++) {
    await new Promise<void>((resolve, reject) =>
      socket.send(packet, 5353, "224.0.0.251", (error) => (error ? reject(error) : resolve())),
    );
  }
  socket.close();
  const startMs = performance.now();
  const { status } = await fetch(`${api}/v1/health`, { signal: AbortSignal.timeout(WAIT_MS_MAX) });
  const tookMs = performance.now() - startMs;
  report(
    "packets that once blocked a node have no effect",
    status === 200 && tookMs < BUSY_MS_MAX,
    tookMs,
  );
}

interface Described {
  readonly paths: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

// The office is closed, but the attacker has our code.
const { paths } = JSON.parse(readFileSync(builtFile("openapi.json"), "utf8")) as Described;

function filled(path: string): string {
  const values: Readonly<Record<string, string>> = {
    room: "room-0",
    kind: "temperature",
    person: "Somebody",
    mac,
    sensor: "box",
    actuator: "heater",
  };
  return path.replace(/\{(\w+)\}/g, (_, name: string) => values[name] ?? "x");
}

async function readAll(): Promise<void> {
  const reads = Object.entries(paths).filter(([, methods]) => "get" in methods);
  const questions = [
    "who is at the office",
    `whose is ${mac}`,
    "why is the heater on",
    "who set the target in room-0",
  ];
  const more = ["/", "/wall", ...questions.map((q) => `/v1/ask?${new URLSearchParams({ q })}`)];
  const leaks: string[] = [];
  for (const path of [...reads.map(([path]) => filled(path)), ...more]) {
    const reply = await fetch(`${api}${path}`);
    const text = `${await reply.text()} ${JSON.stringify([...reply.headers])}`;
    const isOpen = ["/", "/wall", "/v1/access", "/v1/health"].includes(path);
    if (text.includes(secretName) || (reply.ok && !isOpen)) leaks.push(path);
    const isPersonal = /^\/v1\/(people|me)$/.test(path);
    if (isPersonal) report(`${path} is refused`, [401, 403].includes(reply.status), reply.status);
  }
  const live = await new Promise<string>((resolve) => {
    const socket = new WebSocket(`ws://${host}:${API_PORT}/v1/live`);
    socket.on("error", (error) => resolve(error.message));
    socket.once("message", (data) => {
      resolve(String(data));
      socket.terminate();
    });
  });
  if (!live.includes("401")) leaks.push("/v1/live");
  report(
    `none of ${reads.length} routes, nor the live socket, tells anything`,
    leaks.length === 0,
    leaks,
  );
}

const GUESS = { name: "Eve", password: "a guessed password" };
/** For the writes that read their body before they refuse. */
const BODIES: Readonly<Record<string, object>> = {
  "/v1/setup": { ...GUESS, code: "0".repeat(32) },
  "/v1/sessions": GUESS,
  "/mcp": {
    jsonrpc: "2.0",
    id: 1,
    method: "tools/call",
    params: { name: "set_target", arguments: { room: "room-0", kind: "temperature", value: 20 } },
  },
};

async function writeAll(origin: string): Promise<void> {
  const done: string[] = [];
  let tries = 0;
  for (const [path, methods] of Object.entries(paths)) {
    if (path.startsWith("/v1/demo")) continue;
    for (const method of Object.keys(methods).filter((one) =>
      /^(put|post|patch|delete)$/.test(one),
    )) {
      for (const authorization of ["", `Bearer wct_${"0".repeat(16)}_${"0".repeat(40)}`]) {
        tries += 1;
        const reply = await fetch(origin + (path === "/mcp" ? "/mcp?write=yes" : filled(path)), {
          dispatcher,
          method: method.toUpperCase(),
          headers: { "content-type": "application/json", ...(authorization && { authorization }) },
          body: JSON.stringify(BODIES[path] ?? { value: 30 }),
        });
        await reply.text();
        // Everybody may ask to remove their own phone, but this Pi knows no phone of the attacker.
        const refusals = path === "/v1/me" ? [401, 404] : [401, 403];
        if (!refusals.includes(reply.status)) done.push(`${method} ${path} ${reply.status}`);
      }
    }
  }
  report(`none of ${tries} writes to ${origin} is accepted`, done.length === 0 && tries > 6, done);
}

/** Sends a request with exactly these headers, like a browser. Returns the status line. */
function asBrowser(head: string, path = "/v1/rooms"): Promise<string> {
  return new Promise((resolve) => {
    let got = "";
    const socket = connect({ host, port: API_PORT }, () => {
      socket.write(`${path.startsWith("PUT") ? path : `GET ${path}`} HTTP/1.1\r\n${head}\r\n\r\n`);
    });
    socket.on("data", (chunk) => {
      got += chunk.toString("latin1");
      socket.destroy();
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve(got.split("\r\n")[0] ?? ""));
  });
}

async function tryWebsites(): Promise<void> {
  const rebound = await asBrowser("Host: evil.example:8080");
  report(
    "another host name that resolves to the Pi is refused",
    rebound.includes(" 421 "),
    rebound,
  );
  const own = `Host: ${host}:${API_PORT}`;
  const foreign = `${own}\r\nOrigin: http://evil.example\r\nContent-Type: application/json`;
  const put = await asBrowser(`${foreign}\r\nContent-Length: 0`, "PUT /v1/targets/a/temperature");
  report("another website can't write", put.includes(" 403 "), put);
  const upgrade = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13";
  const key = "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==";
  const live = await asBrowser(`${foreign}\r\n${upgrade}\r\n${key}`, "/v1/live");
  report("another website can't open the live socket", live.includes(" 403 "), live);
}

await scan();
await Promise.all([replay(), tryHellos()]);
await floodMdns();
await readAll();
await writeAll(api);
// Only over HTTPS does the Pi check the guessed password and setup code.
await writeAll(encryptedApi);
await tryWebsites();
process.exit(0);
