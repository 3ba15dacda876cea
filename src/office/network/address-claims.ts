// Finds the hosts that claim the same IP addresses. A host's view only depends on other hosts
// through its addresses, so a few hosts can be computed without the rest of the MAC-to-IP map.

/** The IP addresses that a Pi or a reporter has reported for a host. */
export interface AddressClaim {
  readonly mac: string;
  readonly ips: readonly string[];
}

/** Returns the MAC addresses of the hosts that were reported with any of these IP addresses. */
export function findClaimants(ips: ReadonlySet<string>, claims: readonly AddressClaim[]): string[] {
  return claims.filter((claim) => claim.ips.some((ip) => ips.has(ip))).map(({ mac }) => mac);
}

/**
 * Returns these hosts, and all others that are needed to decide which addresses they have.
 *
 * A host can lose an address to a rival. Whether that rival shows the address can depend on whether
 * it has lost its other addresses (see `mergeSources`), so the rival's own rivals are needed too.
 */
export function withRivals(
  macs: ReadonlySet<string>,
  claims: readonly AddressClaim[],
): ReadonlySet<string> {
  const direct = withDirectRivals(macs, claims);
  return direct.size === macs.size ? macs : withDirectRivals(direct, claims);
}

function withDirectRivals(macs: ReadonlySet<string>, claims: readonly AddressClaim[]) {
  const ips = new Set(claims.filter(({ mac }) => macs.has(mac)).flatMap((claim) => claim.ips));
  return new Set([...macs, ...findClaimants(ips, claims)]);
}
