// Keeps the dashboard from asking for a sensor that has been added, but hasn't reported yet.

import type { ComponentChildren } from "preact";
import { shortenList } from "#base/text/shorten-list";
import { MINUTE_MS } from "#base/time/time";
import type { DeviceDocument } from "#office/devices/schemas";
import { useRead } from "../connection/use-read.ts";
import { useTexts } from "../texts/locale.ts";

interface Props {
  /** A room's key. Without it, the component stands for the whole office. */
  readonly room?: string;
  readonly children: ComponentChildren;
}

/** Shows an invitation to add a sensor, once it is known that no sensor is about to report. */
export function UnlessWaiting({ room, children }: Props) {
  const t = useTexts("common");
  const { data, failure } = useRead<DeviceDocument[]>("/v1/devices", { everyMs: MINUTE_MS });
  if (data === undefined && failure === undefined) return null;

  const names = (data ?? [])
    .filter((device) => device.state === "waiting" && device.room === (room ?? device.room))
    .map(({ name }) => name);
  if (names.length === 0) return <>{children}</>;

  // The office's page leaves it to the cards to name the sensors.
  return room ? <p class="note">{t("waitingFor", { names: shortenList(names) })}</p> : null;
}
