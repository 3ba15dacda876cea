import type { Rule } from "#config/shared/rule";
import { READY_RULES } from "#office/settings/shared/ready-rules";

const { frost, leak, overheating } = READY_RULES;

/** The rules that an office keeps until someone deletes them by name. */
export const PROTECTIVE = { frost, leak, overheating };

export function withoutProtective(rules: readonly Rule[]): readonly Rule[] {
  return rules.filter(({ id = "" }) => !(id in PROTECTIVE));
}
