// Lists people together with how recently, and by which Pis, their hosts were seen.

import { seesPeople } from "#base/problems/audience";
import type { Millis } from "#base/time/time";
import { hostAgeMs } from "../network/host-age.ts";
import { type HostReader, hostFor } from "../network/privacy.ts";
import type { People } from "./people.ts";
import { personFor } from "./privacy.ts";
import type { PersonDocument } from "./schemas.ts";

/** A registered person, with what a reader may know about their presence. */
export interface SightedPerson
  extends Pick<PersonDocument, "person" | "room" | "building" | "reason"> {
  /** This is null if it is unknown, because no Pi is able to see this person. */
  readonly isIn: boolean | null;
  /**
   * When the person arrived or, if they are away, when they were last seen. It is undefined if they
   * were never seen, or if the reader isn't allowed to know.
   */
  readonly sinceWallMs: Millis | undefined;
  /** The time since any of their devices was seen, or undefined if none was ever seen. */
  readonly ageMs: Millis | undefined;
  /** The IDs of the Pis that can see one of their devices. */
  readonly seenBy: readonly string[];
}

export function listSightedPeople(
  people: Pick<People, "list" | "network">,
  reader: HostReader,
  wallMs: Millis,
): readonly SightedPerson[] {
  const { network } = people;
  const owned = network.ownedViews();
  const hosts = new Map(network.list(owned).map((host) => [host.mac, hostFor(reader, host)]));

  return people.list(owned).map((listed) => {
    // Readers who may not see people get everyone's presence as unknown. Hiding the names isn't
    // enough, because in a small office even "someone is in" would reveal too much.
    const visible = seesPeople(reader.audience) ? listed : { ...listed, in: null, since: null };
    const { hosts: _, in: isIn, since, ...person } = personFor(reader, visible);
    const seen = listed.hosts.flatMap(({ mac }) => hosts.get(mac) ?? []);
    const agesMs = seen.flatMap((device) => hostAgeMs(device, wallMs) ?? []);
    return {
      ...person,
      isIn,
      sinceWallMs: since === null ? undefined : Date.parse(since),
      ageMs: agesMs.length === 0 ? undefined : Math.min(...agesMs),
      seenBy: seen.flatMap(({ seen_by }) => seen_by),
    };
  });
}
