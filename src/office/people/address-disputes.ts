import { isIPv4 } from "node:net";
import { AGE_SLACK_MS } from "../../../firmware-bridge/src/network/neighbour.ts";
import {
  REPORT_AGAIN_MS,
  type SeenDevice,
} from "../../../firmware-bridge/src/network/neighbour-watch.ts";
import { groupBy } from "../../base/group-by.ts";
import { type Millis, SECOND_MS } from "../../base/time/time.ts";
import type { NodeContext } from "../../mesh/node-context.ts";
import {
  type AddressClaim,
  claimsOf,
  currentAddresses,
  type DeviceSighting,
  sightings,
} from "./network.ts";
import { networkOf } from "./person-room.ts";

/** The first pause after correcting a device's address. It doubles each time. A guess. */
const PAUSE_MS_MIN = SECOND_MS;

/**
 * Finds devices that the mesh shows at another address than the one this node just confirmed. That
 * happens when a device roams, gets an old address back, or after a network partition.
 *
 * Nodes never agree on a router, which has one MAC in several subnets. So each node corrects an
 * address less and less often, until it is as rare as the normal reports.
 */
export class AddressDisputes {
  private known: readonly AddressClaim[] | undefined;
  private byMac = new Map<string, readonly DeviceSighting[]>();
  private shown: ReadonlyMap<string, readonly string[]> = new Map();
  private readAtMs: Millis = 0;
  private readonly pauses = new Map<
    string,
    { readonly untilMs: Millis; readonly lastMs: Millis }
  >();

  constructor(private readonly context: NodeContext) {}

  /** All known addresses of devices. */
  claims(): readonly AddressClaim[] {
    const nowMs = this.context.clock.monotonicMs();
    // The ages in the cached list grow, so it is only valid for a moment.
    if (this.known !== undefined && nowMs - this.readAtMs < AGE_SLACK_MS) return this.known;
    const all = [...sightings(this.context.replica, nowMs)];
    this.byMac = groupBy(all, ({ mac }) => mac);
    this.known = all.flatMap(claimsOf);
    this.shown = currentAddresses(this.known);
    this.readAtMs = nowMs;
    return this.known;
  }

  reports(mac: string): readonly DeviceSighting[] {
    this.claims();
    return this.byMac.get(mac) ?? [];
  }

  clearCache(): void {
    this.known = undefined;
  }

  /** Whether this node should report the device now, to correct its address. */
  has({ mac, addresses, isShared }: SeenDevice): boolean {
    // Several devices answer there, so each node sees another address.
    if (isShared) return false;
    const claims = this.claims();
    const isDisputed = (["IPv4", "IPv6"] as const).some((family) => {
      const isOf = (ip: string) => isIPv4(ip) === (family === "IPv4");
      const mine = addresses.find(({ ip }) => isOf(ip));
      if (mine === undefined) return false;
      const all = this.shown.get(mac) ?? [];
      const shown = all.find(isOf);
      if (shown === mine.ip) return false;
      // A device uses several IPv6 addresses of one network at the same time.
      const isOneOfMany = family === "IPv6" && all.includes(mine.ip);
      if (isOneOfMany && shown && networkOf(shown) === networkOf(mine.ip)) return false;
      const rivals = claims.filter(
        (claim) => (claim.mac === mac && claim.ip === shown) || claim.ip === mine.ip,
      );
      return rivals.every(({ ageMs }) => ageMs > mine.confirmedMs + AGE_SLACK_MS);
    });
    return isDisputed && this.mayCorrect(mac);
  }

  private mayCorrect(mac: string): boolean {
    const nowMs = this.context.clock.monotonicMs();
    for (const [other, { untilMs }] of this.pauses) {
      if (nowMs - untilMs > REPORT_AGAIN_MS) this.pauses.delete(other);
    }
    const pause = this.pauses.get(mac);
    if (pause !== undefined && nowMs < pause.untilMs) return false;
    const lastMs = Math.min(REPORT_AGAIN_MS, pause === undefined ? PAUSE_MS_MIN : pause.lastMs * 2);
    this.pauses.set(mac, { untilMs: nowMs + lastMs, lastMs });
    return true;
  }
}
