import type { TFunction } from "i18next";
import { RECOVERY_NAME } from "#base/text/recovery-name";

/** The author of a change in the reader's language. Names of people stay as they are. */
export function authorName(name: string, t: TFunction<"common">): string {
  return name === RECOVERY_NAME ? t("theRecoveryKey") : name;
}
