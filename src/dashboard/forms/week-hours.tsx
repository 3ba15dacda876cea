import "./week-hours.css";
import { WEEKDAYS, type Weekday, type WrittenHours } from "#base/time/week";
import { type Locale, useLocale } from "../texts/locale.ts";
import type { FieldTexts } from "./conflict-dialog.tsx";
import { settingsTexts } from "./settings-texts.ts";

interface Props {
  readonly days: WrittenHours;
  change(days: WrittenHours): void;
}

/** Edits the working hours of the seven days, for the office or for one room. */
export function WeekHours({ days, change }: Props) {
  const locale = useLocale();
  const texts = settingsTexts(locale);
  const usual = WEEKDAYS.map((day) => days[day]).find((one) => one !== "closed") ?? "08:00-18:00";
  const rows = WEEKDAYS.map((day, at) => {
    // The year 2024 began on a Monday.
    const name = locale.format.formats.weekday(at, "long");
    const isOpen = days[day] !== "closed";
    const set = (hours: string) => change({ ...days, [day]: hours });
    // A time input has no 24:00, and is empty while somebody types.
    const times = days[day].split("-").map((time) => time.padStart(5, "0").replace("24:", "00:"));
    const timeInput = (index: number, label: string) => (
      <input
        type="time"
        aria-label={`${name}: ${label}`}
        value={times[index]}
        onChange={({ currentTarget: { value } }) => {
          const [from, to] = times.map((time, one) => (one === index ? value : time));
          if (value !== "") set(`${from}-${to === "00:00" ? "24:00" : to}`);
        }}
      />
    );
    return (
      <div class="week-day" key={day}>
        <label>
          <input type="checkbox" checked={isOpen} onChange={() => set(isOpen ? "closed" : usual)} />
          {name}
        </label>
        <span>
          {isOpen ? timeInput(0, texts.t("from")) : texts.t("closed")}
          {isOpen && <span aria-hidden="true">{texts.t("to")}</span>}
          {isOpen && timeInput(1, texts.t("until"))}
        </span>
      </div>
    );
  });
  return <div>{rows}</div>;
}

/** Presents a field whose last key is a weekday, and whose value is that day's hours. */
export function dayTexts(locale: Locale): Required<FieldTexts> {
  const { format } = locale;
  return {
    labelOf: (path) => format.formats.weekday(WEEKDAYS.indexOf(path.at(-1) as Weekday), "long"),
    textOf: (_, hours) =>
      hours === "closed" ? settingsTexts(locale).t("closed") : format.hours(String(hours)),
  };
}
