// Decides which Pi a command asks, and as whom.

import { readdirSync } from "node:fs";
import { join } from "node:path";
import * as v from "valibot";
import { isLoopback } from "#api/auth/origin-check";
import { ownerSocket } from "#api/http/owner-socket";
import { statOf, textOrEmpty } from "#base/optional-file";
import { parseJson } from "#base/text/json";
import { chosenPorts } from "#config/chosen-ports";
import { waitingLine } from "#trust/joining/waiting-file";
import { NodeClient } from "./client.ts";
import type { CliDeps } from "./deps.ts";
import { NODE_DEFAULT, nodeUrl } from "./node-url.ts";

/** Options of every command that asks a Pi. */
export interface NodeApiOptions {
  readonly node?: string;
  readonly json?: true;
  /** A link or its secret, or `@FILE` to read it from a file. */
  readonly link?: string;
  /** The data folder of a Pi on this machine. */
  readonly data?: string;
}

/** The file of `watercooler login`. On a Pi it has no `secret` of an administrator. */
const loginSchema = v.object({
  node: v.string(),
  office: v.string(),
  name: v.optional(v.string()),
  secret: v.optional(v.string()),
});
export type SavedLogin = v.InferOutput<typeof loginSchema>;

export function loginFile({ env, homedir }: CliDeps): string {
  return join(env.XDG_CONFIG_HOME || join(homedir, ".config"), "watercooler", "login.json");
}

/** A client for the Pi that the options name, else the environment or the login, else this one. */
export function apiClient(deps: CliDeps, { node, link, data }: NodeApiOptions): NodeClient {
  const { env } = deps;
  const saved = savedLogin(deps);
  const named = node ?? (data && urlIn(data)) ?? (env.WATERCOOLER_NODE || saved?.node);
  const base = nodeUrl(named || adHocUrl(deps) || NODE_DEFAULT);
  const port = Number(new URL(base).port);
  const folders = data ? [data] : isThisMachine(base) ? dataFolders(deps) : [];
  const dataDir = folders.find((folder) => changedMs(ownerSocket(folder, port)) > 0);
  // Imported when needed, because most commands run without a key.
  const credentials = () => import("./credentials.ts");
  return new NodeClient(base, deps.signal, {
    root: dataDir === undefined ? undefined : { dataDir, socket: ownerSocket(dataDir, port) },
    waitsFor: () => folders.map(waitingLine).find((line) => line !== undefined),
    async key(office) {
      const given = link ?? env.WATERCOOLER_LINK;
      const { WATERCOOLER_NAME: name, WATERCOOLER_PASSWORD: password } = env;
      if (given) return (await credentials()).keyOfLink(given);
      if (name) return (await credentials()).signIn(await office(), name, password);
      if (saved?.secret === undefined || saved.office !== (await office())) return undefined;
      return (await credentials()).keyOfLink(saved.secret);
    },
    signIn: async (office) =>
      (await credentials()).signIn(office, saved?.office === office ? saved.name : undefined),
  });
}

/** Whether a Pi runs on this machine, or has run here. */
export function isOnPi(deps: CliDeps, base: string): boolean {
  return isThisMachine(base) || dataFolders(deps).some((folder) => changedMs(folder) > 0);
}

/** The usual ones, because most commands don't read the configuration. */
export function dataFolders({ env, homedir }: CliDeps): readonly string[] {
  const own = `${homedir}/.local/share/watercooler`;
  return [env.STATE_DIRECTORY || [], "/var/lib/watercooler", own].flat();
}

export function isThisMachine(base: string): boolean {
  const { hostname } = new URL(base);
  return isLoopback(hostname.replace(/^\[|\]$/g, "")) || hostname === "localhost";
}

/** The URL of this user's node, if it chose its own ports and has not been stopped. */
function adHocUrl(deps: CliDeps): string | undefined {
  for (const folder of dataFolders(deps)) {
    const port = chosenPorts(folder)?.api;
    if (port && changedMs(ownerSocket(folder, port)) > 0) return `http://127.0.0.1:${port}`;
  }

  return undefined;
}

/** The URL of the Pi that last ran with a data folder, from the name of its socket file. */
function urlIn(folder: string): string | undefined {
  if (changedMs(`${folder}/.`) === 0) return undefined;
  const ports = readdirSync(folder).flatMap((name) => /^api-(\d+)\.sock$/.exec(name)?.[1] ?? []);
  const madeMs = (port: string) => changedMs(ownerSocket(folder, Number(port)));
  const [newest] = ports.sort((left, right) => madeMs(right) - madeMs(left));
  // A stopped node has no socket file, and another node must not answer in its place.
  const port = newest ?? chosenPorts(folder)?.api;
  return port === undefined ? undefined : `http://127.0.0.1:${port}`;
}

/** 0 if the file is missing, or hidden from this user. */
function changedMs(path: string): number {
  return statOf(path)?.mtimeMs ?? 0;
}

function savedLogin(deps: CliDeps): SavedLogin | undefined {
  const saved = parseJson(textOrEmpty(loginFile(deps)));
  return v.is(loginSchema, saved) ? saved : undefined;
}
