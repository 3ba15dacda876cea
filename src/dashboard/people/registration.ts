// Registers phones and laptops to people, and keeps them registered when their private MAC address
// changes.
//
// Each registration has a secret code, with which the device can later prove who it belongs to. The
// Pi stores this code in a cookie that scripts can't read, and that Safari doesn't delete after a
// week.

import { isSameName } from "#base/text/name";
import type { CallerDocument } from "#office/people/schemas";
import { CODE_DIGITS, codeOf } from "#office/people/shared/phone-code";
import { isSignedIn } from "../connection/credential.ts";
import { fetchWithCookie, send, sendIfAllowed, type WriteResult } from "../connection/requests.ts";
import { ownDevice, restoredName } from "./own-device.ts";

export const CONFLICT = 409;
/**
 * The pauses between retries. The first requests from a phone that has just joined the Wi-Fi can
 * fail, because the Pis haven't seen the phone yet.
 */
const RETRY_PAUSES_MS = [5_000, 30_000];
/** How many MAC addresses a phone keeps besides its current one, for other Wi-Fi networks. */
const OTHER_ADDRESSES_MAX = 7;

type FormerRegistration = NonNullable<CallerDocument["former"]>;

/** A code from the cookie that a Pi has refused. The page does not offer it again. */
let refusedCode: string | undefined;
let latestAttempt = 0;
let isChecking = false;
let retryTimer: ReturnType<typeof setTimeout> | undefined;

/** Generates a random registration code. */
export function newCode(): string {
  return codeOf(crypto.getRandomValues(new Uint32Array(CODE_DIGITS)));
}

/** Returns the API path of a person. */
export function personPath(person: string): string {
  return `/v1/people/${encodeURIComponent(person)}`;
}

/** Returns the API path for registering or removing one of a person's devices. */
export function phonePath(person: string, mac: string, code?: string): string {
  return `${personPath(person)}/hosts/${mac}${code === undefined ? "" : `?code=${code}`}`;
}

/** Returns the registered spelling of a typed name, or undefined if no one has that name. */
export function knownName(typed: string, names: readonly string[]): string | undefined {
  return names.find((name) => isSameName(name, typed));
}

/** Asks the Pi which device this is, and updates `ownDevice`. The response renews the cookie. */
export async function findOwnDevice(): Promise<WriteResult<CallerDocument>> {
  const attempt = ++latestAttempt;
  const answer = (await fetchWithCookie("/v1/me")) as WriteResult<CallerDocument>;
  const lookup = answer.ok ? { ...answer, document: withoutRefusedCode(answer.document) } : answer;
  // Don't let a slow response overwrite that of a later lookup.
  if (attempt === latestAttempt) ownDevice.set(lookup);
  return lookup;
}

function withoutRefusedCode(device: CallerDocument): CallerDocument {
  const { former, ...rest } = device;
  return former?.code === refusedCode ? rest : device;
}

/**
 * Registers this device again, with the name and the code from its cookie (`former`). It uses
 * `sendIfAllowed`, which unlike `send` never opens the sign-in dialog.
 */
export async function registerAgain(
  device: CallerDocument,
  former: FormerRegistration,
): Promise<WriteResult> {
  const result = await sendIfAllowed("PUT", phonePath(former.person, device.mac, former.code));
  if (!result.ok && result.status === CONFLICT) refusedCode = former.code;

  if (result.ok) await dropOldestAddresses(former.person);
  return result;
}

/** Removes old MAC addresses, which would pile up for a phone that rotates its address. */
async function dropOldestAddresses(person: string): Promise<void> {
  const lookup = await findOwnDevice();
  const others = (lookup.ok && lookup.document.other_addresses) || [];
  for (const mac of others.slice(OTHER_ADDRESSES_MAX)) {
    await sendIfAllowed("DELETE", phonePath(person, mac));
  }
}

/**
 * Unregisters all MAC addresses of this device. The current address is removed last, because it
 * proves to the Pi that the requests come from the owner.
 */
export async function removeDevice(device: CallerDocument, person: string): Promise<WriteResult> {
  for (const mac of device.other_addresses ?? []) {
    const result = await send("DELETE", phonePath(person, mac));
    if (!result.ok) return result;
  }
  return send("DELETE", phonePath(person, device.mac));
}

/**
 * Renews the cookie, and registers the phone again if its private MAC address has changed. Retries
 * after each of `pausesMs` while the lookup fails or a private address has no owner.
 */
export function keepRegistration(pausesMs: readonly number[] = RETRY_PAUSES_MS): void {
  if (isChecking) return;

  isChecking = true;
  clearTimeout(retryTimer);

  void restoreName().finally(() => {
    isChecking = false;
    const [pauseMs, ...laterMs] = pausesMs;
    const lookup = ownDevice.value;
    const isSettled = lookup?.ok && (lookup.document.person || !lookup.document.private_address);
    if (isSettled || pauseMs === undefined) return;
    retryTimer = setTimeout(() => keepRegistration(laterMs), pauseMs);
  });
}

async function restoreName(): Promise<void> {
  const lookup = await findOwnDevice();
  // Skip this for an administrator, because the Pi wouldn't check the code in their request.
  if (!lookup.ok || !lookup.document.private_address || isSignedIn()) return;

  // If the former address is no longer registered, someone removed the phone on purpose.
  const { former } = lookup.document;
  if (former?.mac === undefined) return;

  const result = await registerAgain(lookup.document, former);
  await findOwnDevice();
  if (result.ok) restoredName.set(former.person);
}
