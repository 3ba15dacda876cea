// Tells the user that the demo's readings come from a file, and that their dates have been shifted.

import type { RecordingDocument } from "#demo/schemas";
import { useLocale, useTexts } from "../texts/locale.ts";

export function RecordingNote({ recording }: { readonly recording: RecordingDocument }) {
  const { format } = useLocale();
  const t = useTexts("demo");
  const { file, shifted_days: days, ends_at: end } = recording;
  const span = Math.abs(days).toLocaleString(format.formats.wordsLocale, {
    style: "unit",
    unit: "day",
    unitDisplay: "long",
  });
  const last = format.dateTime(end);
  return <p class="recording-note">{t("recording", { file, span, end: last })}</p>;
}
