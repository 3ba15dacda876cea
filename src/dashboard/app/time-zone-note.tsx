// Tells the user that times are shown in the office's time zone, if their browser is in another
// zone.

import { useLocale } from "../texts/locale.ts";

export function TimeZoneNote() {
  const { t, format } = useLocale();
  if (!format.isInOtherZone()) return null;

  return <p class="note">{t("officeTimes", { zone: format.zone?.replace(/_/g, " ") })}</p>;
}
