// Tells the user about a target that couldn't be saved after they had left its room's control.

import { useShared } from "../browser/shared.ts";
import { errorText } from "../connection/requests.ts";
import { SmallButton } from "../parts/controls.tsx";
import { roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";
import { forgetChange, roomsWithControl, targetChanges } from "./target-changes.ts";

export function UnsavedTargets() {
  const t = useTexts("common");
  const withControl = useShared(roomsWithControl);
  const [room, change] =
    [...useShared(targetChanges)].find(
      ([key, { state }]) => state === "failed" && !withControl.includes(key),
    ) ?? [];
  if (room === undefined || change?.state !== "failed") return null;

  return (
    <p class="panel refused" role="alert">
      {t("targetNotSaved", { room: roomName(room) })} {errorText(change.failure, t)}{" "}
      <SmallButton onClick={() => forgetChange(room, change)}>{t("close")}</SmallButton>
    </p>
  );
}
