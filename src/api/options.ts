import type { FeatureContext } from "#feature/feature";
import type { AccessFacts } from "./auth/access-facts.ts";
import type { RequestGate } from "./http/request-gate.ts";

export interface ApiOptions {
  /** `host:port`. With port 0 the system chooses one; empty serves only HTTPS. */
  readonly listen: string;
  readonly secure?: HttpsListener | undefined;
  /** Also answers at this port if it may, and no other program does. */
  readonly shortPort?: number | undefined;
  /** Host names to accept beside the machine's own and `access.host_names`. */
  readonly hosts: readonly string[];
  /** The built dashboard. Without it, `/` says how to build it. */
  readonly staticDir?: string | undefined;
  /** For the socket file of commands on this machine. Without it there is none. */
  readonly dataDir?: string | undefined;
  /** The node with its features, whose operations and live lists the API serves. */
  readonly context: FeatureContext;
  readonly facts: AccessFacts;
  /** Holds requests back until the features run. Without it, requests are served at once. */
  readonly gate?: RequestGate | undefined;
  /** Whether this Pi was removed from its office. All requests then get the removal notice. */
  isRemoved?(): boolean;
}

export interface HttpsListener {
  /** `host:port`. */
  readonly listen: string;
  /** The certificate with its chain, and its private key, in PEM. */
  readonly credentials: { readonly cert: string; readonly key: string };
}
