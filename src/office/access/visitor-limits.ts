import { setNewest } from "#base/set-newest";
import type { Millis } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import type { CallingHost } from "#feature/caller";

/** Changes of one host: enough to try a few temperatures in each room. */
const DEVICE_BURST = 30;
const DEVICE_PER_SECOND = 0.1;
/** Changes of all unregistered hosts, because an attacker can make up addresses. */
const UNKNOWN_BURST = 200;
const UNKNOWN_PER_SECOND = 1;
const DEVICES_MAX = 1_024;

/** Limits how much visitors change. A flood from made-up addresses stops no registered phone. */
export class VisitorLimits {
  private readonly unknown = new TokenBucket(UNKNOWN_PER_SECOND, UNKNOWN_BURST);
  /** By MAC or IP address, in the order of the last change. */
  private readonly hosts = new Map<string, TokenBucket>();

  /** Counts changes; false if they are too many. Programs on this Pi have no address. */
  take(count: number, from: Partial<CallingHost>, nowMs: Millis): boolean {
    const address = from.mac ?? from.ip;
    if (address !== undefined) {
      const own = this.hosts.get(address) ?? new TokenBucket(DEVICE_PER_SECOND, DEVICE_BURST);
      setNewest(this.hosts, address, own, DEVICES_MAX);
      if (!own.take(count, nowMs)) return false;
    }
    return from.owner !== undefined || this.unknown.take(count, nowMs);
  }
}
