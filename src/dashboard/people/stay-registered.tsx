// Checks in the background that the phone on which the dashboard is open is still registered. If
// the phone had to be registered again under a new MAC address, a notice tells the user.

import { useEffect } from "preact/hooks";
import { useShared } from "../browser/shared.ts";
import { useUser } from "../connection/user.ts";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";
import { restoredName } from "./own-device.ts";

export function StayRegistered() {
  const t = useTexts("common");
  const user = useUser();
  const name = useShared(restoredName);

  // `user` becomes a new object after each reconnection, and when someone returns to an open tab.
  // The check therefore runs again at those moments.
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
