// The key that signs this page's requests. An administrator's key is never stored, because anybody
// on the network can take the office's name and read the browser's storage. A link can do little.

import { Shared } from "../browser/shared.ts";
import { readStored, store } from "../browser/storage.ts";

const LINK_STORAGE = "watercooler.link";

interface OwnKey {
  readonly of: "administrator" | "link";
  readonly secret: string;
  /** The office that a password was entered for. A hacked Pi may name another one later. */
  readonly office?: string;
}

export const ownKey = new Shared(storedLink());

/** The kind of key that a Pi has refused, until the user has read about it. */
export const refusedKey = new Shared<OwnKey["of"] | undefined>(undefined);

interface SignInRequest {
  readonly setupCode?: string;
  /** Opens the form for the owner's new password. */
  readonly for?: "password";
  done?(): void;
}

/** The open dialog. With a setup code it makes the first owner, else it signs somebody in. */
export const signInRequest = new Shared<SignInRequest | undefined>(undefined);

export function isSignedIn(): boolean {
  return ownKey.value?.of === "administrator";
}

/** Opens the dialog, and waits until the user has signed in or closed it. */
export function askToSignIn(): Promise<void> {
  const earlier = signInRequest.value;
  return new Promise((resolve) => {
    const done = () => {
      earlier?.done?.();
      resolve();
    };
    signInRequest.set({ ...earlier, done });
  });
}

export function signOut(): void {
  ownKey.set(storedLink());
}

/** Goes on without a key that a Pi has refused. A link stays stored: that Pi may be behind. */
export function dropKey(refused: OwnKey): void {
  if (ownKey.value !== refused) return;
  refusedKey.set(refused.of);
  ownKey.set(refused.of === "link" ? undefined : storedLink());
}

export function retryStoredLink(): void {
  if (ownKey.value === undefined) ownKey.set(storedLink());
}

/** Keeps a link in this browser. An administrator stays signed in, and has it after a reload. */
export function storeLink(secret: string): void {
  store(LINK_STORAGE, secret);
}

export function forgetLink(): void {
  store(LINK_STORAGE, undefined);
  if (ownKey.value?.of === "link") ownKey.set(undefined);
}

/**
 * Takes a link's secret out of the address, so that no bookmark gets it. A setup code stays until
 * its dialog closes, because a phone may reload the page while its user writes the password down.
 */
export function takeSecretFromAddress(): void {
  const [, kind, secret = ""] = /^#(link|setup)=(.*)/.exec(location.hash) ?? [];
  if (kind === undefined) return;
  const clear = () => history.replaceState(history.state, "", location.pathname + location.search);
  if (kind === "setup") signInRequest.set({ setupCode: secret, done: clear });
  else {
    clear();
    storeLink(secret);
    refusedKey.set(undefined);
    ownKey.set({ of: "link", secret });
  }
}

function storedLink(): OwnKey | undefined {
  const secret = readStored(LINK_STORAGE);
  return typeof secret === "string" ? { of: "link", secret } : undefined;
}
