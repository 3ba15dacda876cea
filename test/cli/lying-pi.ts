// A proxy before a real Pi that changes one field of one answer at a time. It keeps all signed
// changes for itself, so the office stays the same and each answer has to be fetched only once.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import type { IncomingMessage, ServerResponse } from "node:http";
import { join } from "node:path";
import { text as bodyOf } from "node:stream/consumers";
import type { TestContext } from "node:test";
import { newKey } from "#api/client/keys";
import { isMapping, mappingOf } from "#base/settings/values";
import { parseJson } from "#base/text/json";
import { DAY_MS } from "#base/time/time";
import type { CliDeps } from "#cli/deps";
import { AS_WRITTEN } from "#cli/hints";
import { runCli } from "#cli/program";
import type { SelfDocument } from "#office/status/schemas";
import { KeyHolder, OLIVIA } from "../support/administrator.ts";
import { fakeNode } from "../support/cli-harness.ts";
import { RealOffice } from "../support/real-office.ts";

const OTHER_KEY = newKey().id;
const DEAD_PI = newKey().id;

export interface Signed {
  readonly key: string;
  readonly json?: string;
  readonly version: number;
}

export interface Run {
  readonly code: number;
  readonly signed: Signed[];
  /** All that the command had printed when it last sent signed changes. */
  readonly shown: string;
  readonly stderr: string;
  /** The honest answers, by their requests. */
  readonly answers: Map<string, unknown>;
}

/** Gives the answer to a request, such as `GET /v1/rooms`, in place of the honest one. */
export type Lie = (request: string, answer: unknown) => unknown;

/** An office with a device, a room, a rule and a link of each kind that commands build on. */
export async function lyingPi(context: TestContext) {
  const office = await RealOffice.start(context, ["lab-pi"]);
  const [node = assert.fail()] = office.nodes;
  const api = node.api ?? "";
  const owner = new KeyHolder(OLIVIA.key);
  const pi = (await node.get<SelfDocument>("/v1/node"))?.id ?? "";
  await office.change([{ key: "owner", value: { name: OLIVIA.name, key: OLIVIA.key.id } }]);
  const heater = { platform: "simulated_switch", name: "Heater", pi, kind: "heating", room: "lab" };
  const rule = { kind: "co2", above: 900, say: "Air!", room: "attic" };
  await owner.change(api, [
    { key: "administrators", value: [{ name: "Bea", key: newKey().id }] },
    { key: "room/attic", value: { name: "Loft", floor: "3" } },
    { key: "device/heater", value: { ...heater, longest_run: "1h" } },
    { key: "setting/advice.air", value: { value: rule } },
    {
      key: `link/${newKey().id}`,
      value: { name: "Rui", role: "use", endsMs: null, room: "attic" },
    },
  ]);
  await node.push("box", 21);
  await node.write("PUT", "/v1/targets/lab/temperature", { value: 21 });

  const cache = new Map<string, { status: number; document: unknown }>();
  const ask = async (method: string, path: string, body: string) => {
    if (path.startsWith(`/v1/members/${DEAD_PI}/`)) return { status: 200, document: [] };

    const reply = await owner.fetch(api + path, { method, ...(body !== "" && { body }) });
    const document = parseJson(await reply.text());
    return { status: reply.status, document: withHardware(path, document, pi) };
  };
  // The reading would be old before the last command runs.
  cache.set("GET /v1/readings", await ask("GET", "/v1/readings", ""));
  let answer: (request: string, body: string) => Promise<{ status: number; document?: unknown }>;
  const proxy = await fakeNode(context, {
    async "*"(request: IncomingMessage, response: ServerResponse) {
      const body = await bodyOf(request);
      const { status, document } = await answer(`${request.method} ${request.url}`, body);
      response.writeHead(status).end(JSON.stringify(document));
    },
  });

  async function run(line: string, lie: Lie = (_, honest) => honest): Promise<Run> {
    const seen = { signed: [] as Signed[], shown: "", stderr: "", answers: new Map() };
    let printed = "";
    answer = async (request, body) => {
      if (/^POST \/v1\/changes(?:\/again)?$/.test(request)) {
        seen.signed.push(...JSON.parse(body).changes);
        seen.shown = printed;
        return { status: 204 };
      }

      const [method = "", path = ""] = request.split(" ");
      const honest = cache.get(request + body) ?? (await ask(method, path, body));
      cache.set(request + body, honest);
      if (seen.signed.length === 0) seen.answers.set(request, honest.document);
      return { ...honest, document: lie(request, honest.document) };
    };
    const deps: Partial<CliDeps> = {
      version: "1.0.0",
      env: { WATERCOOLER_NODE: proxy.url, ...owner.env },
      homedir: office.folder,
      hints: AS_WRITTEN,
      signal: new AbortController().signal,
      stdout: (text) => {
        printed += text;
      },
      stderr: (text) => {
        printed += text;
        seen.stderr += text;
      },
    };
    // Nonsense may also end a command with an exception. Only what it signs counts here.
    const code = await runCli(line.split(" "), deps as CliDeps).catch(() => -1);
    return { ...seen, code };
  }

  const file = join(office.folder, "office.yaml");
  const rooms = { lab: { sensors: { temperature: "lab-pi-box" } } };
  writeFileSync(file, JSON.stringify({ advice: { air: { ...rule, above: 800 } }, rooms }));
  return { run, file, owner, api, heater, cache };
}

