// Counts the registered people who are in now, in the whole office and in each building.

import { DAY_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { networkFeature } from "../network/feature.ts";
import { ownersByMac } from "../network/owners.ts";
import type { UnknownReason } from "../network/schemas.ts";
import { buildingCalled } from "../rooms/shared/places.ts";
import type { KnownRoom } from "../rooms/views.ts";
import { findScannedBuildings, withBuildings } from "./person-building.ts";
import { personDocuments } from "./presence.ts";
import type { PersonDocument } from "./schemas.ts";

/** Stands for the whole office, in place of a building's name. */
export const WHOLE_OFFICE = "";

/** These reasons are about one person's phone, and don't mean that the Pis have stopped looking. */
const UNCOUNTABLE: readonly (UnknownReason | undefined)[] = [
  "never-seen",
  "partly-scanned",
  "shared-address",
];
/** Someone who was last seen on a network that no longer exists mustn't prevent counting for ever. */
const EXPECTED_MS = 7 * DAY_MS;

/**
 * Returns the number of people in each place. It leaves out a place where the Pis can't tell, which
 * they can't while anyone who was seen there lately is neither known to be in nor to be away.
 */
export function countHeads(
  context: FeatureContext,
  rooms: readonly KnownRoom[],
): ReadonlyMap<string, number> {
  const { replica, clock, use } = context;
  const network = use(networkFeature);
  const hosts = network.ownedViews();
  const documents = personDocuments(hosts, ownersByMac(replica), network.spans().awayAfterMs);
  const people = withBuildings(documents, hosts, rooms, replica);
  if (people.every((person) => person.in === null)) return new Map();

  const reported = network.sightings
    .reporters()
    .filter(({ state }) => state !== "silent" && state !== "awaited")
    .flatMap(({ building }) => (building && buildingCalled(building, rooms)) || []);
  const hasBuildings = new Set(rooms.map(({ building }) => building)).size > 1;
  const watched = [...findScannedBuildings(context, rooms), ...(hasBuildings ? reported : [])];
  const counts = new Map([WHOLE_OFFICE, ...watched].map((place) => [place, 0]));

  for (const place of people.filter((person) => person.in).flatMap(placesOf)) {
    counts.set(place, (counts.get(place) ?? 0) + 1);
  }

  const isMissed = (person: PersonDocument) =>
    person.in === null &&
    !UNCOUNTABLE.includes(person.reason) &&
    Date.parse(person.since ?? "") > clock.wallMs() - EXPECTED_MS;
  for (const place of people.filter(isMissed).flatMap(placesOf)) counts.delete(place);
  return counts;
}

function placesOf({ building }: PersonDocument): readonly string[] {
  return building === undefined ? [WHOLE_OFFICE] : [WHOLE_OFFICE, building];
}
