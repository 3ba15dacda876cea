// Helps an administrator who has noticed wrong readings in a room's chart. Readings are excluded on
// the page of their device, so this panel links to each device in the room.

import type { DeviceDocument } from "#office/devices/schemas";
import { deviceHref } from "../browser/route.ts";
import { ReadStatus } from "../connection/read-status.tsx";
import { useRead } from "../connection/use-read.ts";
import { focusOnOpen } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

export function WrongReadings({ room }: { readonly room: string }) {
  const t = useTexts("chart");
  const read = useRead<DeviceDocument[]>("/v1/devices");
  const devices = read.data ?? [];
  return (
    <section class="wrong-readings" aria-label={t("wrongReadings")} tabindex={-1} ref={focusOnOpen}>
      <p class="note">{t("chooseWrongDevice")}</p>
      <ReadStatus read={read} what="devices" />
      <ul class="actions">
        {devices
          .filter((device) => device.room === room)
          .map(({ id, name }) => (
            <li key={id}>
              <a href={deviceHref(id)}>{name}</a>
            </li>
          ))}
      </ul>
    </section>
  );
}
