// Hides when people left the office from everyone except administrators.

import type { Audience } from "#base/problems/audience";
import type { PersonDocument } from "./schemas.ts";

/** Returns a person and their personal devices without the times that the reader may not see. */
export function personFor(reader: Audience, person: PersonDocument): PersonDocument {
  if (reader === "administrators") return person;

  const hosts = person.hosts.map((device) =>
    device.state === "here" ? device : { ...device, last_seen: null },
  );
  // For a person who isn't in, `since` would reveal when they left.
  return { ...person, since: person.in ? person.since : null, hosts };
}
