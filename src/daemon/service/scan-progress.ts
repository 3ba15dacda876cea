// Prints the progress and the result of the first scan, for someone who has run `up --scan`.

import { compareNaturally } from "#base/text/natural-order";
import { pause } from "#base/time/deadline";
import { SECOND_MS } from "#base/time/time";
import { systemTimers } from "#base/time/timers";
import type { Network } from "#office/network/network";
import type { HostDocument } from "#office/network/schemas";

const POLL_MS = SECOND_MS / 4;
/** A scan starts as soon as the node has recognised its network, which takes far less than this. */
const START_MS_MAX = 5 * SECOND_MS;
/** The time that the hosts at the last addresses get to answer. */
const LAST_ANSWERS_MS = SECOND_MS;
/** A longer list would push the dashboard's address off the screen. */
const LISTED_HOSTS_MAX = 20;

const NOT_SCANNING =
  "This computer isn't scanning at the moment. It may have no network or an untrusted one, or " +
  "another Pi may be scanning already. If that changes, it starts by itself. To check, run " +
  '"watercooler network".\n';

/** Resolves when the result has been printed, or soon after `signal` aborts. */
export async function printScanProgress(
  network: Network,
  print: (text: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const printed = new Set<string>();

  for (let waitedMs = 0; !signal.aborted; waitedMs += POLL_MS) {
    const scans = network.scan.ownScans();
    for (const { subnet, progress } of scans) {
      const line = `Scanning ${subnet}: ${Math.floor(progress * 100)}%\n`;
      if (!printed.has(line)) print(line);
      printed.add(line);
    }

    if (scans.length === 0 && waitedMs >= START_MS_MAX) return print(NOT_SCANNING);
    if (scans.length > 0 && scans.every(({ progress }) => progress === 1)) break;
    await pause(systemTimers, POLL_MS);
  }

  await pause(systemTimers, LAST_ANSWERS_MS);
  if (signal.aborted) return;

  // Collect the last answers from the kernel's neighbour table.
  await network.scan.read();
  print(describeHosts(network.list().filter(({ state }) => state === "here")));
}

function describeHosts(hosts: readonly HostDocument[]): string {
  const rows = hosts
    .map(({ ip, mac, name, node_name: pi, maker }) => {
      return `  ${(ip ?? "-").padEnd(15)}  ${mac}  ${name ?? pi ?? maker ?? ""}`.trimEnd();
    })
    .sort(compareNaturally);

  const lines = [
    hosts.length === 1 ? "Found 1 host:" : `Found ${hosts.length} hosts:`,
    ...rows.slice(0, LISTED_HOSTS_MAX),
  ];
  if (rows.length > LISTED_HOSTS_MAX) lines.push(`  and ${rows.length - LISTED_HOSTS_MAX} more`);
  lines.push(
    "Sleeping phones can take a few minutes to appear. For the current list, open Network on the " +
      'dashboard, or run "watercooler network".',
  );
  return `${lines.join("\n")}\n`;
}
