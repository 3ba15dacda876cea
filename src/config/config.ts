// Defines `Config`, the configuration that a node runs with. It is the content of
// `watercooler.yaml`, completed with defaults from the host name and the environment.

import { join } from "node:path";
import * as v from "valibot";
import { isName, NAME_LENGTH_MAX } from "#base/readings/reading";
import { tidyName } from "#base/text/name";
import { roomKey, roomOfPi } from "#base/text/room-name";
import { type ConfigFile, fileSchema, type Settings } from "./schema.ts";

/** An HTTPS certificate that is known to match its private key. */
interface HttpsCertificate {
  /** The address on which to serve HTTPS, as `host:port`. */
  readonly listen: string;
  /** The certificate with its chain, and its private key, in PEM. */
  readonly credentials: { readonly cert: string; readonly key: string };
  /** The host names and IP addresses that the certificate covers. A name can begin with `*.`. */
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
  /** This is "name" if the file doesn't set `node.room`, so the room is named after the node. */
  readonly roomSource: "configured" | "name";
  readonly dataDir: string;
  /** The path of the configuration file, if there is one. A backup includes that file. */
  readonly filePath?: string;
  /**
   * The folder with the updater's packages and status. Root owns it, and the node only reads it.
   */
  readonly updateDir: string;
  /** Whether this is the installed service. Its systemd unit says so in the environment. */
  readonly isInstalled: boolean;
  /** Set by `up --trust-network`, to treat the machine's current networks as office networks. */
  readonly trustsNetwork?: true;
  /** Set by `up --scan`: someone is waiting for the hosts, so the first scan starts at once. */
  readonly wantsQuickScan?: true;
  /** True if the node is not installed and has no configuration file. It then chooses its ports. */
  readonly isAdHoc: boolean;
  /** The public subnets that may connect to this Pi. */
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

/** The node's name if the host name contains no usable character. */
const NAME_FALLBACK = "pi";

/**
 * Adds the defaults to the file's content. `dataDir` is the value of `--data`, which takes
 * precedence over the file. Throws if the content is invalid.
 */
export function completeConfig(
  file: ConfigFile,
  surroundings: Surroundings,
  dataDir?: string,
): Config {
  const { node, data, log, accept_from: acceptFrom, ...unchanged } = v.parse(fileSchema, file);
  const name = node.name ?? toNodeName(surroundings.hostname);
  return {
    ...unchanged,
    acceptFrom,
    node: { ...node, name, room: node.room ?? roomOfPi(name) },
    roomNames: roomNames(file),
    roomSource: node.room === undefined ? "name" : "configured",
    dataDir: dataDir ?? data ?? defaultDataDir(surroundings),
    updateDir: surroundings.env.WATERCOOLER_UPDATE_DATA || "/var/lib/watercooler-update",
    isInstalled: surroundings.env.WATERCOOLER_INSTALLED === "yes",
    // `load.ts` overrides this for a node that is neither installed nor configured by a file.
    isAdHoc: false,
    logLevel: log.level,
    logFormat: log.format,
  };
}

/** Maps the key of the file's room to its name. The map is empty if the two are the same. */
function roomNames({ node }: ConfigFile): ReadonlyMap<string, string> {
  const name = node?.room && tidyName(node.room);
  return new Map(name === undefined || roomKey(name) === name ? [] : [[roomKey(name), name]]);
}

/** Converts a host name into a valid node name, such as "Lab_Pi.local" into "lab-pi". */
export function toNodeName(hostname: string): string {
  const slug = (hostname.split(".")[0] ?? "").toLowerCase().replace(/[^a-z0-9-]+/g, "-");
  const trimmed = slug.replace(/^-+/, "").slice(0, NAME_LENGTH_MAX).replace(/-+$/, "");
  return isName(trimmed) ? trimmed : NAME_FALLBACK;
}

function defaultDataDir({ env, homedir }: Surroundings): string {
  // systemd can list several folders. The first one is the unit's own.
  const stateDirectory = env.STATE_DIRECTORY?.split(":")[0];
  return stateDirectory ? stateDirectory : join(homedir, ".local", "share", "watercooler");
}
