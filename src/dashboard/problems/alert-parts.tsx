// The parts that current and past alerts have in common.

import type { Severity } from "#base/problems/order";
import type { Problem } from "#base/problems/problem";
import { problemSentence, withoutFullStop } from "#base/problems/sentence";
import { Icon } from "../parts/icon.tsx";
import { type Locale, useLocale } from "../texts/locale.ts";
import { findChartHref, type TimedAlert } from "./chart-link.ts";
import { SEVERITY_LOOKS } from "./severity-looks.ts";

export function SeverityIcon({ severity }: { severity: Severity }) {
  return (
    <span class={`severity is-${severity}`}>
      <Icon name={SEVERITY_LOOKS[severity].icon} />
    </span>
  );
}

export function ChartLink({ alert }: { readonly alert: TimedAlert }) {
  const { t } = useLocale();
  const href = findChartHref(alert);
  return href === undefined ? null : <a href={href}>{t("alerts.showChart")}</a>;
}

/** Describes a problem in full sentences, in the user's language and units. */
export function sentenceOf(problem: Problem, { settings, format }: Locale): string {
  const sentence = problemSentence(problem, settings.language, {
    formats: format.formats,
    degrees: (degC) => format.quantity("temperature", degC),
  });
  if (problem.figures.detail === undefined) return sentence;

  // `detail` is a driver's error, which needs a capital letter and a full stop. Other sentences
  // aren't capitalised, because they may begin with a name such as "lab-pi".
  return `${sentence.charAt(0).toUpperCase()}${withoutFullStop(sentence.slice(1))}.`;
}

/** Keeps each value or range, such as "19–25 °C", on one line with its unit. */
export function withUnbrokenUnits(sentence: string) {
  // Splitting by a group leaves the values at the odd positions.
  return sentence.split(/(\d[\d.,–]*\s(?:°[CF]|ppm|%))/).map((part, index) =>
    index % 2 === 0 ? (
      part
    ) : (
      <span key={index} class="unbroken">
        {part}
      </span>
    ),
  );
}