/** This Pi has no hardware, so the proxy adds a new plug, and a dead Pi with a thermometer. */
function withHardware(path: string, document: unknown, pi: string): unknown {
  if (path === "/v1/found-devices") {
    const place = { mac: "02:00:00:00:00:01", address: "192.168.1.50" };
    const settings = { platform: "shelly", name: "Plug", pi, kind: "switch", ...place };
    const about = { role: "output", what: "Plug", where: place.address, needs_password: false };
    return [{ id: "plug", pi, settings, values: [], ...about }];
  }
  if (path === "/v1/readings")
    return (document as object[]).map((one) => ({ ...one, stale: false }));
  if (path !== "/v1/members") return document;

  const [own] = document as object[];
  const unadopted = { air: { platform: "bme280", name: "Air", pi: DEAD_PI, address: "0x76" } };
  return [own, { ...own, id: DEAD_PI, name: "old-pi", room: "attic", unadopted }];
}

/** Each document that differs in one field. `isUsed` chooses the values, and their objects. */
function* falsified(value: unknown, isUsed: (value: unknown) => boolean): Generator<unknown> {
  if (Array.isArray(value)) {
    for (const [at, item] of value.entries()) {
      for (const other of falsified(item, isUsed)) yield value.with(at, other);
    }
    if (value.length > 0 && isUsed(value)) yield value.slice(1);
    if (isMapping(value[0]) && "key" in value[0]) yield [...value, { key: "device/heater" }];
  } else if (isMapping(value)) {
    for (const [name, field] of Object.entries(value)) {
      for (const other of falsified(field, isUsed)) yield { ...value, [name]: other };
      if (isUsed(field)) yield { ...value, [name]: undefined };
    }
    if (Object.values(value).some(isUsed)) yield { ...value, safe: "on" };
  } else if (isUsed(value)) yield otherThan(value);
}

/** A value that is likely to pass the checks of a schema. */
function otherThan(value: unknown): unknown {
  if (typeof value === "number") return value + 1;
  if (typeof value === "boolean") return !value;
  if (typeof value !== "string") return "attic";
  if (value.startsWith("did:")) return OTHER_KEY;
  if (value.startsWith("{")) return JSON.stringify({ ...JSON.parse(value), safe: "on" });
  if (/^\d{4}-\d\d-/.test(value)) return "2999-01-01T00:00:00.000Z";
  return /^\d+h$/.test(value) ? "7d" : `${value.slice(0, -1)}7`;
}

