import type { NodeId } from "../../base/id.ts";
import { isInSubnet } from "../../base/ip.ts";
import type { Hash } from "../../base/rendezvous.ts";
import { rendezvous } from "../../base/rendezvous.ts";
import { MINUTE_MS, type Millis, SECOND_MS } from "../../base/time/time.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import { ONLY } from "../../mesh/tables/keys.ts";
import { silentNodes } from "../nodes/contact.ts";
import type { Neighbours } from "./neighbours.ts";
import { deviceViews, unseenMs } from "./network.ts";
import type { PresenceSpans } from "./people.ts";
import { ownersByMac } from "./phones.ts";
import { lansTable } from "./tables.ts";

export interface DeviceProbeParts extends PresenceSpans {
  readonly hash: Hash;
  readonly neighbours: Pick<Neighbours, "lans" | "probe">;
}

/** Probes of one node at once; with a round every 15 s that is one in 2 s. A guess. */
const PROBES_PER_LOOK_MAX = 8;
const LOOK_MS_MAX = 15 * SECOND_MS;
const LOOK_MS_MIN = SECOND_MS / 2;
/**
 * Number of rounds until `away_after`. All five probes are in the second half, so each gets several
 * rounds.
 */
const LOOKS_UNTIL_AWAY = 40;

/**
 * Probes registered devices that are silent, before their owners count as away: sleeping phones
 * drop out of neighbour tables. The nodes agree on who probes without any messages (`probeAt`).
 */
export class DeviceProbe {
  /** The number of the last probe by any node, by MAC. */
  private readonly done = new Map<string, number>();

  constructor(
    private readonly context: NodeContext,
    private readonly parts: DeviceProbeParts,
  ) {}

  start(): void {
    const { mesh } = this.context;
    const { awayAfterMs } = this.parts;
    this.writeLans();
    const lookMs = Math.max(LOOK_MS_MIN, Math.min(LOOK_MS_MAX, awayAfterMs / LOOKS_UNTIL_AWAY));
    mesh.every(lookMs, () => this.probeDue());
  }

  private probeDue(): void {
    this.writeLans();
    const { self, replica, clock } = this.context;
    const { keepMs, hash, neighbours } = this.parts;
    const nowMs = clock.monotonicMs();
    const turns = this.turns(nowMs);
    if (turns.size === 0) return;
    const reach = this.reach(nowMs);
    let left = PROBES_PER_LOOK_MAX;
    const views = deviceViews(replica, keepMs, nowMs);
    const current = new Map(views.map(({ mac, ips }) => [mac, ips]));
    for (const [mac, turn] of turns) {
      const ips = current.get(mac) ?? [];
      const probe = probeAt(turn, { mac, ips, reachedBy: reach }, hash);
      if (probe?.node === self) {
        if (left === 0) continue;
        left -= 1;
        neighbours.probe(probe.ip);
      }
      this.done.set(mac, turn);
    }
  }

  /** Registered devices that no node saw recently, with the number of the probe that is due. */
  private turns(nowMs: Millis): ReadonlyMap<string, number> {
    const { replica } = this.context;
    const { awayAfterMs, keepMs } = this.parts;
    const turns = new Map<string, number>();
    const silent = new Set<string>();
    for (const mac of ownersByMac(replica).keys()) {
      const ageMs = unseenMs(replica, mac, nowMs);
      const turn = ageMs > keepMs ? undefined : turnAt(ageMs, awayAfterMs);
      if (turn === undefined) continue;
      silent.add(mac);
      if (this.done.get(mac) !== turn) turns.set(mac, turn);
    }
    for (const mac of this.done.keys()) if (!silent.has(mac)) this.done.delete(mac);
    return turns;
  }

  /** Finds the living nodes that can reach an address. */
  private reach(nowMs: Millis): (ip: string) => readonly NodeId[] {
    const { self, replica } = this.context;
    const silent = new Set(silentNodes(replica, self, nowMs));
    const living = lansTable.rows(replica).filter(({ origin }) => !silent.has(origin));
    // The address comes from another node. A zone in it could name any interface.
    const reaches = (ip: string) => (lan: string) => !ip.includes("%") && isInSubnet(ip, lan);
    return (ip) =>
      living.flatMap(({ origin, value }) => (value.lans.some(reaches(ip)) ? origin : []));
  }

  private writeLans(): void {
    const { context } = this;
    const stored = lansTable.get(context.replica, context.self, ONLY)?.lans ?? [];
    const lans = [...this.parts.neighbours.lans()];
    if (lans.length === 0) lansTable.delete(context, ONLY);
    else if (lans.join() !== stored.join()) lansTable.set(context, ONLY, { lans });
  }
}

/** Probing begins when a device was not seen for this part of `away_after`. */
const FIRST_TURN = 1 / 2;
/** Probes before the owner counts as away, because sleeping phones miss some. A guess. */
const TURNS_UNTIL_AWAY = 5;
/** Longest pause between probes, so that a device that comes back is found within it. A guess. */
const PAUSE_MS_MAX = 15 * MINUTE_MS;

/**
 * The number of the current probe for a device that was not seen for `ageMs`. Undefined before the
 * first. There are five until `awayAfterMs`, then the pauses double up to 15 minutes.
 */
export function turnAt(ageMs: Millis, awayAfterMs: Millis): number | undefined {
  let beginsMs = awayAfterMs * FIRST_TURN;
  if (ageMs < beginsMs) return undefined;
  let pauseMs = (awayAfterMs - beginsMs) / TURNS_UNTIL_AWAY;
  const pauseMsMax = Math.max(pauseMs, PAUSE_MS_MAX);
  let turn = 0;
  while (ageMs >= beginsMs + pauseMs && pauseMs < pauseMsMax) {
    beginsMs += pauseMs;
    turn += 1;
    if (turn >= TURNS_UNTIL_AWAY) pauseMs = Math.min(pauseMs * 2, pauseMsMax);
  }
  return turn + Math.floor((ageMs - beginsMs) / pauseMs);
}

/** A silent device, and the nodes that can reach its addresses. */
export interface SilentDevice {
  readonly mac: string;
  /** The last known address first. */
  readonly ips: readonly string[];
  /** The living nodes with an address in the same subnet. */
  reachedBy(ip: string): readonly NodeId[];
}

/**
 * Which node probes which address. Undefined if no node can. All nodes with the same entries agree,
 * so there is one probe however many nodes there are. The nodes take turns, in case one is
 * restarting. So do the newest IPv4 and IPv6 addresses; older IPv6 addresses are often out of use.
 */
export function probeAt(turn: number, device: SilentDevice, hash: Hash) {
  const reached = device.ips
    .map((ip) => ({ ip, nodes: device.reachedBy(ip) }))
    .filter(({ nodes }) => nodes.length > 0);
  const newest = (isOf: (ip: string) => boolean) => reached.find(({ ip }) => isOf(ip)) ?? [];
  const ways = [newest((ip) => !ip.includes(":")), newest((ip) => ip.includes(":"))].flat();
  const nodes = Math.max(1, ...ways.map((way) => way.nodes.length));
  // Otherwise, with an even number of nodes, each would always probe the same family.
  const shift = nodes % ways.length === 0 ? Math.floor(turn / nodes) : 0;
  const way = ways[(turn + shift) % ways.length];
  if (way === undefined) return undefined;
  const ranked = rendezvous(device.mac, way.nodes, hash);
  const node = ranked[turn % ranked.length];
  return node === undefined ? undefined : { node, ip: way.ip };
}
