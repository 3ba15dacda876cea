// The button in a room's panel that deletes the room, and the dialog that confirms the deletion.

import { Fragment } from "preact";
import { useState } from "preact/hooks";
import { deviceHref, piHref } from "../browser/route.ts";
import { CONFLICT, errorText, send, type WriteResult } from "../connection/requests.ts";
import { Dependents, dependentsPath, isChecking, useDependents } from "../forms/dependents.tsx";
import { FormDialog } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";

/** Starts with a dry run, so that the user isn't asked to confirm a deletion that would be refused. */
export function DeleteRoom({ room }: { readonly room: string }) {
  const tCommon = useTexts("common");
  const t = useTexts("room-panel");
  const [dryRun, setDryRun] = useState<WriteResult>();
  const failed = dryRun?.ok === false ? dryRun : undefined;
  // The Pis and devices that are still in the room, and so prevent its deletion.
  const blockers = (failed?.status === CONFLICT && failed.errors) || [];
  const check = async () => setDryRun(await send("DELETE", `/v1/rooms/${room}?dry_run=yes`));

  return (
    <div class="delete-room">
      <p class="actions">
        <SmallButton onClick={check}>{t("delete")}</SmallButton>
        <span class="note">{t("deleteHint")}</span>
      </p>
      {failed && (
        <p role="alert">
          {blockers.length > 0
            ? t("notEmpty", { room: roomName(room) })
            : errorText(failed, tCommon)}
          {blockers.map(({ place: [table, id = ""], detail }, index) => (
            <Fragment key={id}>
              {index === 0 ? " " : ", "}
              <a href={table === "pi" ? piHref(id) : deviceHref(id)}>{detail}</a>
            </Fragment>
          ))}
        </p>
      )}
      {dryRun?.ok && <ConfirmDeletion room={room} close={() => setDryRun(undefined)} />}
    </div>
  );
}

function ConfirmDeletion({ room, close }: { readonly room: string; close(): void }) {
  const t = useTexts("room-panel");
  const path = `/v1/rooms/${room}`;
  const dependents = useDependents(dependentsPath(path));
  return (
    <FormDialog
      title={t("deleteTitle", { room: roomName(room) })}
      button={t("deleteRoom")}
      isDisabled={isChecking(dependents)}
      submit={() => send("DELETE", path)}
      onSuccess={() => location.assign("#/")}
      close={close}
    >
      <p>{t("deleteHelp")}</p>
      <Dependents read={dependents} />
    </FormDialog>
  );
}
