import type { RoomReadingDocument } from "#office/rooms/schemas";
import type { ReadingKind } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";

interface ValueProps {
  readonly title: string;
  readonly kind: ReadingKind;
  readonly reading: RoomReadingDocument;
}

/** A value with its age, in the `dl` of a `.current-readings`. */
export function Value({ title, kind, reading }: ValueProps) {
  const { value, unit, stale, age_s, mounted_on } = reading;
  const { texts, format } = useLocale();
  return (
    <div class={stale ? "stale" : undefined}>
      <dt>{mounted_on ? texts.contacts[mounted_on] : title}</dt>
      <dd>
        <span class="value">{format.value(kind, value)}</span> {format.unit(unit)}
      </dd>
      <dd class="source">{stale ? texts.noUpdateFor(format.span(age_s)) : format.ago(age_s)}</dd>
    </div>
  );
}
