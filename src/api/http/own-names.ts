// Finds the names under which people can reach this machine. The Host check in
// `auth/origin-check.ts` accepts them without any configuration.

import { Resolver } from "node:dns/promises";
import { hostname } from "node:os";
import { isLinkLocal } from "#base/ip";
import { deleteWhere } from "#base/maps";
import { machineAddresses } from "#base/network/listen";
import { textOrEmpty } from "#base/optional-file";
import { type Clock, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/** How long to cache the machine's names and addresses, which can change with DHCP. */
const NAMES_KEPT_MS = 5 * SECOND_MS;
/** How often to repeat the reverse DNS lookups of this machine's addresses. */
const LOOKUP_MS = 5 * MINUTE_MS;
const DNS_TIMEOUT_MS = 2 * SECOND_MS;
/** Enough addresses for a Pi with Ethernet, Wi-Fi and containers. */
const LOOKUPS_MAX = 8;
const RESOLVER_SETTINGS = "/etc/resolv.conf";

/** This machine's own names and addresses, lower case. */
export interface OwnNames {
  readonly hostName: string;
  readonly addresses: readonly { readonly address: string; readonly internal: boolean }[];
  /** The search domains from DHCP, which other machines append to short host names. */
  readonly domains: readonly string[];
  /** The names that the network's DNS server has for the addresses. */
  readonly dnsNames: readonly string[];
}

/** The system calls that `OwnNamesReader` uses, so that tests can replace them. */
export interface OwnNamesParts {
  read(): Omit<OwnNames, "dnsNames">;
  /** Looks an address up. Rejects if it has no name. */
  reverse(address: string): Promise<readonly string[]>;
  cancel(): void;
}

/** Caches this machine's names. DNS lookups run in the background, so `current` never waits. */
export class OwnNamesReader {
  private names: OwnNames | undefined;
  private readMs: Millis = 0;
  /** The addresses of the last reverse lookup, joined with commas. */
  private lastAddressList = "";
  private lookedUpMs: Millis = 0;
  private readonly dnsNames = new Map<string, readonly string[]>();
  private readonly clock: Clock;
  private readonly parts: OwnNamesParts;

  constructor(clock: Clock, parts: OwnNamesParts = systemNames()) {
    this.clock = clock;
    this.parts = parts;
  }

  current(): OwnNames {
    const nowMs = this.clock.monotonicMs();
    if (this.names === undefined || nowMs - this.readMs >= NAMES_KEPT_MS) {
      const read = this.parts.read();
      this.lookUp(read.addresses, nowMs);
      this.names = { ...read, dnsNames: [...this.dnsNames.values()].flat() };
      this.readMs = nowMs;
    }
    return this.names;
  }

  close(): void {
    this.parts.cancel();
  }

  /** Starts reverse DNS lookups if the addresses have changed, or the last lookups are old. */
  private lookUp(candidates: OwnNames["addresses"], nowMs: Millis): void {
    const addresses = candidates
      .filter(({ address, internal }) => !internal && !isLinkLocal(address))
      .slice(0, LOOKUPS_MAX)
      .map(({ address }) => address);
    if (addresses.join() === this.lastAddressList && nowMs - this.lookedUpMs < LOOKUP_MS) return;

    this.lastAddressList = addresses.join();
    this.lookedUpMs = nowMs;
    deleteWhere(this.dnsNames, (_, known) => !addresses.includes(known));

    for (const address of addresses) {
      this.parts.reverse(address).then(
        (names) => {
          this.dnsNames.set(address, names.map(canonicalDomain));
          // Clear the cache, so that the next call of `current` includes the new names.
          this.names = undefined;
        },
        () => {
          // Many networks have no reverse DNS. Keep any names that we found earlier.
        },
      );
    }
  }
}

function systemNames(): OwnNamesParts {
  const resolver = new Resolver({ timeout: DNS_TIMEOUT_MS, tries: 1 });
  return {
    read: () => ({
      hostName: hostname().toLowerCase(),
      addresses: machineAddresses(),
      domains: searchDomains(textOrEmpty(RESOLVER_SETTINGS)),
    }),
    reverse: (address) => resolver.reverse(address),
    cancel: () => resolver.cancel(),
  };
}

/** Returns the domains from the last `search` or `domain` line, as resolv.conf(5) specifies. */
export function searchDomains(settings: string): readonly string[] {
  const lines = [...settings.matchAll(/^[ \t]*(?:search|domain)[ \t]+(.*)$/gm)];
  const [, domains = ""] = lines.at(-1) ?? [];
  return domains.split(/\s+/).map(canonicalDomain).filter(Boolean);
}

function canonicalDomain(name: string): string {
  return name.toLowerCase().replace(/\.$/, "");
}
