// Hides when people left the office, and which addresses are theirs.

import { type HostReader, seesHostsOf } from "../network/privacy.ts";
import type { PersonDocument } from "./schemas.ts";

/** Returns a person without the times and the personal devices that the reader may not see. */
export function personFor(reader: HostReader, person: PersonDocument): PersonDocument {
  if (reader.audience === "administrators") return person;

  const visible = seesHostsOf(person.person, reader) ? person.hosts : [];
  const hosts = visible.map((device) =>
    device.state === "here" ? device : { ...device, last_seen: null },
  );
  // For a person who isn't in, `since` would reveal when they left.
  return { ...person, since: person.in ? person.since : null, hosts };
}
