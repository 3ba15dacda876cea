import { join } from "node:path";
import * as v from "valibot";
import { isName, NAME_LENGTH_MAX } from "#base/readings/reading";
import { roomKey, roomOfPi } from "#base/text/room-name";
import { type ConfigFile, fileSchema, type Settings } from "./schema.ts";

/** A certificate for HTTPS whose key fits. */
interface HttpsCertificate {
  /** `host:port`. */
  readonly listen: string;
  /** The certificate with its chain, and its private key, in PEM. */
  readonly credentials: { readonly cert: string; readonly key: string };
  /** The names and addresses that it is for. A name can begin with `*.`. */
  readonly hosts: readonly string[];
  readonly expiresWallMs: number;
}

export interface Config extends Omit<Settings, "node" | "data" | "log" | "accept_from"> {
  readonly node: {
    readonly name: string;
    readonly room: string;
    readonly floor?: string;
    readonly building?: string;
  };
  /** The names of the rooms in the file, by their keys: "Küche" for `kuche`. */
  readonly roomNames: ReadonlyMap<string, string>;
  /** "name": the file has no key `node.room`, so the room is named after the node. */
  readonly roomSource: "configured" | "name";
  readonly dataDir: string;
  /** Root's folder with the kept packages and the updater's status. The node only reads it. */
  readonly updateDir: string;
  /** Whether this is the installed service, as its unit says in the environment. */
  readonly isInstalled: boolean;
  /** Set by `up --trust-network`: the networks that the machine is in now are the office's. */
  readonly trustsNetwork?: true;
  /** Set by `up --scan`: someone is waiting for the hosts, so the first scan starts at once. */
  readonly wantsQuickScan?: true;
  /** True without the installed service and without a file. The node then chooses its ports. */
  readonly isAdHoc: boolean;
  readonly acceptFrom: readonly string[];
  /** The content of the files of `api.https`, once `withCertificate` has read them. */
  readonly certificate?: HttpsCertificate;
  readonly logLevel: Settings["log"]["level"];
  readonly logFormat: Settings["log"]["format"];
}

/** The facts about this machine that defaults depend on. */
export interface Surroundings {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly hostname: string;
  readonly homedir: string;
}

/** For a host name without a usable character. */
const NAME_FALLBACK = "pi";

/** Adds the defaults to the file. `dataDir` is that of `--data`. Throws if the file is invalid. */
export function completeConfig(file: ConfigFile, around: Surroundings, dataDir?: string): Config {
  const { node, data, log, accept_from: acceptFrom, ...same } = v.parse(fileSchema, file);
  const name = node.name ?? nameOf(around.hostname);
  return {
    ...same,
    acceptFrom,
    node: { ...node, name, room: node.room ?? roomOfPi(name) },
    roomNames: roomNames(file),
    roomSource: node.room === undefined ? "name" : "configured",
    dataDir: dataDir ?? data ?? defaultDataDir(around),
    updateDir: around.env.WATERCOOLER_UPDATE_DATA || "/var/lib/watercooler-update",
    isInstalled: around.env.WATERCOOLER_INSTALLED === "yes",
    isAdHoc: false,
    logLevel: log.level,
    logFormat: log.format,
  };
}

function roomNames({ node }: ConfigFile): ReadonlyMap<string, string> {
  const name = node?.room;
  return new Map(name === undefined || roomKey(name) === name ? [] : [[roomKey(name), name]]);
}

/** Turns a host name into a valid name of a node. */
export function nameOf(hostname: string): string {
  const fit = (hostname.split(".")[0] ?? "").toLowerCase().replace(/[^a-z0-9-]+/g, "-");
  const trimmed = fit.replace(/^-+/, "").slice(0, NAME_LENGTH_MAX).replace(/-+$/, "");
  return isName(trimmed) ? trimmed : NAME_FALLBACK;
}

function defaultDataDir({ env, homedir }: Surroundings): string {
  // systemd can list several folders. The first one is the unit's own.
  const stateDirectory = env.STATE_DIRECTORY?.split(":")[0];
  return stateDirectory ? stateDirectory : join(homedir, ".local", "share", "watercooler");
}
