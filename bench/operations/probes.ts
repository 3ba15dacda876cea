// Lists everything that is timed. The operations come from the Pi's `/openapi.json`, the tools from
// its MCP server and the commands from the help, so a new one is timed without being added here.
import { once } from "node:events";
import { WebSocket } from "ws";
import { COMMAND_LIST } from "#cli/command-list";
import { type DocumentedOperation, type OpenApi, operationsOf } from "#test/api/documented-node";
import { fetchAsRoot, type Init } from "#test/support/administrator";
import { runNode } from "../measuring.ts";
import type { Office } from "./office.ts";
import {
  COMMAND_ARGUMENTS,
  type Prepare,
  REQUESTS,
  type Request,
  TOOL_INPUTS,
} from "./requests.ts";

export interface Answer {
  /** Why the Pi didn't do what was asked, such as "status 404". */
  readonly refusal?: string;
  readonly bytes: number;
  /** The processor time of a command's own process. */
  readonly commandMs?: number;
}

export interface Probe {
  readonly name: string;
  /** A change is timed together with the work that it causes afterwards. */
  readonly type: "read" | "change";
  /** Creates whatever is needed, and returns the step that is timed. */
  prepare(office: Office, round: number): Promise<() => Promise<Answer>>;
}

const JSON_HEADERS = { "content-type": "application/json" };
const MCP_HEADERS = { ...JSON_HEADERS, accept: "application/json, text/event-stream" };

/** Changes come last, so that everything is read in the same office. */
export async function listProbes(office: Office): Promise<Probe[]> {
  const description = await office.send<OpenApi>("GET", "/openapi.json");
  const operations = operationsOf(description, office.pi.api ?? "");
  const probes = [
    ...operations.flatMap(probesOf),
    ...(await listTools(office)).map(toolProbe),
    ...(COMMAND_LIST.Office ?? []).flat().map(({ name }) => commandProbe(name)),
  ];
  const { read = [], change = [] } = Object.groupBy(probes, ({ type }) => type);
  return [...read, ...change];
}

function probesOf(operation: DocumentedOperation): Probe[] {
  const { name, method, path } = operation;
  if (path === "/mcp") return [];
  if (path === "/v1/live") return [{ name, type: "read", prepare: prepareSnapshot }];

  const listed = Object.entries(REQUESTS).filter(([key]) => key.split(", ")[0] === name);
  const variants: [string, Prepare][] = listed.length > 0 ? listed : [[name, () => ({})]];
  return variants.map(([title, prepare]) => ({
    name: title,
    type: method === "GET" ? "read" : "change",
    async prepare(office, round) {
      const request = await prepare(office, round);
      const target = await targetOf(office, operation, request);
      const body = request.body === undefined ? operation.body : JSON.stringify(request.body);
      const headers = { ...(body && JSON_HEADERS), ...request.headers };
      return () => send(office, target, { method, headers, ...(body && { body }) });
    },
  }));
}

async function targetOf(
  office: Office,
  { path, target }: DocumentedOperation,
  { params, query }: Request,
): Promise<string> {
  const [examplePath = "", exampleQuery = ""] = target.split("?");
  const values = [...(params ?? (await findExistingItem(office, path)))];
  const filled = path.replaceAll(/\{\w+\}/g, () => encodeURIComponent(values.shift() ?? ""));
  const isFilled = !filled.endsWith("/") && !filled.includes("//");
  return `${isFilled ? filled : examplePath}?${query ?? exampleQuery}`;
}

/** Returns the values of a path's parameters for the first item of its list, if there is one. */
async function findExistingItem(office: Office, path: string): Promise<string[]> {
  const [list = path] = path.split("/{");
  if (list === path) return [];

  const item = (await office.pi.get<Record<string, string>[]>(list))?.[0];
  if (item === undefined) return [];
  return [...path.matchAll(/\{(\w+)\}/g)].map(
    ([, field = ""]) => item[field] ?? item.id ?? item.name ?? "",
  );
}

/** Unlike `pi.ask`, this has no time limit, which a large export could exceed. */
async function send({ pi }: Office, target: string, init: Init): Promise<Answer> {
  const reply = await fetchAsRoot(pi.plan.data, `${pi.api}${target}`, init);
  const { byteLength: bytes } = await reply.arrayBuffer();
  return reply.ok ? { bytes } : { bytes, refusal: `status ${reply.status}` };
}

async function prepareSnapshot({ pi }: Office) {
  return async (): Promise<Answer> => {
    const socket = new WebSocket(`${pi.api?.replace("http", "ws")}/v1/live`, "watercooler.v1");
    const [snapshot] = await once(socket, "message");
    socket.terminate();
    return { bytes: snapshot.length };
  };
}

async function callMcp({ pi }: Office, method: string, params: object = {}): Promise<string> {
  const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
  const reply = await pi.ask("/mcp?write=yes", { method: "POST", headers: MCP_HEADERS, body });
  const text = (await reply?.text()) ?? "";
  return /^data: (.*)$/m.exec(text)?.[1] ?? text;
}

async function listTools(office: Office): Promise<string[]> {
  const { result } = JSON.parse(await callMcp(office, "tools/list"));
  return result.tools.map(({ name }: { name: string }) => name);
}

function toolProbe(name: string): Probe {
  const call = async (office: Office): Promise<Answer> => {
    const text = await callMcp(office, "tools/call", { name, arguments: TOOL_INPUTS[name] ?? {} });
    const { result } = JSON.parse(text);
    const isRefused = result === undefined || result.isError;
    return { bytes: text.length, ...(isRefused && { refusal: "an error" }) };
  };
  return {
    name: `MCP ${name}`,
    type: name.startsWith("get_") ? "read" : "change",
    prepare: async (office) => () => call(office),
  };
}

function commandProbe(name: string): Probe {
  const run = async ({ pi }: Office): Promise<Answer> => {
    const words = [name, ...(COMMAND_ARGUMENTS[name] ?? [])];
    const place = ["--node", pi.api ?? "", "--data", pi.plan.data];
    const { usedMs, output, code } = await runNode(pi.program, ...words, ...place);
    // A command that lists problems exits with 1.
    const refusal = code > 1 && { refusal: `exit code ${code}` };
    return { bytes: output.length, commandMs: usedMs, ...refusal };
  };
  return {
    name: `watercooler ${name}`,
    type: "read",
    prepare: async (office) => () => run(office),
  };
}
