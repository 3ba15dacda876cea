// Works out which subnets are being scanned. The MAC-to-IP map uses this to tell a host that has
// left from a host that no Pi is looking for.
//
// Each Pi publishes one of these roles for each of its subnets:
// - "scanning": it is the subnet's scanner.
// - "ready": it could scan, but isn't the scanner.
// - "off", "public" or "unreadable": it doesn't scan, because scanning is turned off, the addresses
//   are public, or it can't read the kernel's neighbour table.
// - "deaf": it has scanned, but nothing replied.
// - "left": it no longer has an address in the subnet.
//
// A Pi is "working" in a subnet if it is online, and its role is neither "deaf" nor "left".

import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import type { NodeContext } from "#mesh/node-context";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import { ofTables } from "#mesh/tables/cached";
import { SILENT_MS, unreachedMs } from "../nodes/contact.ts";
import { nodeName } from "../nodes/node-views.ts";
import { addressCount, isSweptWhole } from "./scan/arp-sweep.ts";
import type { SubnetDocument, UnknownReason } from "./schemas.ts";
import { type SubnetRecord, subnetTable } from "./tables.ts";

/** A Pi in a subnet. */
export interface SubnetMember extends SubnetRecord {
  readonly pi: NodeId;
  readonly subnet: string;
}

/** Returns the Pis of each address range, sorted by ID, including those that are offline. */
export const membersBySubnet = ofTables(
  [subnetTable],
  (replica): ReadonlyMap<string, readonly SubnetMember[]> => {
    const members = subnetTable
      .rows(replica)
      .map(({ origin, key, value }) => ({ ...value, pi: origin, subnet: key }))
      .sort((left, right) => compareTexts(left.pi, right.pi));
    return Map.groupBy(members, ({ subnet }) => subnet);
  },
);

/**
 * The state to show for a subnet without a scanner, as pairs of a Pi's role and the resulting
 * state. The first pair whose role a working Pi has applies.
 */
const UNSCANNED_STATES = [
  ["ready", "starting"],
  ["public", "public"],
  ["off", "off"],
  ["unreadable", "unreadable"],
] as const;

function isInFirstScan({ role, subnet, sweptUpTo }: SubnetMember): boolean {
  return role === "scanning" && sweptUpTo < addressCount(subnet);
}

function describeProgress(scanner: SubnetMember): Pick<SubnetDocument, "state" | "progress"> {
  if (!isInFirstScan(scanner)) return { state: "scanned" };
  // The sweep of a large subnet skips most addresses, so its position doesn't tell how much is left.
  if (!isSweptWhole(scanner.subnet)) return { state: "first-scan" };
  return { state: "first-scan", progress: scanner.sweptUpTo / addressCount(scanner.subnet) };
}

/** A snapshot of the subnets that the Pis can see. Create a new one for each evaluation. */
export class Coverage {
  private readonly members: ReturnType<typeof membersBySubnet>;
  private readonly nowMs: Millis;
  private readonly workingMembers = new Map<string, readonly SubnetMember[]>();
  private readonly context: Pick<NodeContext, "replica" | "self" | "clock">;

  constructor(context: Pick<NodeContext, "replica" | "self" | "clock">) {
    this.context = context;
    this.members = membersBySubnet(context.replica);
    this.nowMs = context.clock.monotonicMs();
  }

  /** Returns the time since this process last had contact with a Pi, or Infinity if it had none. */
  unreachedMs(pi: NodeId): Millis {
    return unreachedMs(this.context.replica, this.context.self, this.nowMs, pi);
  }

  isInContact(pi: NodeId): boolean {
    return this.unreachedMs(pi) <= SILENT_MS;
  }

  isScanning(pi: NodeId, subnet: string): boolean {
    return this.findWorkingMembers(subnet).some(
      (member) => member.pi === pi && member.role === "scanning",
    );
  }

  /** Whether a Pi is offline, and was scanning a subnet until then. */
  isLostScanner(pi: NodeId, subnet: string): boolean {
    const member = this.members.get(subnet)?.find((candidate) => candidate.pi === pi);
    return member?.role === "scanning" && !this.isInContact(pi);
  }

