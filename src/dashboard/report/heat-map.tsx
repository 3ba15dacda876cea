import { groupBy } from "#base/group-by";
import type { ReportFigures } from "#office/report/schemas";
import { useLocale, useTexts } from "../texts/locale.ts";

/** Shades of the heat map, besides that of an empty hour. */
const SHADES = 5;
/** The heat map always shows these hours, and others if they were in use. */
const DAYTIME = { first: 7, last: 19 };

/** The hours of the day that all heat maps of a report show. */
export function shownHours({ heat_map: days }: ReportFigures): readonly number[] {
  const used = days.flatMap((day) => day.flatMap((share, hour) => (share ? hour : [])));
  const first = Math.min(DAYTIME.first, ...used);
  return Array.from({ length: Math.max(DAYTIME.last, ...used) - first + 1 }, (_, at) => first + at);
}

interface HeatMapProps {
  readonly figures: ReportFigures;
  readonly hours: readonly number[];
  /** Their names, from Monday. */
  readonly weekdays: readonly string[];
}

/** One path for each shade, so that 300 rooms stay fast. An hour without data is struck out. */
export function HeatMap({ figures, hours, weekdays }: HeatMapProps) {
  const { formats } = useLocale().format;
  const t = useTexts("report");
  const cells = figures.heat_map.flatMap((day, y) =>
    hours.map((hour, x) => ({ x, y, share: day[hour] ?? null })),
  );
  const shades = groupBy(cells, ({ share }) => (share === null ? -1 : Math.ceil(share * SHADES)));
  const [top] = cells.filter(({ share }) => share).sort((a, b) => (b.share ?? 0) - (a.share ?? 0));
  const unused = t(`legend.${shades.has(0) ? "empty" : "gap"}`);
  const hourOf = (x: number) => formats.hours(`${hours[x]}:00`);
  const label = top ? t("busiest", { when: `${weekdays[top.y]} ${hourOf(top.x)}` }) : unused;
  const size = `0 0 ${hours.length} ${weekdays.length}`;
  return (
    <svg class="heat-map" viewBox={size} preserveAspectRatio="none" role="img" aria-label={label}>
      {[...shades].map(([shade, all]) => {
        const shape = shade < 0 ? "m.2 .8l.6-.6" : "m.05 .07h.9v.86h-.9z";
        const path = all.map(({ x, y }) => `M${x} ${y}${shape}`).join("");
        return <path key={shade} class={shade < 0 ? "gap" : `shade-${shade}`} d={path} />;
      })}
    </svg>
  );
}

/** The large heat map, with its axes and its key. */
export function WeekChart(map: HeatMapProps) {
  const { formats } = useLocale().format;
  const t = useTexts("report");
  const axis = (labels: readonly string[]) => labels.map((one, at) => <span key={at}>{one}</span>);
  // "10 AM" is wider than its column. Phones hide the first label, the third, and so on.
  const hasRoom = (at: number) =>
    !formats.has12Hours || (at % 4 === 1 && at < map.hours.length - 2);
  const hours = map.hours.map((hour, at) => (hasRoom(at) ? formats.hour(hour) : ""));
  return (
    <div class="panel use-week">
      <h3>{t("week")}</h3>
      <p class="weekdays">{axis(map.weekdays.map((day) => day.slice(0, 3)))}</p>
      <HeatMap {...map} />
      <p class="day-hours">{axis(hours)}</p>
      <p class="shades note">
        {t("legend.empty")} <i /> {t("legend.full")} <i class="gap" /> {t("legend.gap")}
      </p>
    </div>
  );
}
