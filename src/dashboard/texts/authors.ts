// Names the author of a change in the same way on every page.

import type { TFunction } from "i18next";
import { isUnnamedAdministrator, SOMEONE } from "#office/network/shared/unnamed-authors";
import { isIpAddress } from "#office/network/shared/visitor-address";
import type { AnyTargetDocument } from "#office/rooms/schemas";

/**
 * Returns who set a target, in the user's language. The Pi identifies visitors by an English phrase
 * or by an IP address. We call them "visitor", because addresses only belong in the log.
 */
export function whoSet(
  { who, phone_of: owner, anonymous }: Pick<AnyTargetDocument, "who" | "phone_of" | "anonymous">,
  t: TFunction<"common">,
): string {
  if (owner !== undefined) return t("phoneOf", { owner });
  if (isUnnamedAdministrator(who)) return t("anAdministrator");
  if (who === SOMEONE) return t("someone");
  return anonymous || isIpAddress(who) ? t("visitor") : who;
}
