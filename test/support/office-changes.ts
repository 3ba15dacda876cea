import { ruleChange } from "#office/settings/changes";

/** A rule that follows the target, so that each room with a thermometer offers one. */
export const TARGET_RULE = ruleChange("too-warm", {
  kind: "temperature",
  above_target: 10,
  say: "It is much warmer than you wanted.",
});
