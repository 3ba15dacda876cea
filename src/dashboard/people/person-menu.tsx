// The menu of a row on the People page, and the dialog for renaming a person.

import { tidyName } from "#base/text/name";
import type { PersonDocument } from "#office/people/schemas";
import { errorText, send, type WriteResult } from "../connection/requests.ts";
import { useErrorReporter } from "../forms/action-error.tsx";
import { FormDialog, InputField } from "../forms/forms.tsx";
import { NAME_LENGTH_MAX } from "../forms/name-length.ts";
import { Menu, MenuItem } from "../parts/menu.tsx";
import { useTexts } from "../texts/locale.ts";
import { personPath } from "./registration.ts";

/** The message about the last change, with a way to undo the change if that is possible. */
export interface Outcome {
  readonly text: string;
  readonly undo?: () => Promise<WriteResult>;
}

interface MenuProps {
  readonly person: PersonDocument;
  rename(): void;
  report(outcome: Outcome): void;
}

/** People can rename and remove themselves from their own devices, and administrators anyone. */
export function PersonMenu({ person: { person: name }, rename, report }: MenuProps) {
  const tCommon = useTexts("common");
  const t = useTexts("people");
  const fail = useErrorReporter((text) => report({ text }));

  const remove = async () => {
    if (!confirm(t("confirmRemoval", { name }))) return;

    const result = await send("DELETE", personPath(name));
    if (result.ok) report({ text: t("removed", { name }) });
    else fail(errorText(result, tCommon));
  };
  return (
    <Menu label={t("actionsFor", { name })}>
      <MenuItem onClick={rename}>{tCommon("rename")}</MenuItem>
      <MenuItem class="danger" onClick={() => void remove()}>
        {t("remove")}
      </MenuItem>
    </Menu>
  );
}

interface RenameProps {
  readonly person: string;
  report(outcome: Outcome): void;
  close(): void;
}

export function RenamePerson({ person, report, close }: RenameProps) {
  const tCommon = useTexts("common");
  const t = useTexts("people");

  const save = async ({ name: typed = "" }) => {
    const name = tidyName(typed);
    const result = await send("PATCH", personPath(person), { name });
    if (!result.ok) return result;

    const undo = () => send("PATCH", personPath(name), { name: person });
    if (name !== person) report({ text: t("renamed", { from: person, to: name }), undo });
    return result;
  };
  return (
    <FormDialog title={person} submit={save} close={close}>
      <InputField
        label={tCommon("name")}
        name="name"
        defaultValue={person}
        maxLength={NAME_LENGTH_MAX}
        required
      />
    </FormDialog>
  );
}
