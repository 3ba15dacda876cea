// A change that has not reached the remover's Pi ends with its signer's access (see
// `office/access/lost-changes.ts`). So every way to leave warns first.

import type { Change } from "#base/change";
import type { LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import type { NodeDocument } from "#office/nodes/schemas";
import type { Session } from "./access.ts";

export function deletesLink(changes: readonly Change[]): boolean {
  return changes.some(({ key, value }) => value === undefined && key.startsWith("link/"));
}

/** Names the Pis that are out of contact, and says what can be lost. Empty if there are none. */
export function contactWarning(pis: Iterable<NodeDocument>, language: LanguageCode): string {
  // A stopped Pi may have started again behind a cut.
  const names = [...pis].filter(({ state }) => state !== "alive").map(({ name }) => name);
  if (names.length === 0) return "";

  const t = textsIn(language, "leaving");
  return t("outOfContact", { count: names.length, names: names.sort().join(", ") });
}

/** The `contactWarning` of the session's Pi. Throws if that does not answer. */
export async function fetchContactWarning({ send }: Pick<Session, "send">, language: LanguageCode) {
  return contactWarning((await send("GET", "/v1/nodes")) as readonly NodeDocument[], language);
}
