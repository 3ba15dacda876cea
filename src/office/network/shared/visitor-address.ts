// Recognises visitors who are only known by their IP address, for showing who made a change.

import { parseMac } from "#base/mac";

/** Whether `who` is an IP address, rather than a MAC address or a name that a Pi made up. */
export function isIpAddress(who: string): boolean {
  return /^[\da-f]*[.:][\d.:a-f]+$/.test(who) && parseMac(who) === undefined;
}
