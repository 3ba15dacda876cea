// The columns and filters of the table on the People page.

import type { PersonDocument } from "#office/people/schemas";
import { Status } from "../parts/layout.tsx";
import type { Column, RowFilter } from "../table/columns.ts";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { byBuilding, Initials, presenceOfPerson } from "./whos-in.tsx";

const PRESENCES = ["in", "away", "unknown"] as const;

/**
 * Returns the name of the room that a person is in, or undefined if they're away or it's unknown.
 */
export function roomOfPerson(person: PersonDocument): string | undefined {
  return person.in && person.room !== undefined ? roomName(person.room) : undefined;
}

/** Returns the table's columns. The time, building and room are left out if no one has one. */
export function usePersonColumns(people: readonly PersonDocument[]) {
  const { format } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("people");
  const timeOf = ({ since, in: isIn }: PersonDocument) =>
    since && t(isIn ? "since" : "lastSeen", { time: format.pastTime(since) });

  const always: Column<PersonDocument>[] = [
    {
      key: "name",
      title: tCommon("name"),
      cell: (person) => (
        <div class={`person-name ${presenceOfPerson(person)}`}>
          <Initials name={person.person} /> <span>{person.person}</span>
        </div>
      ),
      sortValue: ({ person }) => person,
    },
    {
      key: "status",
      title: t("columns.status"),
      cell: (person) => <PersonStatus person={person} />,
      sortValue: (person) => PRESENCES.indexOf(presenceOfPerson(person)),
    },
  ];
  const optional: Column<PersonDocument>[] = [
    {
      key: "time",
      title: tCommon("time"),
      cell: timeOf,
      sortValue: ({ since }) => (since === null ? undefined : Date.parse(since)),
      firstOrder: "descending",
    },
    {
      key: "building",
      title: t("columns.building"),
      cell: ({ building }) => building,
      sortValue: ({ building }) => building,
    },
    { key: "room", title: tCommon("room"), cell: roomOfPerson, sortValue: roomOfPerson },
  ];
  return [...always, ...optional.filter(({ cell }) => people.some((person) => cell(person)))];
}

/** Returns a filter by status, and a filter by building if anyone's building is known. */
export function usePersonFilters(people: readonly PersonDocument[]) {
  const t = useTexts("people");
  const presences = PRESENCES.map((value) => ({
    value,
    title: t(`filters.${value}`),
    matches: (person: PersonDocument) => presenceOfPerson(person) === value,
  }));
  const buildings = byBuilding(people.filter(({ building }) => building)).map(([value, group]) => ({
    value,
    title: `${value} (${group.length})`,
    matches: ({ building }: PersonDocument) => building === value,
  }));
  const everybody = (title: string) => ({ value: "", title, matches: () => true });

  const filters: RowFilter<PersonDocument>[] = [
    {
      key: "show",
      title: t("columns.status"),
      options: [everybody(t("filters.all")), ...presences],
      showsCounts: true,
    },
  ];
  if (buildings.length > 0) {
    const options = [everybody(t("allBuildings")), ...buildings];
    filters.push({ key: "building", title: t("columns.building"), options });
  }
  return filters;
}

function PersonStatus({ person }: { readonly person: PersonDocument }) {
  const tCommon = useTexts("common");
  const t = useTexts("people");
  const { reason, hosts } = person;
  const texts = {
    in: t("isIn"),
    away: t("isAway"),
    unknown: reason ? t("unknownBecause", { reason: tCommon(`reasons.${reason}`) }) : t("unknown"),
  };
  return (
    <>
      <Status tone={person.in ? "good" : "neutral"}>{texts[presenceOfPerson(person)]}</Status>
      {hosts
        .filter(({ shared }) => shared)
        .map(({ mac }) => (
          <div key={mac} class="note poor">
            {t("sharedDevice", { mac })}
          </div>
        ))}
    </>
  );
}
