// The Administrators section of Settings > Access, with dialogs to add and rename administrators
// and to change their passwords. After a password change, `ReviewFullAccess` replaces the dialog,
// so that the user can revoke anything else that still gives full access to the office.

import type { FunctionComponent, RenderableProps } from "preact";
import { useState } from "preact/hooks";
import type { AdministratorDocument } from "#office/access/schemas";
import { ReadStatus } from "../connection/read-status.tsx";
import { send, type WriteResult } from "../connection/requests.ts";
import { changeOwnPassword } from "../connection/session.ts";
import { useRead } from "../connection/use-read.ts";
import { refreshUser } from "../connection/user.ts";
import { type Fields, Form } from "../forms/forms.tsx";
import { Dialog } from "../parts/dialog.tsx";
import { MenuItem } from "../parts/menu.tsx";
import { DataTable } from "../table/data-table.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { ReviewFullAccess } from "./full-access.tsx";
import { CurrentPassword, NameField, NewPassword, translateError } from "./password-fields.tsx";
import { RemoveAdministrator } from "./remove-administrator.tsx";
import { useLastColumns } from "./rows.tsx";
import { Section } from "./section.tsx";

const PATH = "/v1/administrators";

/** Lists the administrators. `ownId` identifies the signed-in user among them. */
export function Administrators({ ownId }: { readonly ownId: string | null }) {
  const tCommon = useTexts("common");
  const t = useTexts("access");
  const read = useRead<AdministratorDocument[]>(PATH);
  const administrators = read.data ?? [];
  const [dialog, setDialog] = useState<OpenDialog | "add">();
  const [message, setMessage] = useState("");

  const close = (text = "") => {
    setDialog(undefined);
    setMessage(text);
  };
  const menuItems = (person: AdministratorDocument) => {
    const open = (Component: OpenDialog["Component"]) => () => setDialog({ Component, person });
    return (
      <>
        <MenuItem onClick={open(RenameAdministrator)}>{tCommon("rename")}</MenuItem>
        {person.id === ownId ? (
          <MenuItem onClick={open(ChangeOwnPassword)}>{t("changePassword")}</MenuItem>
        ) : (
          <MenuItem onClick={open(SetPassword)}>{t("setPassword")}</MenuItem>
        )}
        {administrators.length > 1 && (
          <MenuItem class="danger" onClick={open(RemoveAdministrator)}>
            {t("remove")}
          </MenuItem>
        )}
      </>
    );
  };

  const nameOf = ({ name }: AdministratorDocument) => name;
  const lastColumns = useLastColumns(nameOf, menuItems);
  const nameCell = ({ id, name }: AdministratorDocument) => (
    <>
      {name} {id === ownId && <span class="tag">{t("you")}</span>}
    </>
  );

  const addButton = (
    <button type="button" class="secondary" onClick={() => setDialog("add")}>
      {t("addAdministrator")}
    </button>
  );
  return (
    <Section id="administrators" action={addButton}>
      <ReadStatus read={read} what="administrators" />
      <DataTable
        label={t("titles.administrators")}
        queryPrefix="administrators."
        rows={administrators}
        keyOf={({ id }) => id}
        columns={[
          { key: "name", title: tCommon("name"), cell: nameCell, sortValue: nameOf },
          ...lastColumns,
        ]}
        defaultSort="name"
        searchText={nameOf}
        searchLabel={t("filters.administrators")}
        empty={null}
      />
      <p role="status">{message}</p>
      {dialog === "add" && <AddAdministrator close={close} />}
      {typeof dialog === "object" && <dialog.Component person={dialog.person} close={close} />}
    </Section>
  );
}

interface DialogProps {
  readonly person: AdministratorDocument;
  /** Closes the dialog, and shows the message below the table. */
  close(message?: string): void;
}

/** The open dialog, and the administrator that it is about. */
interface OpenDialog {
  readonly Component: FunctionComponent<DialogProps>;
  readonly person: AdministratorDocument;
}

function AddAdministrator({ close }: Pick<DialogProps, "close">) {
  const t = useTexts("access");
  const submit = async ({ username = "", newPassword: password }: Fields) => {
    const name = username.trim();
    const result = await send("POST", PATH, { name, password });
    if (result.ok) close(t("canSignIn", { name }));
    return translateError(result, { 409: t("nameTaken"), 422: t("passwordTooEasy") });
  };

  return (
    <SaveDialog title={t("addAdministrator")} submit={submit} close={close}>
      <p class="muted">{t("passOn")}</p>
      <NameField />
      <NewPassword />
    </SaveDialog>
  );
}

function RenameAdministrator({ person: { id, name }, close }: DialogProps) {
  const t = useTexts("access");
  const submit = async ({ username = "" }: Fields) => {
    const result = await send("PATCH", `${PATH}/${id}`, { name: username.trim() });
    if (!result.ok) return translateError(result, { 409: t("nameTaken") });

    // The user may have renamed themselves, and the header shows their name.
    void refreshUser();
    close();
    return result;
  };

  return (
    <SaveDialog title={t("renameTitle", { name })} submit={submit} close={close}>
      <p class="muted">{t("renameHelp")}</p>
      <NameField name={name} />
    </SaveDialog>
  );
}

function SetPassword({ person: { id, name }, close }: DialogProps) {
  const t = useTexts("access");
  const [successText, setSuccessText] = useState("");
  if (successText) return <ReviewFullAccess reason={successText} close={() => close()} />;

  const submit = async ({ newPassword: password }: Fields) => {
    const result = await send("PUT", `${PATH}/${id}/password`, { password });
    if (result.ok) setSuccessText(t("canSignIn", { name }));
    return translateError(result, { 422: t("passwordTooEasy") });
  };

  return (
    <SaveDialog title={t("setPasswordTitle", { name })} submit={submit} close={close}>
      <p class="muted">{t("setPasswordHelp", { name })}</p>
      <input name="username" autocomplete="username" value={name} hidden />
      <NewPassword />
    </SaveDialog>
  );
}

function ChangeOwnPassword({ person: { id, name }, close }: DialogProps) {
  const t = useTexts("access");
  const [successText, setSuccessText] = useState("");
  if (successText) return <ReviewFullAccess reason={successText} close={() => close()} />;

  const submit = async ({ password = "", newPassword = "" }: Fields) => {
    const result = await changeOwnPassword({ id, name, password: newPassword }, password);
    if (result.ok) setSuccessText(t("passwordChanged"));
    return translateError(result, {
      403: t("wrongCurrentPassword"),
      422: t("passwordTooEasy"),
      429: t("tooManyAttempts"),
    });
  };

  return (
    <SaveDialog title={t("changePassword")} submit={submit} close={close}>
      <input name="username" autocomplete="username" value={name} hidden />
      <CurrentPassword label={t("currentPassword")} />
      <NewPassword />
    </SaveDialog>
  );
}

interface SaveDialogProps {
  readonly title: string;
  submit(fields: Fields): Promise<WriteResult>;
  close(): void;
}

function SaveDialog({ title, submit, close, children }: RenderableProps<SaveDialogProps>) {
  return (
    <Dialog title={title} close={close}>
      <Form button={useLocale().t("save")} submit={submit} cancel={() => close()}>
        {children}
      </Form>
    </Dialog>
  );
}
