// Finds and reads a Pi's configuration file. The file is the first of `--config`,
// `$WATERCOOLER_CONFIG`, `watercooler.yaml` in the current folder, and the system's file in /etc.

import { lstatSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { err, ok, type Result } from "#base/result";
import { readInput } from "#base/settings/read-input";
import { decodeText } from "#base/text/decode-text";
import { checkConfig } from "./check.ts";
import { chosenPorts } from "./chosen-ports.ts";
import { type Config, completeConfig, type Surroundings, toNodeName } from "./config.ts";

/** Far more than a configuration needs. */
const FILE_BYTES_MAX = 64 * 1024;
const SYSTEM_FILE = "/etc/watercooler/watercooler.yaml";

export interface LoadOptions extends Surroundings {
  /** The value of `--config`. */
  readonly explicitPath?: string | undefined;
  readonly cwd: string;
  /** The value of `--data`. */
  readonly dataDir?: string | undefined;
}

export interface Loaded {
  readonly config: Config;
  /** Undefined if there is no file, so that all defaults apply. */
  readonly path: string | undefined;
  /** Warnings about things that are valid, but may not do what their author intended. */
  readonly warnings: readonly string[];
}

/** Finds, reads and checks the configuration. The error has one line for each problem. */
export async function loadConfig(options: LoadOptions): Promise<Result<Loaded, readonly string[]>> {
  const { path, because } = findFile(options);
  if (path === undefined) {
    const config = configWithoutFile(options);
    return ok({ config, path, warnings: misnamedFiles(options.cwd) });
  }

  const read = readFile(path);
  if (!read.ok) return err([`${path}: ${read.error}${because}`]);

  const warnings: string[] = [];
  const checked = await checkConfig(path, read.value, (line) => warnings.push(line));
  if (!checked.ok) return checked;

  const config = completeConfig(checked.value, options, options.dataDir);
  return ok({ config: { ...config, filePath: path }, path, warnings });
}

/**
 * Returns the defaults. Unless the node is installed, it is named after its `--data` folder and
 * reuses the ports that it chose earlier, so that several nodes can share one computer.
 */
function configWithoutFile(options: LoadOptions): Config {
  const defaults = completeConfig({}, options, options.dataDir);
  if (defaults.isInstalled) return defaults;

  const folder = options.dataDir && basename(resolve(options.cwd, options.dataDir));
  const node = folder && folder !== "watercooler" ? { name: toNodeName(folder) } : {};
  const ports = chosenPorts(defaults.dataDir);
  // Turn off the office's shared host name, which only works if all nodes use the same port.
  const api = { office_name: "", ...(ports && { listen: `[::]:${ports.api}` }) };
  const mesh = ports ? { listen: `0.0.0.0:${ports.mesh}` } : {};

  return { ...completeConfig({ node, api, mesh }, options, defaults.dataDir), isAdHoc: true };
}

/**
 * Reads a configuration file as text. `sizeLimitFactor` multiplies the size limit. The error
 * says what to do.
 */
export function readFile(path: string, sizeLimitFactor = 1): Result<string> {
  try {
    const text = decodeText(readInput(path, FILE_BYTES_MAX * sizeLimitFactor));
    return text === undefined
      ? err("this file is not UTF-8 text. Save it with UTF-8 encoding.")
      : ok(text);
  } catch (error) {
    return err(explainReadError((error as NodeJS.ErrnoException).code, sizeLimitFactor));
  }
}

function explainReadError(code: string | undefined, sizeLimitFactor: number): string {
  switch (code) {
    case "ENOENT":
    case "ENOTDIR":
      return "file not found";
    case "EACCES":
    case "EPERM":
      return "permission denied. Use sudo, or change the file's permissions with chmod or chown.";
    case "EFBIG":
      return (
        `this file is over ${FILE_BYTES_MAX * sizeLimitFactor} bytes, which is too large for a ` +
        "configuration file. Check the path."
      );
    case "ETIMEDOUT":
      return "this is a pipe, and nothing is being written to it. Use a regular file instead.";
    case "EISDIR":
      return "this is a folder. Add the file name to the path.";
    default:
      return `can't read the file (${code ?? "unknown reason"})`;
  }
}

/** Returns the file's path. `because` is a suffix for errors that says where the path came from. */
function findFile(options: LoadOptions): { path: string | undefined; because: string } {
  const { explicitPath, env, cwd } = options;
  if (explicitPath !== undefined) return { path: explicitPath, because: "" };

  // If an environment file was edited on Windows, each value ends with a carriage return.
  const envPath = env.WATERCOOLER_CONFIG?.trim();
  if (envPath) return { path: envPath, because: " (from $WATERCOOLER_CONFIG)" };
  return { path: [join(cwd, "watercooler.yaml"), SYSTEM_FILE].find(exists), because: "" };
}

/** Wrong names that editors or people give the file. */
const MISNAMED = ["watercooler.yml", "watercooler.yaml.txt", "watercooler.yaml.yaml"];

function misnamedFiles(cwd: string): readonly string[] {
  return [cwd, dirname(SYSTEM_FILE)]
    .flatMap((folder) => MISNAMED.map((name) => join(folder, name)))
    .filter(exists)
    .map((path) => `${path} is ignored because of its name. Rename it to watercooler.yaml.`);
}

/** Counts a broken link or a forbidden path as existing, so that reading it reports the error. */
function exists(path: string): boolean {
  try {
    return lstatSync(path, { throwIfNoEntry: false }) !== undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EACCES";
  }
}
