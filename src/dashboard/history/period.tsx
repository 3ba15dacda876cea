// The period that a chart shows, and the control for choosing it. The period is kept in the URL.

import { PERIODS } from "#base/time/period-lengths";
import "./period.css";
import type { ComponentProps } from "preact";
import { useMemo } from "preact/hooks";
import { setQuery, useQuery } from "../browser/address.ts";
import { nodeNowMs } from "../browser/node-clock.ts";
import { Segmented } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { useLocale, useTexts } from "../texts/locale.ts";
import { addLength } from "./office-time.ts";

/** The period as someone has chosen it. */
interface ChosenPeriod {
  readonly length: keyof typeof PERIODS;
  /** The end in Unix seconds. If it is undefined, the chart ends now and keeps moving. */
  readonly endS?: number | undefined;
}

export interface ChartPeriod extends ChosenPeriod {
  /** The exact length in seconds, which every request about the period must use. */
  readonly spanS: number;
}

/** Earlier dates are ignored, because the field reports the years 2, 20 and 202 during typing. */
const FIRST_DAY = "1970-01-01";

const LENGTHS = Object.keys(PERIODS) as readonly ChartPeriod["length"][];

/** Returns the URL's period, as in `?period=week&until=2026-12-21T23:00:00Z`, and its setter. */
export function useChartPeriod(defaultLength: ChartPeriod["length"] = "day") {
  const query = useQuery();
  const { format } = useLocale();
  const length = LENGTHS.find((candidate) => candidate === query.get("period")) ?? defaultLength;
  const endMs = Date.parse(query.get("until") ?? "");
  const endS = endMs >= Date.parse(FIRST_DAY) && endMs < nodeNowMs() ? endMs / 1_000 : undefined;
  const usualS = PERIODS[length].spanS;
  const spanS = endS === undefined ? usualS : Math.round(endS - addLength(endS, -usualS, format));
  const period = useMemo((): ChartPeriod => ({ length, endS, spanS }), [length, endS, spanS]);

  // An empty value removes the parameter from the URL.
  const choose = (next: ChosenPeriod) =>
    setQuery({ ...formatPeriod(next), ...(next.length === defaultLength && { period: "" }) });
  return [period, choose] as const;
}

/** Returns the query parameters with which another page shows the same period. */
export function formatPeriod({ length, endS }: ChosenPeriod): Record<string, string> {
  const until = endS ? new Date(endS * 1_000).toISOString().replace(".000", "") : "";
  return { period: length, until };
}

interface Props {
  readonly period: ChartPeriod;
  onChange(period: ChosenPeriod): void;
}

/** Lets the user choose the period's length and last day, or step to the previous or next one. */
export function PeriodChoice({ period, onChange }: Props) {
  const t = useTexts("common");
  const { format } = useLocale();

  // `spanS` is the period's length, and `stepS` is the time between two points. `nodeNowMs` uses
  // the Pi's clock instead of the browser's.
  const { spanS, stepS } = PERIODS[period.length];
  const nowS = nodeNowMs() / 1_000;
  const endS = period.endS ?? Math.ceil(nowS / stepS) * stepS;
  const endAt = (atS: number) => onChange({ ...period, endS: atS < nowS ? atS : undefined });
  // The end is exclusive, so a period that ends at midnight shows the day before.
  const lastMs = Math.min(nowS, endS - 1) * 1_000;
  const lastDay = format.inOffice(lastMs).toISOString().slice(0, "YYYY-MM-DD".length);

  // Memoise the field, as each new reading re-renders the page and would reset a half-typed date.
  const dateField = useMemo(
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
    <div class="control-row period-choice">
      <Segmented
        title={t("period")}
        options={LENGTHS.map((option) => [option, t(`periods.${option}`)])}
        selected={period.length}
        onSelect={(length) => onChange({ ...period, length })}
      />
      <div>
        <StepButton to="previous" onClick={() => endAt(addLength(endS, -spanS, format))} />
        {dateField}
        <StepButton
          to="next"
          disabled={period.endS === undefined}
          onClick={() => endAt(addLength(endS, spanS, format))}
        />
      </div>
    </div>
  );
}

/** An arrow that leads to the previous or the next period. */
export function StepButton({
  to,
  ...props
}: ComponentProps<"button"> & { to: "previous" | "next" }) {
  const t = useTexts("common");
  const label = to === "previous" ? t("earlier") : t("later");
  return (
    <button type="button" class="secondary icon-button" aria-label={label} {...props}>
      <Icon name={to} />
    </button>
  );
}
