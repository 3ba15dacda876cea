// Reads the kernel's neighbour table by running `ip neigh`, from the iproute2 package.

import { parseMac } from "#base/mac";
import { isContainerInterface } from "#base/network/interface-kinds";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import { mappingOf } from "#base/settings/values";
import { parseJson } from "#base/text/json";
import { SECOND_MS } from "#base/time/time";
import { runTool } from "../run-tool.ts";
import { type Neighbour, parseHostIp, type ReadNeighbours } from "./arp-table.ts";

const ARGUMENTS = ["-s", "-json", "neigh", "show"];
const NOT_INSTALLED = diagnose("tool-missing", { command: "ip", package: "iproute2" });

export interface IpNeighOptions {
  readonly interfaces: InterfaceList;
  /** The command before `-s -json neigh show`. Tests use it to enter a network namespace. */
  readonly command?: readonly [string, ...string[]];
}

export function createIpNeigh({ interfaces, command = ["ip"] }: IpNeighOptions): ReadNeighbours {
  const [file, ...before] = command;
  const run = () =>
    runTool(file, [...before, ...ARGUMENTS], NOT_INSTALLED).catch((error: Error) => {
      if (error instanceof DiagnosisError) throw error;
      throw new DiagnosisError(
        diagnose("tool-failed", { command: "ip neigh", error: error.message }),
      );
    });
  return async () => parseIpNeigh(parseOutput(await run()), interfaces);
}

function parseOutput(text: string): unknown {
  // Some versions of iproute2 print nothing for an empty table.
  const answer = text.trim() === "" ? [] : parseJson(text);
  if (answer === undefined) throw new DiagnosisError(diagnose("neighbours-not-json"));
  return answer;
}

/** The most entries that we read. The kernel's limit (gc_thresh3) is 1024 per address family. */
const NEIGHBOURS_COUNT_MAX = 8_192;

/**
 * The states of a host that has responded at some point. The other states (PERMANENT, NOARP,
 * FAILED, INCOMPLETE and NONE) belong to manual entries and unanswered requests.
 */
const PROVEN_STATES = new Set(["REACHABLE", "DELAY", "PROBE", "STALE"]);

/** The interfaces to watch. An empty list means all, except loopback and container interfaces. */
export type InterfaceList = readonly string[];

export function isWatched(name: string, interfaces: InterfaceList): boolean {
  if (interfaces.length > 0) return interfaces.includes(name);
  return name !== "lo" && !isContainerInterface(name);
}

/** Returns the hosts in the parsed output of `ip -s -json neigh show`. Never throws. */
export function parseIpNeigh(answer: unknown, interfaces: InterfaceList): Neighbour[] {
  if (!Array.isArray(answer)) return [];
  const entries = answer.slice(0, NEIGHBOURS_COUNT_MAX);
  return entries.flatMap((entry) => parseEntry(entry, interfaces) ?? []);
}

/**
 * Validates one entry. `dst` is the IP address, `dev` the interface, `lladdr` the MAC address, and
 * `confirmed` the number of seconds since the host last responded.
 */
function parseEntry(entry: unknown, interfaces: InterfaceList): Neighbour | undefined {
  const { dst, dev, lladdr, confirmed, state } = mappingOf(entry);
  if (typeof dst !== "string" || typeof dev !== "string" || typeof lladdr !== "string") {
    return undefined;
  }
  if (!Array.isArray(state) || !state.some((name) => PROVEN_STATES.has(name))) return undefined;
  if (typeof confirmed !== "number" || !Number.isFinite(confirmed) || confirmed < 0) {
    return undefined;
  }

  const mac = parseMac(lladdr);
  const ip = parseHostIp(dst);
  if (mac === undefined || ip === undefined || !isWatched(dev, interfaces)) return undefined;
  return { mac, ip, interface: dev, confirmedMs: confirmed * SECOND_MS };
}
