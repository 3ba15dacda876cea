import type { TFunction } from "i18next";
import { useMemo } from "preact/hooks";
import type { Change } from "#base/change";
import { groupBy } from "#base/group-by";
import { KIND_NAMES } from "#base/readings/kind";
import type { Values } from "#base/settings/values";
import { visibleJson } from "#base/text/visible-text";
import { deviceChange } from "#office/devices/changes";
import type { DeviceDocument, DeviceSettings } from "#office/devices/schemas";
import type { ReadingDocument } from "#office/rooms/schemas";
import type { LiveOffice } from "../connection/office.ts";
import { withEdits } from "../connection/requests.ts";
import { usePolled } from "../connection/use-polled.ts";
import { useTexts } from "../texts/locale.ts";

/** Short, because people watch the values while they connect a sensor. */
export const REFRESH_MS = 2_000;
/** A larger office asks less often, by this much for each 20 rooms. Its lists are long. */
const ROOMS_PER_REFRESH = 20;
export const SETTINGS_PATH = "/v1/device-settings";

export type AllSettings = Readonly<Record<string, DeviceSettings>>;

/** All devices, and by their ids the readings that match a query of `/v1/readings`. */
export function useDevices({ rooms }: LiveOffice, query = "") {
  const everyMs = REFRESH_MS * Math.ceil((rooms.size + 1) / ROOMS_PER_REFRESH);
  const [devices] = usePolled<DeviceDocument[] | undefined>("/v1/devices", everyMs, undefined);
  const [all] = usePolled<ReadingDocument[]>(`/v1/readings${query}`, everyMs, []);
  const readings = useMemo(() => groupBy([...all].sort(byKind), ({ device }) => device), [all]);
  return { devices, readings };
}

/** The Pi sends the newest first, so values would change places all the time. */
function byKind(left: ReadingDocument, right: ReadingDocument): number {
  const order = KIND_NAMES.indexOf(left.kind) - KIND_NAMES.indexOf(right.kind);
  return order || (left.channel < right.channel ? -1 : 1);
}

/** Shows settings that the person has not entered or seen. Throws unless she accepts them. */
export function confirmSettings(settings: Values, t: TFunction<"devices">): void {
  const lines = Object.entries(settings).map(([key, value]) => `${key}: ${visibleJson(value, 0)}`);
  if (!confirm([t("confirmSettings"), ...lines].join("\n"))) throw new Error(t("notSaved"));
}

/** A function that edits the newest settings of a device, and signs them together with `others`. */
export function useChangeDevice() {
  const t = useTexts("devices");
  return (
    id: string,
    edit: (settings: DeviceSettings) => DeviceSettings,
    others: { readonly before?: readonly Change[]; readonly after?: readonly Change[] } = {},
  ) =>
    withEdits(async (session, client) => {
      const listed = ((await session.send("GET", SETTINGS_PATH)) as AllSettings)[id];
      const { value, builtOn, isDoubtful } = await client.deviceToEdit(session, id, listed);
      const next = edit(value);
      if (isDoubtful) confirmSettings(next, t);

      const change = { ...deviceChange(id, next), builtOn };
      await client.change(session, [...(others.before ?? []), change, ...(others.after ?? [])]);
    });
}
