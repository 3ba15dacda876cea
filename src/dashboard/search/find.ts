// Finds and ranks the rooms, people, Pis, devices, hosts, pages and settings that match the text in
// the search field. The search runs entirely in the browser.

import type { TFunction } from "i18next";
import { isCustomKind, measurementOf } from "#base/readings/custom-kind";
import { editDistance } from "#base/text/edit-distance";
import { nameKey } from "#base/text/name";
import { nameOfRoomKey } from "#base/text/room-name";
import type { DeviceDocument } from "#office/devices/schemas";
import type { HostDocument } from "#office/network/schemas";
import { hasSeveralFloors } from "#office/rooms/shared/floor-key";
import { withQuery } from "../browser/address.ts";
import { deviceHref, networkHref, piHref, roomHref } from "../browser/route.ts";
import type { LiveOffice } from "../connection/office.ts";
import { findHosts, makerOf, namesOf } from "../people/hosts.ts";
import { presenceOfPerson } from "../people/whos-in.tsx";
import { type ProblemList, type ReaderProblems, titlesOf } from "../problems/reader-problems.ts";
import { roomText } from "../texts/format.ts";
import type { Locale } from "../texts/locale.ts";
import { listPages } from "./pages.ts";
import { listSettingsSections } from "./settings.ts";

/** Something in the office, or a place on the dashboard, that the search can find. */
export interface Findable {
  readonly type: "room" | "person" | "pi" | "device" | "measurement" | "host" | "page" | "setting";
  readonly name: string;
  /** The item's location and status, which are shown next to its name. */
  readonly note: string;
  readonly href: string;
  readonly isFaulty?: boolean;
  /** Further words that are searched but not shown, such as the key with a room's old name. */
  readonly key?: string;
}

type Searchable = Pick<Findable, "name" | "note" | "key">;

/** Typing errors are only tolerated in words of at least this length. */
const TYPO_LENGTH_MIN = 4;
/** At this rank or higher, every typed word is the beginning of a word in the item's name. */
const RANK_OF_NAME = 2;

/** Lists everything that can be found except hosts, starting with the Pis that have problems. */
export function listFindables(
  { rooms, people, nodes }: LiveOffice,
  locale: Locale,
  problems: ReaderProblems,
  devices: readonly DeviceDocument[],
): readonly Findable[] {
  const { t } = locale;
  const troubleIn = (list: ProblemList) => titlesOf(list, locale)[0] ?? "";
  const hasFloors = hasSeveralFloors(rooms.values());
  const placeOf = (key: string | null | undefined) => {
    const room = rooms.get(key ?? "");
    const floor = hasFloors && room?.floor ? t("floor", { floor: room.floor }) : "";
    const name = roomText(key ?? "", room?.name || nameOfRoomKey(key ?? ""));
    return { name, floor, building: room?.building ?? "" };
  };

  const pis = [...nodes.values()].map(({ id, name, room, state }): Findable => {
    const { name: roomName, floor, building } = placeOf(room);
    const trouble = troubleIn(problems.about("pi", id));
    const isFaulty = trouble !== "";
    const status = state === "online" && isFaulty ? trouble : t(`nodeStates.${state}`);
    return {
      type: "pi",
      name,
      note: noteOf(status, roomName, floor, building),
      href: piHref(id),
      isFaulty,
    };
  });

  return [
    ...pis.filter(({ isFaulty }) => isFaulty),
    ...[...rooms.keys()].map((key): Findable => {
      const { name, floor, building } = placeOf(key);
      return { type: "room", name, note: noteOf(floor, building), href: roomHref(key), key };
    }),
    ...[...people.values()].map((member): Findable => {
      const { person, in: isIn, room } = member;
      const where = isIn && room ? placeOf(room) : { name: "", floor: "" };
      const note = noteOf(t(`personStates.${presenceOfPerson(member)}`), where.name, where.floor);
      return { type: "person", name: person, note, href: "#/people" };
    }),
    ...pis.filter(({ isFaulty }) => !isFaulty),
    ...devices.map(({ id, name, room, node_name: pi }): Findable => {
      const problem = troubleIn(problems.about("device", id));
      const note = noteOf(placeOf(room).name, problem);
      return {
        type: "device",
        name,
        note,
        href: deviceHref(id),
        key: pi,
        isFaulty: problem !== "",
      };
    }),
    ...[...rooms.values()].flatMap(({ room, measurements = [] }) =>
      measurements.map(
        ({ label, kind, device, channel }): Findable => ({
          type: "measurement",
          name: label,
          note: placeOf(room).name,
          href: withQuery(roomHref(room), { chart: `${device}.${channel}` }),
          key: isCustomKind(kind) ? measurementOf(kind).aliases.join(" ") : "",
        }),
      ),
    ),
    ...listPages(locale),
    ...listSettingsSections(locale),
  ];
}

