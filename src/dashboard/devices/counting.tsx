// Lets administrators decide whether a sensor counts for its room, which means that its readings
// contribute to the room's values. A channel is one value that a device measures.

import type { DeviceDocument } from "#office/devices/schemas";
import { unconfirmedChannels, withCounting } from "#office/devices/shared/counting";
import type { ReadingDocument } from "#office/rooms/schemas";
import { editDevice, toggleCounting } from "../forms/edit-device.ts";
import { Form } from "../forms/forms.tsx";
import { roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";

/** Asks whether a thermometer that was added automatically measures the air in its room. */
export function ConfirmThermometer({ device }: { readonly device: DeviceDocument }) {
  const t = useTexts("devices");
  // The setting looks like `{ temperature: "unconfirmed" }`. The answer replaces each "unconfirmed"
  // with true or false.
  const answerWith = ({ counts }: { readonly counts: boolean }) =>
    editDevice(device.id, (settings) => {
      const before = settings.counts_for_room;
      const answers = unconfirmedChannels(before).map((channel) => [channel, counts]);
      return {
        ...settings,
        counts_for_room: withCounting(before, Object.fromEntries(answers), []),
      };
    });

  return (
    <section class="panel confirm-thermometer" aria-labelledby="confirm-title">
      <h3 id="confirm-title">{t("counting.question", { room: roomName(device.room) })}</h3>
      <p class="muted">{t("counting.help")}</p>
      <div>
        <Form button={t("counting.yes")} submit={() => answerWith({ counts: true })} isMinor />
        <Form button={t("counting.no")} submit={() => answerWith({ counts: false })} isMinor />
      </div>
    </section>
  );
}

interface CountingFormProps {
  readonly reading: ReadingDocument;
  /** All channels of the reading's device. */
  readonly channels: readonly string[];
}

/** Leaves one channel of a device out of its room's values, or lets it count again. */
export function CountingForm({ reading, channels }: CountingFormProps) {
  const t = useTexts("devices");
  const { room, counts_for_room: counts } = reading;
  const button = t(counts ? "counting.stop" : "counting.start", { room: roomName(room) });
  return (
    <Form button={button} submit={() => toggleCounting(reading, channels)} isMinor>
      <p class="muted">{t("counting.help")}</p>
    </Form>
  );
}
