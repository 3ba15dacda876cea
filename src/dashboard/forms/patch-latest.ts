// Optimistic concurrency for forms, so that two people who edit the same resource don't overwrite
// each other's changes.

import type { Values } from "#base/settings/values";
import { CHANGED_MEANWHILE, send, type WriteResult } from "../connection/requests.ts";

/** An attempt only fails if somebody else saves between its two requests. */
const ATTEMPTS_MAX = 3;

/**
 * Changes a resource without overwriting a change that the user has not seen.
 *
 * An ETag covers a whole resource, but a form should only complain about the fields that matter to
 * it. So this reads the latest document, lets the form judge it, and sends the patch with that
 * document's ETag.
 *
 * @param patchFor Returns the JSON Merge Patch for the latest document, or undefined to give up
 *   because of a conflicting change. The result then has the status `CHANGED_MEANWHILE`.
 */
export async function patchLatest<T>(
  path: string,
  patchFor: (latest: T) => Promise<Values | undefined> | Values | undefined,
): Promise<WriteResult<T>> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const latest = await send<T>("GET", path);
    if (!latest.ok) return latest;

    const patch = await patchFor(latest.document);
    if (patch === undefined) break;
    if (Object.keys(patch).length === 0) return latest;

    const result = await send<T>("PATCH", path, patch, { ifMatch: latest.etag });
    if (result.ok || result.status !== CHANGED_MEANWHILE) return result;
  }
  return { ok: false, status: CHANGED_MEANWHILE, detail: "" };
}
