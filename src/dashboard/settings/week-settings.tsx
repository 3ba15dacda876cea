// The editor for the office's working hours and holidays. A holiday is stored as a date, or as a
// range such as "2026-12-24..2026-12-31". Dates without a year repeat every year.

import { useState } from "preact/hooks";
import { withValue } from "#base/settings/values";
import { WEEKDAYS, type WrittenHours } from "#base/time/week";
import { useForm } from "../forms/form-context.ts";
import { type FieldsProps, Mistake } from "../forms/settings-form.tsx";
import { WeekHours } from "../forms/week-hours.tsx";
import { SecondaryButton, SmallButton } from "../parts/controls.tsx";
import { useLocale } from "../texts/locale.ts";

type Props = Pick<FieldsProps, "schema" | "values" | "change">;

export function WeekSettings({ schema, values, change }: Props) {
  const { texts, mistakes } = useForm();
  const { wordsLocale } = useLocale().format.formats;
  const [newHoliday, setNewHoliday] = useState({ first: "", last: "", isYearly: false });

  const defaultHours = (day: string) => schema.properties?.[day]?.default;
  const days = Object.fromEntries(WEEKDAYS.map((day) => [day, values[day] ?? defaultHours(day)]));
  const changeDays = (hours: WrittenHours) => {
    // Only store the days that the user changed, so that the others keep following their defaults.
    const changed = Object.entries(hours).filter(([day, text]) => text !== days[day]);
    change({ ...values, ...Object.fromEntries(changed) });
  };

  const holidays = (values.holidays ?? []) as readonly string[];
  const changeHolidays = (updated: readonly string[]) =>
    change(withValue(values, ["holidays"], updated.length === 0 ? undefined : updated));
  const add = () => {
    const dates = [...new Set([newHoliday.first, newHoliday.last || newHoliday.first])].sort();
    const holiday = dates
      .map((date) => (newHoliday.isYearly ? date.slice(-"MM-DD".length) : date))
      .join("..");
    changeHolidays([...new Set([...holidays, holiday])].sort());
    setNewHoliday({ ...newHoliday, first: "", last: "" });
  };

  const dateText = (date: string) =>
    // A yearly date is shown without a year. We parse it as a date in 2000, which was a leap year.
    new Date(`${date.padStart("YYYY-MM-DD".length, "2000-")}T12:00`).toLocaleDateString(
      wordsLocale,
      {
        day: "numeric",
        month: "long",
        year: date.length > "MM-DD".length ? "numeric" : undefined,
      },
    );
  const dateInput = (end: "first" | "last") => (
    <label>
      {texts.t(`holiday.${end}`)}
      <input
        type="date"
        value={newHoliday[end]}
        onInput={({ currentTarget }) =>
          setNewHoliday({ ...newHoliday, [end]: currentTarget.value })
        }
      />
    </label>
  );

  return (
    <>
      <WeekHours days={days as WrittenHours} change={changeDays} />
      {[...mistakes.keys()].map(
        (key) => key.startsWith("week.") && <Mistake key={key} path={key} />,
      )}
      <fieldset class="group">
        <legend>{texts.field("week.holidays", "").title}</legend>
        {holidays.map((holiday) => (
          <p key={holiday}>
            {holiday.split("..").map(dateText).join(" – ")}{" "}
            <SmallButton
              onClick={() => changeHolidays(holidays.filter((other) => other !== holiday))}
            >
              {texts.t("remove")}
            </SmallButton>
          </p>
        ))}
        <div class="words">
          {dateInput("first")}
          {dateInput("last")}
          <label>
            <input
              type="checkbox"
              onChange={() => setNewHoliday({ ...newHoliday, isYearly: !newHoliday.isYearly })}
            />
            {texts.t("holiday.yearly")}
          </label>
          <SecondaryButton disabled={newHoliday.first === ""} onClick={add}>
            {texts.t("holiday.add")}
          </SecondaryButton>
        </div>
      </fieldset>
    </>
  );
}