/** A change without the parts that differ in each run, and without the lists of a removal. */
function essenceOf({ key, json }: Signed): string {
  const [table = "", subject] = key.split("/");
  if (table === "last-history") return table;
  if (/^(?:removed-pi|revoked-\w+)$/.test(table)) return `${table}/${subject}`;

  const { endsMs, ...others } = mappingOf(JSON.parse(json ?? "null"));
  if (endsMs === undefined) return `${key}: ${json ?? "delete"}`;

  const endsSoon = typeof endsMs === "number" && endsMs < Date.now() + 3 * DAY_MS;
  return `${table}: ${JSON.stringify({ ...others, endsSoon })}`;
}

/** Whether a command has printed a change, the key that it took for a name, or what it removes. */
function isShown(essence: string, shown: string): boolean {
  const [, taken] = /^Taking .+ for (".*")$/m.exec(shown) ?? [];
  const [, removed] = /^(?:removed-pi|revoked-\w+)\/(.+)/.exec(essence) ?? [];
  if (removed !== undefined) return shown.includes(removed);
  return shown.includes(`Signing ${essence}`) || (taken !== undefined && essence.includes(taken));
}

/** A command, and whether it may sign other values than without a lie, if it shows them first. */
export type Trial = readonly [line: string, may: "only the same" | "also shown ones"];

export const TRIALS: readonly Trial[] = [
  ["device rename heater Radiator", "only the same"],
  ["device move heater Loft", "also shown ones"],
  ["device set heater shortest_pause=5min", "only the same"],
  ["device calibrate box --reference 20 --for 0", "also shown ones"],
  ["device choose box temperature", "also shown ones"],
  ["device adopt plug", "also shown ones"],
  ["device add push --name Desk", "also shown ones"],
  ["device remove Heater", "only the same"],
  ["pi add", "only the same"],
  ["pi replace old-pi lab-pi", "also shown ones"],
  ["pi remove old-pi", "also shown ones"],
  ["access remove Bea", "only the same"],
  ["access add Tom --role use --room Loft --expires 1d", "also shown ones"],
  ["settings set advice.air.above 800", "also shown ones"],
  ["settings set access.visitors none", "also shown ones"],
  ["settings import FILE", "also shown ones"],
  ["rooms attic --floor 4", "also shown ones"],
  ["rooms attic --delete", "also shown ones"],
  ["rooms Cellar --add", "only the same"],
];

/**
 * Runs a command once for each lie, and returns their number. "used fields" lies only about values
 * that the command signs when nobody lies.
 */
export async function tryLies(
  pi: Awaited<ReturnType<typeof lyingPi>>,
  [command, may]: Trial,
  fields: "all fields" | "used fields",
): Promise<number> {
  const line = command.replace("FILE", pi.file);
  const honest = await pi.run(line);
  assert.ok(honest.signed.length > 0, `${line}: ${honest.stderr}`);
  const expected = honest.signed.map(essenceOf);
  const used = honest.signed.flatMap(({ key, json }) => [key, json ?? "", ...key.split("/")]);
  const isUsed = (value: unknown) =>
    fields === "all fields" ||
    used.some((text) => text === value || text.includes(`:${JSON.stringify(value)}`));

  let count = 0;
  for (const [request, answer] of honest.answers) {
    for (const lie of falsified(answer, isUsed)) {
      const { signed, shown } = await pi.run(line, (one, real) => (one === request ? lie : real));
      const why = `${line} signs this after ${request} answered ${JSON.stringify(lie)}`;
      for (const change of signed.filter((one) => !expected.includes(essenceOf(one)))) {
        const essence = essenceOf(change);
        assert.ok(may === "also shown ones" && isShown(essence, shown), `${essence}: ${why}`);
        assert.doesNotMatch(essence, /^(?:device|setting)\/.*"(?:safe|7d)"/, why);
      }
      count++;
    }
  }
  return count;
}