/**
 * Returns everything that matches the text, the best match first. `isCertain` means that the text
 * matches the first result's name or address. Otherwise, the text may be a question.
 */
export function findAll(
  text: string,
  items: readonly Findable[],
  hosts: readonly HostDocument[],
  t: TFunction<"common">,
): { readonly found: readonly Findable[]; readonly isCertain: boolean } {
  const itemMatches = search(text, items);
  const hostMatches = searchHosts(text, hosts, t);
  const isName =
    itemMatches[0] !== undefined && rankMatch(wordsOf(text), itemMatches[0]) >= RANK_OF_NAME;
  const mayBeAddress = /[\d:]/.test(text);
  if (!isName && hostMatches.length > 0 && mayBeAddress) {
    return { found: [...hostMatches, ...itemMatches], isCertain: true };
  }
  return { found: [...itemMatches, ...hostMatches], isCertain: isName };
}

/** Returns the matching hosts. An empty text matches none, because they'd crowd out all else. */
function searchHosts(
  text: string,
  hosts: readonly HostDocument[],
  t: TFunction<"common">,
): readonly Findable[] {
  if (text.trim() === "") return [];
  return findHosts(text, hosts, t).map((host) => ({
    type: "host",
    name: namesOf(host, t)[0] ?? t("unknownDevice"),
    note: noteOf(host.ip ?? "", host.mac, makerOf(host, t)),
    href: networkHref("all", host.mac),
  }));
}

function noteOf(...parts: readonly string[]): string {
  return parts.filter((part) => part !== "").join(" · ");
}

/**
 * Returns the items that match the text, the highest rank first. If there are none, it tries again
 * and tolerates typing errors. An empty text matches all items.
 */
function search<T extends Searchable>(text: string, items: readonly T[]): readonly T[] {
  const wanted = wordsOf(text);
  if (wanted.length === 0) return items;

  const ranked = items
    .map((item) => ({ item, rank: rankMatch(wanted, item) }))
    .filter(({ rank }) => rank > 0)
    .sort((left, right) => right.rank - left.rank);
  if (ranked.length > 0) return ranked.map(({ item }) => item);

  return items.filter(({ name }) => {
    const words = wordsOf(name);
    return wanted.every((word) => words.some((known) => isTypo(word, known)));
  });
}

/**
 * Rates how well an item matches the typed words:
 * - 4: its name is the text.
 * - 3: its name begins with the text.
 * - 2: every typed word begins a word of its name.
 * - 1: the same is true if its note and key are included, or its name contains the text.
 * - 0: it doesn't match.
 */
function rankMatch(wanted: readonly string[], { name, note, key = "" }: Searchable): number {
  const nameWords = wordsOf(name);
  if (nameWords.join(" ") === wanted.join(" ")) return RANK_OF_NAME + 2;
  if (nameWords.join(" ").startsWith(wanted.join(" "))) return RANK_OF_NAME + 1;

  const begins = (words: readonly string[]) =>
    wanted.every((word) => words.some((known) => known.startsWith(word)));
  if (begins(nameWords)) return RANK_OF_NAME;

  const allWords = [...nameWords, ...wordsOf(note), ...wordsOf(key)];
  return begins(allWords) || nameWords.join("").includes(wanted.join("")) ? 1 : 0;
}

/**
 * Whether a typed word is within one edit of the beginning of a known word, or within two edits of
 * the whole word. A short word must match the beginning exactly.
 */
function isTypo(word: string, known: string): boolean {
  if (word.length < TYPO_LENGTH_MIN) return known.startsWith(word);
  return editDistance(word, known.slice(0, word.length + 1)) <= 1 || editDistance(word, known) <= 2;
}

/** Splits a text into words, in lower case and without accents. */
function wordsOf(text: string): readonly string[] {
  return nameKey(text)
    .split(/[^\p{L}\p{N}]+/u)
    .filter((word) => word !== "");
}
