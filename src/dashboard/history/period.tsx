import { PERIODS } from "../parts/period-lengths.ts";
import "./period.css";
import { useMemo } from "preact/hooks";
import { setQuery, useQuery } from "../browser/address.ts";
import { nodeNowMs } from "../browser/node-clock.ts";
import { Segmented } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";

/** The time that a chart shows. */
export interface ChartPeriod {
  readonly length: keyof typeof PERIODS;
  /** Seconds since 1970. Without it, the chart ends now and moves on. */
  readonly endS?: number | undefined;
}

/** While somebody types a year, the field has the years 2, 20 and 202. */
const FIRST_DAY = "2000-01-01";

const LENGTHS = Object.keys(PERIODS) as readonly ChartPeriod["length"][];

/** The period in the address, as in `?period=week&until=2026-12-21T23:00:00Z`. */
export function useChartPeriod(usual: ChartPeriod["length"] = "day") {
  const query = useQuery();
  const length = LENGTHS.find((one) => one === query.get("period")) ?? usual;
  const endMs = Date.parse(query.get("until") ?? "");
  const endS = endMs >= Date.parse(FIRST_DAY) && endMs < nodeNowMs() ? endMs / 1_000 : undefined;
  const period = useMemo((): ChartPeriod => ({ length, endS }), [length, endS]);

  const choose = (next: ChartPeriod) =>
    setQuery({
      period: next.length === usual ? "" : next.length,
      until: next.endS ? new Date(next.endS * 1_000).toISOString().replace(".000", "") : "",
    });
  return [period, choose] as const;
}

interface Props {
  readonly period: ChartPeriod;
  onChange(period: ChartPeriod): void;
}

/** The length of a period, and its last day with buttons for earlier and later. */
export function PeriodChoice({ period, onChange }: Props) {
  const t = useTexts("common");
  const { format } = useLocale();
  const { spanS, stepS } = PERIODS[period.length];
  const nowS = nodeNowMs() / 1_000;
  const endS = period.endS ?? Math.ceil(nowS / stepS) * stepS;
  const endAt = (atS: number) => onChange({ ...period, endS: atS < nowS ? atS : undefined });
  const lastMs = Math.min(nowS, endS - 1) * 1_000;
  const lastDay = format.inOffice(lastMs).toISOString().slice(0, FIRST_DAY.length);
  // The page renders with each reading, which must not reset a date that is half typed.
  const field = useMemo(
    () => (
      <input
        type="date"
        aria-label={t("lastDay")}
        title={t("lastDay")}
        min={FIRST_DAY}
        value={lastDay}
        onChange={({ currentTarget: { value } }) => {
          if (value >= FIRST_DAY) endAt(format.endOfDay(value) / 1_000);
        }}
      />
    ),
    [period, lastDay, t, format],
  );

  return (
    <div class="period-choice">
      <Segmented
        title={t("period")}
        options={LENGTHS.map((one) => [one, t(`periods.${one}`)])}
        selected={period.length}
        onSelect={(length) => onChange({ ...period, length })}
      />
      <div>
        <button
          type="button"
          class="secondary icon-button"
          aria-label={t("earlier")}
          onClick={() => endAt(endS - spanS)}
        >
          <Icon name="previous" />
        </button>
        {field}
        <button
          type="button"
          class="secondary icon-button"
          aria-label={t("later")}
          disabled={period.endS === undefined}
          onClick={() => endAt(endS + spanS)}
        >
          <Icon name="next" />
        </button>
      </div>
    </div>
  );
}
