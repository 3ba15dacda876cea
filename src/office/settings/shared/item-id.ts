// Generates the IDs under which rules and notification destinations are stored in the settings.

import type { Random } from "#base/random";
import { mappingOf, type Values } from "#base/settings/values";
import { newId } from "#base/text/readable-id";

/**
 * Returns a word for an item of `rules` or `notifications`. A destination has its type in `to`,
 * such as "webhook". An item without `to` is a "rule".
 */
export function itemNoun(item: unknown): string {
  const { to } = mappingOf(item);
  return typeof to === "string" ? to : "rule";
}

/** Returns an ID such as `webhook-x7k2` for a new rule or destination, given the others by ID. */
export function newItemId(item: unknown, others: Values, random: Random): string {
  return newId(itemNoun(item), random, (id) => id in others);
}