  /** Whether a Pi scans a subnet, or is about to. */
  hasScanner(subnet: string): boolean {
    return this.findWorkingMembers(subnet).some(
      ({ role }) => role === "scanning" || role === "ready",
    );
  }

  /**
   * Returns the reason why no Pi has reported a registered host. The finished scan of a Pi that has
   * gone offline still counts for `awayAfterMs`, while its successor scans again.
   */
  whyUnseen(awayAfterMs: Millis): UnknownReason {
    const hasJustScanned = (member: SubnetMember) =>
      this.isLostScanner(member.pi, member.subnet) &&
      !isInFirstScan(member) &&
      this.unreachedMs(member.pi) <= awayAfterMs;
    const isUnchecked = (member: SubnetMember) =>
      isInFirstScan(member) && !this.members.get(member.subnet)?.some(hasJustScanned);

    const working = [...this.members.keys()].flatMap((subnet) => this.findWorkingMembers(subnet));
    if (working.some(isUnchecked)) return "not-checked";

    return this.skipsAddresses() ? "partly-scanned" : "never-seen";
  }

  /** Returns the reason why the Pis can't tell whether a host of this subnet is here or gone. */
  whyUnknown(subnet: string): UnknownReason {
    if (this.hasScanner(subnet)) return "not-checked";
    if (this.findWorkingMembers(subnet).length > 0) return "not-scanned";

    const online = (this.members.get(subnet) ?? []).filter(({ pi }) => this.isInContact(pi));
    if (online.some(({ role }) => role === "deaf")) return "no-replies";
    // Any Pi that is still online at this point has left the subnet.
    return online.length > 0 ? "subnet-changed" : "no-pi";
  }

  /** Returns the subnets that have a working Pi. */
  subnetsWithPi(): readonly string[] {
    return [...this.members.keys()].filter((subnet) => this.findWorkingMembers(subnet).length > 0);
  }

  /** Describes the subnets that a Pi is in, or was in when it went offline, for the API. */
  documents(): readonly SubnetDocument[] {
    return [...this.members.keys()].sort().flatMap((subnet) => this.documentsOf(subnet));
  }

  /** Whether a Pi scans an IPv4 subnet that is too large to scan completely. */
  private skipsAddresses(): boolean {
    // `addressCount` is 0 for an IPv6 subnet.
    return [...this.members.keys()].some(
      (subnet) => addressCount(subnet) > 0 && !isSweptWhole(subnet) && this.hasScanner(subnet),
    );
  }

  /** Returns one document per scanner, because separate networks can use the same range. */
  private documentsOf(subnet: string): readonly SubnetDocument[] {
    const nameOf = ({ pi }: SubnetMember) => nodeName(this.context.replica, pi);
    const members = (this.members.get(subnet) ?? []).filter(({ role }) => role !== "left");
    if (members.length === 0) return [];

    members.sort((left, right) => compareTexts(nameOf(left), nameOf(right)));
    const common = {
      subnet,
      partly: !isSweptWhole(subnet),
      nodes: members.map(({ pi }) => pi),
      node_names: members.map(nameOf),
    };

    const working = this.findWorkingMembers(subnet);
    const scanners = working.filter(({ role }) => role === "scanning");
    if (scanners.length === 0) {
      const found = UNSCANNED_STATES.find(([role]) =>
        working.some((member) => member.role === role),
      );
      return [{ ...common, state: found?.[1] ?? "no-pi", scanned_by: null, scanned_by_name: null }];
    }

    return scanners.map((scanner) => ({
      ...common,
      ...describeProgress(scanner),
      scanned_by: scanner.pi,
      scanned_by_name: nameOf(scanner),
    }));
  }

  private findWorkingMembers(subnet: string): readonly SubnetMember[] {
    const working =
      this.workingMembers.get(subnet) ??
      (this.members.get(subnet) ?? []).filter(
        ({ pi, role }) => role !== "left" && role !== "deaf" && this.isInContact(pi),
      );
    this.workingMembers.set(subnet, working);
    return working;
  }
}
