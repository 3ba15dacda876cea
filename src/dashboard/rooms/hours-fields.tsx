// The part of a room's settings in which it gets its own working hours.

import { useState } from "preact/hooks";
import { mappingOf } from "#base/settings/values";
import { WEEKDAYS, type WrittenHours } from "#base/time/week";
import { DEFAULT_HOURS } from "#config/shared/default-hours";
import type { SettingsDocument } from "#office/settings/schemas";
import { ReadFailure } from "../connection/read-status.tsx";
import { useRead } from "../connection/use-read.ts";
import { WeekHours } from "../forms/week-hours.tsx";
import { Select } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

const ALL_DAY = "00:00-24:00";
const CHOICES = ["office", "always", "own"] as const;
type Choice = (typeof CHOICES)[number];

interface Props {
  /** Null if the room follows the office's hours. */
  readonly hours: WrittenHours | null;
  change(hours: WrittenHours | null): void;
}

export function HoursFields({ hours, change }: Props) {
  const t = useTexts("room-panel");
  const read = useRead<SettingsDocument>("/v1/settings");
  // The days stay on the page while someone edits them, even if they come to cover the whole week.
  const [isEditingDays, setEditingDays] = useState(false);
  const choice = isEditingDays && hours ? "own" : choiceOf(hours);

  const choose = (next: string) => {
    const officeWeek = { ...DEFAULT_HOURS, ...mappingOf(read.data?.values.week) };
    setEditingDays(next === "own");
    if (next === "office") return change(null);

    const days = WEEKDAYS.map((day) => [day, next === "always" ? ALL_DAY : officeWeek[day]]);
    change(Object.fromEntries(days));
  };

  return (
    <div class="wide">
      <label for="room-hours">{t("hours")}</label>
      <Select
        id="room-hours"
        options={CHOICES.map((value) => [value, t(`hoursChoices.${value}`)])}
        value={choice}
        choose={choose}
      />
      <p class="note">{t("hoursHint")}</p>
      {choice === "own" && <ReadFailure read={read} what="settings" />}
      {choice === "own" && hours && <WeekHours days={hours} change={change} />}
    </div>
  );
}

function choiceOf(hours: WrittenHours | null): Choice {
  if (hours === null) return "office";
  return WEEKDAYS.every((day) => hours[day] === ALL_DAY) ? "always" : "own";
}
