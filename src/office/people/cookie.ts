// The cookie in which a browser remembers its phone's registration, so that the phone is still
// recognised after its MAC address changes.
//
// The Pi sets the cookie, because Safari deletes anything that a script has stored after seven days
// without a visit (https://webkit.org/tracking-prevention/).

import * as v from "valibot";
import { isPrivateMac } from "#base/mac";
import { DAY_MS, SECOND_MS } from "#base/time/time";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ownersByMac } from "../network/owners.ts";
import { personName, phoneCode } from "../network/schemas.ts";
import { phoneTable } from "../network/tables.ts";
import { isSamePerson, phonesOf } from "./phones.ts";
import type { CallerDocument } from "./schemas.ts";

const COOKIE_NAME = "watercooler_phone";
/** The longest lifetime that browsers allow. Each visit renews the cookie. */
const MAX_AGE_S = (400 * DAY_MS) / SECOND_MS;

const cookieSchema = v.object({
  person: personName,
  mac: v.string(),
  /** The eight digits that let someone register another device under this person's name. */
  code: phoneCode,
  /** The result of `findOtherAddresses`, separated by spaces. */
  others: v.exactOptional(v.string()),
});
type PhoneCookie = v.InferOutput<typeof cookieSchema>;

/** Returns the value for the `Set-Cookie` header. */
export function cookieFor(registration: PhoneCookie): string {
  const value = new URLSearchParams(registration);
  return `${COOKIE_NAME}=${value}; Max-Age=${MAX_AGE_S}; Path=/v1; HttpOnly; SameSite=Strict`;
}

/**
 * Returns the registration that a cookie's code belongs to. Anyone can make up a cookie, so a wrong
 * code reveals nothing about the name or the address in it. Callers must limit the guesses.
 */
export function formerRegistration(
  replica: Replica,
  { person, mac, code }: PhoneCookie,
): CallerDocument["former"] {
  const phone = phoneTable.get(replica, mac);
  if (phone?.code === code) return { person: phone.person, mac, code };

  // The address is no longer registered, but the person's other devices may have the same code.
  const other = phonesOf(replica, person).find(({ value }) => value.code === code);
  return other && { person: other.value.person, code };
}

/**
 * Returns the phone's other MAC addresses that are still registered to the owner of `mac`, the most
 * recently used first. A phone has a different private address on each Wi-Fi network, and only its
 * cookie links them.
 */
export function findOtherAddresses(replica: Replica, mac: string, header: unknown): string[] {
  const cookie = parseCookie(header);
  if (cookie === undefined) return [];

  const owners = ownersByMac(replica);
  const remembered = new Set([cookie.mac, ...(cookie.others?.split(" ") ?? [])]);
  return [...remembered].filter(
    (other) =>
      other !== mac && isPrivateMac(other) && isSamePerson(owners.get(other), owners.get(mac)),
  );
}

/** Reads the registration from a `Cookie` header. Don't trust it, as anyone can forge one. */
export function parseCookie(header: unknown): PhoneCookie | undefined {
  const text = new RegExp(`(?:^|;)\\s*${COOKIE_NAME}=([^;]*)`).exec(String(header))?.[1];
  const cookie = v.safeParse(cookieSchema, Object.fromEntries(new URLSearchParams(text)));
  return cookie.success ? cookie.output : undefined;
}
