// Recognises visitors who are only known by their IP address, for showing who made a change.

import { parseMac } from "#base/mac";

/** Whether the author of a change is an IP address, rather than a MAC address or a name. */
export function isIpAddress(who: string): boolean {
  // The pattern matches `192.168.1.20` and `fd00::1`, but a MAC address too.
  return /^[\da-f]*[.:][\d.:a-f]+$/.test(who) && parseMac(who) === undefined;
}
