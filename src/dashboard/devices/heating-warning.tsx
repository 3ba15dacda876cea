import { useTexts } from "../texts/locale.ts";

/** Warns that a heater would stay on if all Pis failed. */
export function HeatingWarning() {
  const t = useTexts("devices");
  return (
    <p class="note poor" role="note">
      {t("mayKeepHeating")}
    </p>
  );
}
