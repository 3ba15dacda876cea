// The People page. It shows who is in and who is away, and lets people register their phone.

import "./people-view.css";
import { useEffect, useState } from "preact/hooks";
import type { PersonDocument } from "#office/people/schemas";
import { useShared } from "../browser/shared.ts";
import type { LiveOffice } from "../connection/office.ts";
import { errorText } from "../connection/requests.ts";
import { may, useHidesPeople, useUser } from "../connection/user.ts";
import { useErrorReporter } from "../forms/action-error.tsx";
import { SmallButton, submitting } from "../parts/controls.tsx";
import { EmptyState, Loading, PageTitle } from "../parts/layout.tsx";
import type { Column } from "../table/columns.ts";
import { DataTable } from "../table/data-table.tsx";
import { useTexts } from "../texts/locale.ts";
import { MyPhone } from "./my-phone.tsx";
import { NameRequests } from "./name-requests.tsx";
import { ownDevice } from "./own-device.ts";
import { roomOfPerson, usePersonColumns, usePersonFilters } from "./person-columns.tsx";
import { type Outcome, PersonMenu, RenamePerson } from "./person-menu.tsx";
import { findOwnDevice } from "./registration.ts";
import { byBuilding, sortedPeople, UnknownDevices } from "./whos-in.tsx";

/** `part` is the rest of the URL's path. The value "register" opens the registration panel. */
export function PeopleView({ office, part }: { office: LiveOffice; part: string }) {
  const tCommon = useTexts("common");
  const t = useTexts("people");
  const isAdministrator = may(useUser(), "administer");
  const isHidden = useHidesPeople();
  // `ownDevice` is the phone or laptop on which the dashboard is open, as identified by the Pi.
  // `findOwnDevice` refreshes it.
  const lookup = useShared(ownDevice);
  const device = lookup?.ok ? lookup.document : undefined;
  const owner = device?.person === undefined ? undefined : office.people.get(device.person);
  // Look this device up again when the list changes, because an administrator can assign, rename or
  // remove its owner at any time. A visitor's list doesn't say whose device this is.
  useEffect(() => void findOwnDevice(), [office.people]);

  // Open the registration panel automatically for a device that used to be registered. The panel
  // stays open afterwards, so that the user can read the result.
  const wasRegistered = device?.former !== undefined && device.person === undefined;
  const [isAutoOpened, setAutoOpened] = useState(false);
  useEffect(() => setAutoOpened((before) => before || wasRegistered), [wasRegistered]);

  const closeRegistration = () => {
    setAutoOpened(false);
    location.hash = "#/people";
  };

  const isOpenedByLink = part === "register";
  const showsRegistration = isOpenedByLink || isAutoOpened;
  const isRegistered = device?.person !== undefined;
  return (
    <section class="people" aria-labelledby="people-title">
      <PageTitle
        id="people-title"
        title={tCommon("tabs.people")}
        summary={<UnknownDevices office={office} />}
      >
        {!showsRegistration && (
          <a class={isRegistered ? "button secondary" : "button"} href="#/people/register">
            {isRegistered ? t("myPhone") : tCommon("registerPhone")}
          </a>
        )}
      </PageTitle>
      {showsRegistration && (
        <MyPhone office={office} isWanted={isOpenedByLink} close={closeRegistration} />
      )}
      {isAdministrator && <NameRequests office={office} />}
      {isHidden ? (
        <EmptyState icon="people" title={t("hidden")}>
          {tCommon("peopleHidden")}
        </EmptyState>
      ) : (
        <PeopleTable office={office} owner={owner} />
      )}
    </section>
  );
}

interface TableProps {
  readonly office: LiveOffice;
  /** The person who owns the device on which the dashboard is open. */
  readonly owner: PersonDocument | undefined;
}

function PeopleTable({ office, owner }: TableProps) {
  const tCommon = useTexts("common");
  const t = useTexts("people");
  const user = useUser();
  const [outcome, setOutcome] = useState<Outcome>();
  const [personToRename, setPersonToRename] = useState<string>();
  const fail = useErrorReporter((text) => setOutcome({ text }));
  const undo = async () => {
    const result = await outcome?.undo?.();
    if (result?.ok === false) fail(errorText(result, tCommon));
    else setOutcome(undefined);
  };

  const people = byBuilding(sortedPeople(office)).flatMap(([, group]) => group);
  const mayChange = (person: PersonDocument) =>
    may(user, "administer") || (person === owner && may(user, "use"));
  const menu: Column<PersonDocument> = {
    key: "actions",
    title: t("columns.actions"),
    type: "actions",
    cell: (person) =>
      mayChange(person) && (
        <PersonMenu
          person={person}
          rename={() => setPersonToRename(person.person)}
          report={setOutcome}
        />
      ),
  };

  return (
    <>
      <p class="people-outcome" role="status">
        {outcome && `${outcome.text} `}
        {outcome?.undo && <SmallButton onClick={submitting(undo)}>{tCommon("undo")}</SmallButton>}
      </p>
      <DataTable
        label={tCommon("tabs.people")}
        rows={people}
        keyOf={({ person }) => person}
        columns={[...usePersonColumns(people), menu]}
        searchText={(row) => [row.person, row.building, roomOfPerson(row)].join(" ")}
        searchLabel={t("filterPeople")}
        filters={usePersonFilters(people)}
        empty={
          // Until the user's rights have loaded, an empty list may also be a hidden one.
          user ? (
            <EmptyState icon="people" title={t("noPhones")}>
              {t("howToAppear")}
            </EmptyState>
          ) : (
            <Loading />
          )
        }
      />
      {personToRename !== undefined && (
        <RenamePerson
          person={personToRename}
          report={setOutcome}
          close={() => setPersonToRename(undefined)}
        />
      )}
    </>
  );
}
