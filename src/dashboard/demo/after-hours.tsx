import type { LiveOffice } from "../connection/office.ts";
import { useTexts } from "../texts/locale.ts";
import { useIsDemo } from "./use-is-demo.ts";

/** Tells a visitor why the demo's office is empty, and what they can try. Real Pis show nothing. */
export function AfterHours({ office }: { readonly office: LiveOffice }) {
  const t = useTexts("common");
  const isDemo = useIsDemo();
  if (!isDemo || !isOfficeEmpty(office)) return null;
  return (
    <p class="after-hours">
      {t("demoAfterHours", { zone: office.self?.time_zone ?? "UTC" })}{" "}
      <a href="#/report/last-week">{t("demoLastWeek")}</a>
    </p>
  );
}

/** In their first seconds, the Pis don't know yet that the phones are away. The rooms do. */
function isOfficeEmpty({ people, rooms }: LiveOffice): boolean {
  const presences = [...people.values()].map((person) => person.in);
  if (presences.length === 0 || presences.includes(true)) return false;
  if (!presences.includes(null)) return true;
  return [...rooms.values()].every(({ occupancy }) => occupancy.occupied === false);
}
