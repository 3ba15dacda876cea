// Sends the requests that end the items which the user has ticked in a `FullAccessList`.
//
// Their order matters. A ticked Pi counts as lost, and removing a lost Pi replaces the office's
// certificate, after which an HTTPS page can't send requests until it is reloaded. So only the last
// request reports a loss, which protects the office from all the Pis that were removed before it.

import type { FullAccessDocument } from "#trust/members/schemas";
import { type FailedRequest, send, type WriteResult } from "../connection/requests.ts";
import type { Read } from "../connection/use-read.ts";
import type { Fields } from "../forms/forms.tsx";

type Item = FullAccessDocument;

const NOT_FOUND = 404;
const REMOVAL_MS_MAX = 30_000;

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

/** Whether the user has ticked a Pi while removing their own account. Both would have to come last. */
export function hasTwoLastRequests(list: Read<Item[]>, ticked: Fields): boolean {
  const endsOwnAccess = list.data?.some((item) => item.is_in_use && item.on_removal === "ends");
  return endsOwnAccess === true && pathsToDelete(list, ticked).pis.length > 0;
}

/** Ends the ticked items, and stops at the first failure. */
export function endTicked(list: Read<Item[]>, ticked: Fields): Promise<WriteResult> {
  const { others, pis } = pathsToDelete(list, ticked);
  return deleteAll([...others, ...withLastAsLost(pis)]);
}

interface PiRemoval {
  readonly id: string;
  readonly lost: "yes" | "no";
  readonly successor: string | undefined;
}

/** Ends the ticked items, and then removes a Pi. That comes last, because it may be the page's Pi. */
export async function removePiWithTicked(
  list: Read<Item[]>,
  ticked: Fields,
  { id, lost, successor }: PiRemoval,
): Promise<WriteResult> {
  const { others, pis } = pathsToDelete(list, ticked);
  const before = await deleteAll([...others, ...pis]);
  if (!before.ok) return before;

  const query = new URLSearchParams({ lost: pis.length > 0 ? "yes" : lost });
  if (successor !== undefined) query.set("successor", successor);

  // A Pi that removes itself closes the live socket, which would normally abort this request.
  const request = new AbortController();
  setTimeout(() => request.abort(), REMOVAL_MS_MAX);
  return send("DELETE", `/v1/nodes/${id}?${query}`, undefined, { signal: request.signal });
}

/**
 * Ends the ticked items, and removes the administrator at `path`. The dialog disappears with that
 * removal, so a later failure is returned as the document of a successful result.
 */
export async function removeAdministratorWithTicked(
  list: Read<Item[]>,
  ticked: Fields,
  path: string,
): Promise<WriteResult<FailedRequest | undefined>> {
  const { others, pis } = pathsToDelete(list, ticked);
  const before = await deleteAll(others);
  if (!before.ok) return before;

  const removal = await send("DELETE", path);
  if (!removal.ok) return removal;

  const after = await deleteAll(withLastAsLost(pis));
  return { ok: true, document: after.ok ? undefined : after };
}

/** Leaves out the items that the planned removal ends anyway. */
function pathsToDelete(list: Read<Item[]>, ticked: Fields) {
  const items = (list.data ?? []).filter((item) => item.id in ticked && !endsByDefault(item));
  const pathOf = ({ kind, id }: Item) => `${COLLECTIONS[kind]}/${id}`;
  return {
    others: items.filter(({ kind }) => kind !== "pi").map(pathOf),
    pis: items.filter(({ kind }) => kind === "pi").map(pathOf),
  };
}

function withLastAsLost(pis: readonly string[]): string[] {
  return pis.map((path, index) => (index === pis.length - 1 ? `${path}?lost=yes` : path));
}

async function deleteAll(paths: readonly string[]): Promise<WriteResult> {
  for (const path of paths) {
    // An item may already have ended together with an earlier one.
    const result = await send("DELETE", path);
    if (!result.ok && result.status !== NOT_FOUND) return result;
  }
  return { ok: true, document: undefined };
}
