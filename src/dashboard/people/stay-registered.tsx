import { useEffect } from "preact/hooks";
import { useShared } from "../browser/shared.ts";
import { useUser } from "../connection/user.ts";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";
import { restoredName } from "./own-device.ts";

/** Keeps the phone that shows this page registered, and says so if that took a change. */
export function StayRegistered() {
  const t = useTexts("common");
  const user = useUser();
  const name = useShared(restoredName);
  // The user is new after each connection, and when somebody returns to a tab that was left open.
  useEffect(() => {
    if (user === undefined) return;
    import("./registration.ts").then(
      ({ keepRegistration }) => keepRegistration(),
      () => {},
    );
  }, [user]);

  if (name === undefined) return null;
  return (
    <p class="panel restored" role="status">
      {t("nameRestored", { name })}{" "}
      <SmallButton onClick={() => restoredName.set(undefined)}>{t("close")}</SmallButton>
    </p>
  );
}
