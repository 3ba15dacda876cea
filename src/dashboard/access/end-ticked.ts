// Sends the requests that end the items which the user has ticked in a `FullAccessList`.
//
// Their order matters. A ticked Pi counts as lost, and removing a lost Pi replaces the office's
// certificate, after which an HTTPS page can't send requests until it is reloaded.

import type { FullAccessDocument } from "#trust/members/schemas";
import { type FailedRequest, send, type WriteResult } from "../connection/requests.ts";
import type { Read } from "../connection/use-read.ts";
import type { Fields } from "../forms/forms.tsx";

type Item = FullAccessDocument;

const NOT_FOUND = 404;

const COLLECTIONS: Record<Item["kind"], string> = {
  administrator: "/v1/administrators",
  session: "/v1/sessions",
  token: "/v1/tokens",
  "join-code": "/v1/join-codes",
  pi: "/v1/nodes",
};

export function endsByDefault({ on_removal }: Item): boolean {
  return on_removal === "ends" || on_removal === "ends-unless-kept";
}

export function hasTickedPi(list: Read<Item[]>, ticked: Fields): boolean {
  return pathsToDelete(list, ticked).pis.length > 0;
}

/** Ends the ticked items, and stops at the first failure. */
export function endTicked(list: Read<Item[]>, ticked: Fields): Promise<WriteResult> {
  const { others, pis } = pathsToDelete(list, ticked);
  return deleteAll([...others, ...pis]);
}

/**
 * Ends the ticked items, and removes the administrator or Pi at `path`. The dialog disappears with
 * that removal, so a later failure is returned as the document of a successful result.
 */
export async function removeWithTicked(
  list: Read<Item[]>,
  ticked: Fields,
  path: string,
): Promise<WriteResult<FailedRequest | undefined>> {
  const { others, pis } = pathsToDelete(list, ticked);
  // Nothing can follow the removal of the user's own account, or of the page's own Pi.
  const endsOwnAccess = list.data?.some((item) => item.is_in_use && item.on_removal === "ends");

  const before = await deleteAll(endsOwnAccess ? [...others, ...pis] : others);
  if (!before.ok) return before;

  const removal = await send("DELETE", path);
  if (!removal.ok) return removal;

  const after = await deleteAll(endsOwnAccess ? [] : pis);
  return { ok: true, document: after.ok ? undefined : after };
}

/** Leaves out the items that the planned removal ends anyway. */
function pathsToDelete(list: Read<Item[]>, ticked: Fields) {
  const items = (list.data ?? []).filter((item) => item.id in ticked && !endsByDefault(item));
  const pathOf = ({ kind, id }: Item) => `${COLLECTIONS[kind]}/${id}`;
  const pis = items.filter(({ kind }) => kind === "pi").map(pathOf);

  return {
    others: items.filter(({ kind }) => kind !== "pi").map(pathOf),
    // Reporting the last Pi as lost is enough, because that protects the office from all of them.
    pis: pis.map((path, index) => (index === pis.length - 1 ? `${path}?lost=yes` : path)),
  };
}

async function deleteAll(paths: readonly string[]): Promise<WriteResult> {
  for (const path of paths) {
    // An item may already have ended together with an earlier one.
    const result = await send("DELETE", path);
    if (!result.ok && result.status !== NOT_FOUND) return result;
  }
  return { ok: true, document: undefined };
}
