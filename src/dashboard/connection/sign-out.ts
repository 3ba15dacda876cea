// Ends an administrator's session. The browser stops using it at once, and then keeps asking the
// Pis to end it, for however long the connection is lost.

import { readStored, store } from "../browser/storage.ts";
import { credential, forgetCredential } from "./credential.ts";
import { fetchIfTrusted, isTemporary, resultOf } from "./requests.ts";
import { RETRY_MS } from "./user.ts";

/**
 * Holds the sessions that no Pi has ended yet, so that a reload doesn't forget them. They are still
 * valid, so they must not stay on a shared computer after the tab is closed.
 */
const ENDING_STORAGE = "watercooler.ending-sessions";

interface EndingSession {
  readonly office: string;
  readonly token: string;
}

export async function signOut(): Promise<void> {
  const session = credential.value;
  if (session?.kind !== "session") return;

  storeEnding([...readEnding(), session]);
  forgetCredential(session);
  await endOnPis(session);
}

/** Continues the sign-outs that a reload of the page has interrupted. */
export function resumeSignOuts(): void {
  for (const session of readEnding()) void endOnPis(session);
}

async function endOnPis(session: EndingSession): Promise<void> {
  const request = fetchIfTrusted(session, "/v1/sessions/current", { method: "DELETE" });
  const result = await resultOf(request);
  if (!result.ok && isTemporary(result)) return void setTimeout(endOnPis, RETRY_MS, session);

  storeEnding(readEnding().filter(({ token }) => token !== session.token));
}

function readEnding(): readonly EndingSession[] {
  const stored = readStored(ENDING_STORAGE, "sessionStorage");
  return (Array.isArray(stored) ? stored : []).filter(
    (session) => typeof session?.office === "string" && typeof session.token === "string",
  );
}

function storeEnding(sessions: readonly EndingSession[]): void {
  store(ENDING_STORAGE, sessions.length > 0 ? sessions : undefined, "sessionStorage");
}
