// The session or API token that this page sends with its requests, and where the browser keeps it.

import { Shared } from "../browser/shared.ts";
import { readStored, store } from "../browser/storage.ts";

/** An administrator's session, or the API token of a share link. */
export interface StoredToken {
  readonly kind: "session" | "token";
  readonly token: string;
  /** The id of the office that it belongs to. */
  readonly office: string;
  /** Whether the user chose to stay signed in for 30 days instead of 12 hours. */
  readonly staysSignedIn?: boolean;
}

const kept = { session: readCredential("session"), token: readCredential("token") };

/** The credential in use. A session comes before a share link. */
export const credential = new Shared(kept.session ?? kept.token);

/** The credentials that a Pi has refused. They stay stored, because that Pi may be behind. */
export const refused = new Shared<readonly StoredToken[]>([]);
refused.listen(chooseCredential);

/** The open sign-in dialog. With a setup code, it creates the first administrator. */
export const signInRequest = new Shared<{ readonly setupCode?: string } | undefined>(undefined);

// The browser sends this event to the other tabs, so that they sign in and out together.
window.addEventListener("storage", ({ key }) => {
  if (key !== storageKey("session")) return;

  kept.session = readCredential("session");
  refused.set(refused.value.filter(({ kind }) => kind !== "session"));
  if (isSignedIn()) signInRequest.set(undefined);
});

export function isSignedIn(): boolean {
  return credential.value?.kind === "session";
}

/** Opens the sign-in dialog, and waits until the user has signed in or closed it. */
export function askToSignIn(): Promise<void> {
  signInRequest.set({ ...signInRequest.value });
  return new Promise((resolve) => {
    const stop = signInRequest.listen((request) => {
      if (request !== undefined) return;
      stop();
      resolve();
    });
  });
}

/** Stores a credential that a Pi has accepted, in place of the former one of its kind. */
export function keepCredential(accepted: StoredToken): void {
  const { kind } = accepted;
  store(storageKey(kind), accepted);
  kept[kind] = accepted;
  refused.set(refused.value.filter((one) => one.kind !== kind));
}

/** Deletes a credential from this browser. A newer one that another tab has stored stays. */
export function forgetCredential(old: StoredToken): void {
  if (readCredential(old.kind)?.token === old.token) store(storageKey(old.kind), undefined);
  if (kept[old.kind] === old) kept[old.kind] = undefined;
  refused.set(refused.value.filter((one) => one !== old));
}

/** Stops using a credential until a Pi accepts it again. */
export function noteRefusal(old: StoredToken): void {
  if (credential.value === old) refused.set([...refused.value, old]);
}

function chooseCredential(): void {
  const next = [kept.session, kept.token].find((one) => one && !refused.value.includes(one));
  if (next !== credential.value) credential.set(next);
}

function readCredential(kind: StoredToken["kind"]): StoredToken | undefined {
  const { token, office, staysSignedIn } = Object(readStored(storageKey(kind)));
  if (typeof token !== "string" || typeof office !== "string") return undefined;
  return { kind, token, office, staysSignedIn: staysSignedIn === true };
}

function storageKey(kind: StoredToken["kind"]): string {
  return `watercooler.${kind}`;
}
