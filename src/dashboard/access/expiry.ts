import { DAY_MS } from "#base/time/time";
import type { AccessDocument } from "#office/access/schemas";
import { fetchDocument } from "../connection/requests.ts";
import { ACCESS_PATH } from "../connection/serving-pi.ts";

/** The time in some days, in RFC 3339. Expiry goes by the office's clock, not the browser's. */
export async function expiryAfter(days: number): Promise<string> {
  const access = await fetchDocument<AccessDocument>(ACCESS_PATH);
  const nowMs = access === undefined ? Date.now() : Date.parse(access.time);
  return new Date(nowMs + days * DAY_MS).toISOString();
}
