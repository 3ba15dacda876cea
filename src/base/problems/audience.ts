// The privacy levels that determine what API responses and live updates may reveal.

/**
 * How much a reader may learn about the office. `audienceOf` works this out for a caller.
 *
 * - "administrators" see everything.
 * - "users" have no account. They see who is in, and the hosts on the network.
 * - "restricted" readers have no account, in an office that hides people and hosts from them.
 */
export type Audience = "administrators" | "users" | "restricted";

/** Whether people and hosts are shown to a reader. */
export function seesPeople(reader: Audience): boolean {
  return reader !== "restricted";
}
