// Asks the Pis whether a token works: one from a share link, or one that a Pi has refused.

import type { AccessDocument } from "#office/access/schemas";
import { Shared } from "../browser/shared.ts";
import { readStored, store } from "../browser/storage.ts";
import { keepCredential, refused, type StoredToken, signInRequest } from "./credential.ts";
import { documentOf, fetchIfTrusted } from "./requests.ts";
import { ACCESS_PATH, askedOrigin, officeAt } from "./serving-pi.ts";

const SETUP_STORAGE = "watercooler.setup";
const API_TOKEN = /^wct_\w+$/;
const FIRST_PAUSE_MS = 1_000;
/** A Pi refuses tokens with an expiry date until it knows the time, and nobody reloads a wall. */
const PAUSE_MS_MAX = 30_000;

/** Whether the address had a token that the dashboard never takes from there. */
export const hasUnsuitableLink = new Shared(false);

let retryTimer: number | undefined;

/**
 * Takes a share link's token or a setup code out of the address, so that no bookmark gets it, and
 * keeps asking about refused credentials. It resolves when a token in the address has been checked.
 */
export function watchCredentials(): Promise<void> {
  refused.listen(() => retryRefusedAfter(FIRST_PAUSE_MS));

  // A phone may reload the page while its user is in the password manager.
  const setupCode = readStored(SETUP_STORAGE, "sessionStorage");
  if (typeof setupCode === "string") signInRequest.set({ setupCode });
  signInRequest.listen((request) => store(SETUP_STORAGE, request?.setupCode, "sessionStorage"));

  window.addEventListener("hashchange", takeSecretFromAddress);
  return takeSecretFromAddress();
}

async function takeSecretFromAddress(): Promise<void> {
  const [, kind, secret = ""] = /^#(token|setup)=(.*)/.exec(location.hash) ?? [];
  if (kind === undefined) return;

  history.replaceState(history.state, "", location.pathname + location.search);
  if (kind === "setup") signInRequest.set({ setupCode: secret });
  else if (API_TOKEN.test(secret)) await checkShareLink(secret);
  else hasUnsuitableLink.set(true);
}

/** Any website can open an address with a token, so only a working one replaces the stored one. */
async function checkShareLink(token: string): Promise<void> {
  const office = await officeAt(askedOrigin());
  if (office === undefined) return void setTimeout(() => checkShareLink(token), FIRST_PAUSE_MS);

  const offered = { kind: "token", token, office } as const;
  const role = await roleOf(offered);
  if (role === undefined) refused.set([...refused.value, offered]);
  else accept(offered, role);
}

function retryRefusedAfter(pauseMs: number): void {
  clearTimeout(retryTimer);
  if (refused.value.length === 0) return;

  retryTimer = window.setTimeout(() => {
    retryRefusedAfter(Math.min(2 * pauseMs, PAUSE_MS_MAX));
    for (const one of refused.value) void retry(one);
  }, pauseMs);
}

async function retry(old: StoredToken): Promise<void> {
  const role = await roleOf(old);
  if (role !== undefined && refused.value.includes(old)) accept(old, role);
}

function accept(working: StoredToken, role: AccessDocument["you"]["role"]): void {
  if (working.kind === "session") {
    keepCredential(working);
    signInRequest.set(undefined);
  } else if (role === "view" || role === "use") {
    keepCredential(working);
  } else {
    refused.set(refused.value.filter((one) => one !== working));
    hasUnsuitableLink.set(true);
  }
}

/** Undefined if the Pi refuses the credential or does not answer. */
async function roleOf(asked: StoredToken) {
  return (await documentOf<AccessDocument>(fetchIfTrusted(asked, ACCESS_PATH)))?.you.role;
}
