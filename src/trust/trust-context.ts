import type { FeatureContext } from "#feature/feature";
import type { Members } from "./members/members.ts";
import type { OpenedTrust } from "./open-trust.ts";

/** A node as the features of `trust` see it. */
export interface TrustContext extends FeatureContext {
  readonly trust: OpenedTrust;
  readonly members: Members;
}
