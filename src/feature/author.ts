// Describes who made a change. The author is stored with each value, so that the dashboard and the
// audit log can show it.

import type { Attribution } from "#mesh/protocol/crdt/remove-wins-map";

/**
 * The author of a change, as it is stored with the value. Each has a `name` and an optional `id`.
 * - An administrator or an API token is stored with its name and id.
 * - "root" is a command on the Pi itself, or the Pi's configuration file.
 * - A visitor is someone who hasn't signed in, and their name is their IP address. For a registered
 *   phone we store the MAC address instead of the person's name, so that the name disappears when
 *   the phone is removed.
 */
export interface Author extends Attribution {
  readonly kind: "administrator" | "root" | "token" | "visitor" | "mqtt";
}

/** The author of all changes that arrive over MQTT, which doesn't identify a message's sender. */
export const BY_MQTT: Author = { kind: "mqtt", name: "Home Assistant" };

/** Whether the author of a change was authenticated. Visitors and MQTT clients never are. */
export function isAuthenticated(author: Attribution | undefined): author is Attribution {
  return author?.kind === "administrator" || author?.kind === "root" || author?.kind === "token";
}
