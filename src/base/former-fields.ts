// Lets the commands and the dashboard read the responses of a Pi that still runs version 0.6.0.

const CURRENT_NAMES = new Map([
  ["is_complete", "complete"],
  ["is_deleted", "deleted"],
  ["started", "started_at"],
]);

/**
 * Returns a parsed response, or each item of a list, with the current names for its fields. Nested
 * objects stay as they are, because their keys can be names that a user has chosen.
 */
export function renameFormerFields(document: unknown): unknown {
  if (Array.isArray(document)) return document.map(renameFormerFields);
  if (typeof document !== "object" || document === null) return document;

  return Object.fromEntries(
    Object.entries(document).map(([name, value]) => [CURRENT_NAMES.get(name) ?? name, value]),
  );
}
