// Collects the users and parts that the running features declare.

import type { FeatureContext } from "#feature/feature";
import type { Part, User } from "#feature/reference";

/** Returns all users, or only those that get the alert `reference-broken`. */
export function listUsers({ features, replica }: FeatureContext, which: "all" | "alerted"): User[] {
  return [...features].flatMap(([{ references = [] }, feature]) =>
    references.flatMap((reference) => {
      if (reference.role !== "users") return [];
      if (which === "alerted" && reference.isOnlyPreviewed) return [];
      return reference.list(replica, feature);
    }),
  );
}

export function listParts({ features, replica }: FeatureContext): Part[] {
  return [...features].flatMap(([{ references = [] }, feature]) =>
    references.flatMap((reference) =>
      reference.role === "parts" ? reference.list(replica, feature) : [],
    ),
  );
}
