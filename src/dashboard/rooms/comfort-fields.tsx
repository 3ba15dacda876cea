// The part of a room's settings in which it overrides the office's comfort range.

import { useState } from "preact/hooks";
import { propertiesOf } from "#base/readings/kind";
import { withValue } from "#base/settings/values";
import { COMFORT_FIELDS, COMFORT_KINDS, type ComfortSettings } from "#config/shared/comfort-range";
import type { SettingsDocument } from "#office/settings/schemas";
import { ReadFailure } from "../connection/read-status.tsx";
import { useRead } from "../connection/use-read.ts";
import { Amount } from "../forms/settings-controls.tsx";
import { settingsTexts } from "../forms/settings-texts.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { findOfficeRange } from "./comfort-range.ts";

interface Props {
  /** The limits that the room overrides. It uses the office's values for the others. */
  readonly limits: Partial<ComfortSettings>;
  change(limits: Partial<ComfortSettings>): void;
}

/**
 * Shows a number field for each limit. The section starts collapsed unless the room has its own
 * limits. An empty field shows the office's limit.
 */
export function ComfortFields({ limits, change }: Props) {
  const t = useTexts("room-panel");
  const { names } = settingsTexts(useLocale());
  const [isOpen, setOpen] = useState(Object.keys(limits).length > 0);
  const read = useRead<SettingsDocument>("/v1/settings");
  const officeRange = read.data && findOfficeRange(read.data);

  return (
    <details class="wide" open={isOpen} onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{names.title("comfort_range")}</summary>
      <p class="note">
        {names.help("comfort_range")} {t("comfortHint")}
      </p>
      <ReadFailure read={read} what="settings" />
      <div class="comfort-fields">
        {COMFORT_FIELDS.map((field) => {
          const { min, max } = propertiesOf(COMFORT_KINDS[field]);
          const path = `comfort_range.${field}`;
          return (
            <div key={field}>
              <label for={`room-${field}`}>{names.title(path)}</label>
              <Amount
                common={{ id: `room-${field}`, required: false }}
                schema={{ minimum: min, maximum: max, default: officeRange?.[field] }}
                name={field}
                path={path}
                around={limits}
                value={limits[field]}
                change={(value) => change(withValue(limits, [field], value))}
              />
            </div>
          );
        })}
      </div>
    </details>
  );
}
