// Reads the scope of a question: the floor or building that it names ("upstairs"), and the rooms or
// people that it leaves out ("except the lab").
//
// The question is then answered from a view of the office that only contains this scope. That way,
// every kind of question supports scopes without needing code for them.
//
// A question arrives as "terms", which are words or phrases with tags for their meanings. For
// example, the name of a floor or building has the tag "place", and "the" has the tag "filler".
// `is(term, ...tags)` checks whether a term has any of the tags.

import { withEffects } from "#base/problems/problem";
import { wordsOf } from "#base/text/words";
import { LANGUAGES } from "../languages/all.ts";
import { phrasesOf } from "../languages/language.ts";
import type { AskedPerson, AskView } from "../view.ts";
import { is, type Term } from "./sentence.ts";

export interface Scope {
  /**
   * The floors or the building that the question names. The list is empty if no room is on that
   * floor, and undefined if the question names no place.
   */
  readonly places: readonly string[] | undefined;
  /** The building of the floors, if the question names both: "floor 2 in Boston". */
  readonly building?: string | undefined;
  /** The rooms and people that are left out: "apart from the lab". */
  readonly excepted: readonly Term[];
}

/**
 * Splits a question into its scope and the remaining terms. If it names two floors, one of them
 * stays in `rest`.
 */
export function readScope(
  terms: readonly Term[],
  view: AskView,
): { readonly scope: Scope; readonly rest: readonly Term[] } {
  const { excepted, words } = findExceptions(terms);
  const place = findPlace(terms, view);
  const rest = terms.flatMap((term): readonly Term[] => {
    // "Is the first floor empty" is read like "is the office empty".
    if (term === place?.words[0]) return [{ text: term.text, tags: ["office"] }];
    return words.includes(term) || place?.words.includes(term) ? [] : [term];
  });
  return { scope: { places: place?.places, building: place?.building, excepted }, rest };
}

/** Returns a view of the office that only contains the rooms and people in a scope. */
export function restrictToScope(view: AskView, scope: Scope): AskView {
  const { places, excepted } = scope;
  if (places === undefined && excepted.length === 0) return view;

  const isInPlaces = (room: string) =>
    places === undefined ||
    view.rooms.some(
      (candidate) =>
        candidate.room === room &&
        (scope.building === undefined || scope.building === candidate.building) &&
        places.some((place) => place === candidate.floor || place === candidate.building),
    );
  const isInScope = ({ room }: { readonly room: string }) =>
    isInPlaces(room) && !excepted.some(({ rooms }) => rooms?.includes(room));

  const buildings = new Set(
    view.rooms.filter(({ room }) => isInPlaces(room)).map(({ building }) => building),
  );
  const isElsewhere = ({ room, building }: AskedPerson) =>
    (room !== undefined && !isInPlaces(room)) ||
    (building !== undefined && !buildings.has(building));

  return {
    ...view,
    rooms: view.rooms.filter(isInScope),
    nodes: view.nodes.filter(isInScope),
    problems: view.problems.filter((alert) => withEffects(alert).some(isInScope)),
    actuators: view.actuators.filter(isInScope),
    targets: view.targets.filter(isInScope),
    people: view.people
      .filter(({ person }) => !excepted.some((term) => term.person === person))
      .map((person) => ({
        ...person,
        isIn: isElsewhere(person) ? false : person.isIn,
        isInNamedBuilding: places?.includes(person.building ?? "") ?? false,
      })),
    isFloorOrBuilding: places !== undefined,
  };
}

/** Returns the names of all floors and buildings. */
export function placesOf({ rooms }: AskView): readonly string[] {
  return [...new Set(rooms.flatMap(({ floor, building }) => [floor ?? [], building ?? []].flat()))];
}

/** Finds the names after a word such as "except". `words` also includes that word itself. */
function findExceptions(terms: readonly Term[]) {
  const isName = (term: Term) => is(term, "roomName", "person");
  for (const [index, term] of terms.entries()) {
    if (!is(term, "except")) continue;

    const after = terms.slice(index + 1);
    const end = after.findIndex((next) => !isName(next) && !is(next, "filler"));
    const excepted = after.slice(0, end < 0 ? undefined : end).filter(isName);
    if (excepted.length > 0) return { excepted, words: [term, ...excepted] };
  }
  return { excepted: [], words: [] };
}

/** Finds a floor, a building or a floor of a building, and the `words` that name it. */
function findPlace(terms: readonly Term[], view: AskView) {
  // If the question names a building, look for one of that building's floors in the other terms.
  const buildingTerm = terms.find(
    ({ place }) => place && view.rooms.some((room) => room.building === place),
  );
  const rooms = view.rooms.filter(({ building }) => building === buildingTerm?.place);
  const others = terms.filter((term) => term !== buildingTerm);
  const floor = buildingTerm && findFloorOrBuilding(others, { ...view, rooms });

  // That search may have found a second building instead of a floor.
  const isBuilding = (place: string) => view.rooms.some(({ building }) => building === place);
  if (floor && !floor.places.some(isBuilding))
    return {
      places: floor.places,
      building: buildingTerm.place,
      words: [...floor.words, buildingTerm],
    };

  const singlePlace = findFloorOrBuilding(terms, view);
  return singlePlace && { ...singlePlace, building: undefined };
}

/** Finds "floor 3", "the second floor", "upstairs", or the name of a floor or building. */
function findFloorOrBuilding(terms: readonly Term[], view: AskView) {
  const floors = [...new Set(view.rooms.flatMap(({ floor }) => floor ?? []))];
  const floorWord = terms.find((term) => is(term, "floor"));
  const index = terms.indexOf(floorWord as Term);
  const besideFloorWord = floorWord === undefined ? [] : [terms[index + 1], terms[index - 1]];

  const named = terms.find((term) => is(term, "place"));
  if (named?.place !== undefined) {
    return {
      places: [named.place],
      words: besideFloorWord.includes(named) ? [named, floorWord] : [named],
    };
  }

  const number = besideFloorWord.find(
    (term) => is(term, "number", "ordinal") && !is(term, "filler"),
  );
  if (number !== undefined) {
    const places = floors.filter((floor) => parseLevel(floor) === number.number);
    return { places, words: [floorWord, number] };
  }

  // We don't know where the asker is. So "upstairs" means every floor except the lowest, and
  // "downstairs" means every floor except the highest.
  const stairs = terms.find((term) => is(term, "upstairs", "downstairs"));
  if (stairs === undefined) return undefined;

  const levels = floors
    .filter((floor) => !Number.isNaN(parseLevel(floor)))
    .sort((a, b) => parseLevel(a) - parseLevel(b));
  // The ground floor isn't upstairs, even if there is a basement.
  const upper = levels.slice(1).filter((floor) => parseLevel(floor) > 0);
  return { places: is(stairs, "upstairs") ? upper : levels.slice(0, -1), words: [stairs] };
}

/** Returns 2 for a floor named "2", "2nd floor" or "second", and NaN if the name has no level. */
function parseLevel(floor: string): number {
  const text = ` ${wordsOf(floor).join(" ")} `;
  // An ordinal's position in its list is its level, starting with 0 for the ground floor.
  const ordinals = LANGUAGES.map(({ vocabulary }) =>
    phrasesOf(vocabulary.ordinals).findIndex((ordinal) =>
      text.includes(` ${wordsOf(ordinal).join(" ")} `),
    ),
  );
  return Number(/-?\d+/.exec(text)?.[0] ?? ordinals.find((level) => level >= 0));
}
