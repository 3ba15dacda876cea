// A safety warning for a device that would leave its heater on if all Pis failed.

import { useTexts } from "../texts/locale.ts";

export function HeatingWarning() {
  const t = useTexts("devices");
  return (
    <p class="note poor" role="note">
      {t("mayKeepHeating")}
    </p>
  );
}
