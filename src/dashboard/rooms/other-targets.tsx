// Lists a room's targets for kinds other than the temperature. They are set by a typed command or a
// script, and this is where someone can see and remove them.

import { isKind } from "#base/readings/kind";
import type { RoomDocument } from "#office/rooms/schemas";
import { send } from "../connection/requests.ts";
import { may, useUser } from "../connection/user.ts";
import { Form } from "../forms/forms.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";

export function OtherTargets({ room: { room, targets } }: { readonly room: RoomDocument }) {
  const { t: tCommon, format } = useLocale();
  const t = useTexts("room-page");
  const mayRemove = may(useUser(), "use", room);
  const kinds = Object.keys(targets)
    .filter(isKind)
    .filter((kind) => kind !== "temperature");
  if (kinds.length === 0) return null;

  return (
    <section class="panel" aria-labelledby="other-targets-title">
      <h3 id="other-targets-title">{t("otherTargets")}</h3>
      {kinds.map((kind) => (
        <div key={kind} class="titled-control">
          <span>
            {format.kindTitle(kind)}: {format.value(kind, targets[kind]?.value ?? 0)}{" "}
            {format.unit(targets[kind]?.unit ?? "")}
          </span>
          {mayRemove && (
            <Form
              isMinor
              button={tCommon("removeTarget")}
              submit={() => send("DELETE", `/v1/targets/${room}/${kind}`)}
            />
          )}
        </div>
      ))}
    </section>
  );
}
