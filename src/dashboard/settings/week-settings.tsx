import { useState } from "preact/hooks";
import { type Values, withValue } from "#base/settings/values";
import { WEEKDAYS, type WrittenHours } from "#base/time/week";
import { useForm } from "../forms/form-context.ts";
import type { FormSchema } from "../forms/form-schema.ts";
import { Mistake } from "../forms/settings-form.tsx";
import { WeekHours } from "../forms/week-hours.tsx";
import { SecondaryButton, SmallButton } from "../parts/controls.tsx";
import { useLocale } from "../texts/locale.ts";

interface Props {
  readonly schema: FormSchema;
  readonly values: Values;
  change(values: Values): void;
}

/** The office's working hours and holidays. */
export function WeekSettings({ schema, values, change }: Props) {
  const { texts, mistakes } = useForm();
  const { wordsLocale } = useLocale().format.formats;
  const [next, setNext] = useState({ first: "", last: "", isYearly: false });
  const standard = (day: string) => schema.properties?.[day]?.default;
  const days = Object.fromEntries(WEEKDAYS.map((day) => [day, values[day] ?? standard(day)]));
  const changeDays = (hours: WrittenHours) => {
    const changed = Object.entries(hours).filter(([day, text]) => text !== days[day]);
    change({ ...values, ...Object.fromEntries(changed) });
  };
  const holidays = (values.holidays ?? []) as readonly string[];
  const changeHolidays = (all: readonly string[]) =>
    change(withValue(values, ["holidays"], all.length === 0 ? undefined : all));
  const add = () => {
    const dates = [...new Set([next.first, next.last || next.first])].sort();
    const holiday = dates.map((date) => (next.isYearly ? date.slice(-5) : date)).join("..");
    changeHolidays([...new Set([...holidays, holiday])].sort());
    setNext({ ...next, first: "", last: "" });
  };
  const dateText = (date: string) =>
    // A yearly date is shown without its year. The year 2000 has a 29 February.
    new Date(`${date.padStart(10, "2000-")}T12:00`).toLocaleDateString(wordsLocale, {
      day: "numeric",
      month: "long",
      year: date.length > 5 ? "numeric" : undefined,
    });
  const dateInput = (end: "first" | "last") => (
    <label>
      {texts.t(`holiday.${end}`)}
      <input
        type="date"
        value={next[end]}
        onInput={({ currentTarget }) => setNext({ ...next, [end]: currentTarget.value })}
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
            <SmallButton onClick={() => changeHolidays(holidays.filter((one) => one !== holiday))}>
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
              onChange={() => setNext({ ...next, isYearly: !next.isYearly })}
            />
            {texts.t("holiday.yearly")}
          </label>
          <SecondaryButton disabled={next.first === ""} onClick={add}>
            {texts.t("holiday.add")}
          </SecondaryButton>
        </div>
      </fieldset>
    </>
  );
}
