// Lets administrators forget a kind of reading that a device once sent by mistake, which would
// otherwise keep the device stale for ever. Forgetting stores `KIND: false` in its settings.

import { isKind, type Kind } from "#base/readings/kind";
import type { DeviceDocument } from "#office/devices/schemas";
import { NAMED_PLATFORMS } from "#office/devices/shared/named-platforms";
import type { ReadingDocument } from "#office/rooms/schemas";
import { send } from "../connection/requests.ts";
import { useRead } from "../connection/use-read.ts";
import { Form } from "../forms/forms.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { type AllSettings, SETTINGS_PATH } from "./use-devices.ts";

interface Props {
  readonly device: DeviceDocument;
  readonly readings: readonly ReadingDocument[];
}

export function ForgottenKinds({ device, readings }: Props) {
  const t = useTexts("devices");
  const { format } = useLocale();
  // The panel "Device settings" makes the same request, and reports its failure.
  const settings = useRead<AllSettings>(SETTINGS_PATH).data?.[device.id];
  if (settings === undefined) return null;

  const forgotten = Object.keys(settings)
    .filter(isKind)
    .filter((kind) => settings[kind] === false);
  // A kind that has filters is no mistake, and forgetting it would overwrite them.
  const abandoned = findAbandonedKinds(device, readings).filter((kind) => !(kind in settings));
  if (forgotten.length + abandoned.length === 0) return null;

  const action = (kind: Kind, name: "forget" | "restore") => {
    const what = format.kindTitle(kind);
    const patch = { [kind]: name === "forget" ? false : null };
    return (
      <Form
        key={`${name} ${kind}`}
        button={t(`forgetting.${name}`, { what })}
        submit={() => send("PATCH", `/v1/devices/${device.id}`, patch)}
        isMinor
      >
        <p class="muted">{t(`forgetting.${name}Help`, { what })}</p>
      </Form>
    );
  };
  return (
    <section class="panel" aria-labelledby="forgetting-title">
      <h3 id="forgetting-title">{t("forgetting.title")}</h3>
      {abandoned.map((kind) => action(kind, "forget"))}
      {forgotten.map((kind) => action(kind, "restore"))}
    </section>
  );
}

/**
 * Returns the kinds that a device has stopped sending, while it still sends others. A device that
 * sends nothing at all has a fault, which forgetting must not hide.
 */
function findAbandonedKinds(
  { platform, stale_kinds = [] }: DeviceDocument,
  readings: readonly ReadingDocument[],
): readonly Kind[] {
  const isSending = readings.some(({ stale }) => !stale);
  return isSending && NAMED_PLATFORMS.includes(platform) ? stale_kinds : [];
}
