// Starts and ends an administrator's session.

import type { NewSessionDocument } from "#office/access/schemas";
import type { StorageArea } from "../browser/storage.ts";
import { areaOf, credential, forgetCredential, keepCredential } from "./credential.ts";
import {
  fetchIfTrusted,
  NO_ANSWER,
  type RequestOptions,
  resultOf,
  type WriteResult,
  whileRenewing,
} from "./requests.ts";
import { RETRY_MS } from "./user.ts";

/** A Pi that slows down guessing can let a sign-in wait for 40 seconds. */
const ANSWER_MS_MAX = 60_000;
/** Enough for the page to fail over to another Pi. */
const SIGN_OUT_ATTEMPTS = 10;

interface Account {
  readonly name: string;
  readonly password: string;
}

/** Signs in to the office with this id. A session in `localStorage` lasts 30 days. */
export function signIn(office: string, account: Account, area: StorageArea): Promise<WriteResult> {
  const body = { ...account, stay_signed_in: area === "localStorage" };
  return startSession(office, "/v1/sessions", { body }, area);
}

/** Creates the first administrator and signs in. Only the Pi in the setup link knows the code. */
export function setUp(office: string, account: Account, code: string): Promise<WriteResult> {
  const request = { body: { ...account, code }, origin: location.origin };
  return startSession(office, "/v1/setup", request, "sessionStorage");
}

/** Changes the user's own password. That ends the session, so it signs in again. */
export function changeOwnPassword(
  { id, name, password }: Account & { readonly id: string },
  currentPassword: string,
): Promise<WriteResult> {
  return whileRenewing(async (session) => {
    const body = { password, current_password: currentPassword };
    const request = { method: "PUT", body, signal: timeLimit() } as const;
    const path = `/v1/administrators/${id}/password`;
    const changed = await resultOf(fetchIfTrusted(session, path, request));
    if (!changed.ok) return changed;

    // If this fails, the password has still changed, and the page says that the session has ended.
    await signIn(session.office, { name, password }, areaOf(session) ?? "sessionStorage");
    return changed;
  });
}

/** Deletes the session from this browser at once, and then ends it on the Pis. */
export async function signOut(): Promise<void> {
  const session = credential.value;
  if (session?.kind !== "session") return;

  forgetCredential(session);
  for (let attempt = 0; attempt < SIGN_OUT_ATTEMPTS; attempt++) {
    const request = fetchIfTrusted(session, "/v1/sessions/current", { method: "DELETE" });
    const result = await resultOf(request);
    if (result.ok || result.status !== NO_ANSWER) return;

    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

async function startSession(
  office: string,
  path: string,
  options: RequestOptions,
  area: StorageArea,
): Promise<WriteResult> {
  const request = { ...options, method: "POST", signal: timeLimit() } as const;
  const result = await resultOf<NewSessionDocument>(fetchIfTrusted({ office }, path, request));
  if (result.ok) keepCredential({ kind: "session", token: result.document.token, office }, area);
  return result;
}

/** Other requests end with the live socket, which the Pi closes when the password changes. */
function timeLimit(): AbortSignal {
  const request = new AbortController();
  setTimeout(() => request.abort(), ANSWER_MS_MAX);
  return request.signal;
}
