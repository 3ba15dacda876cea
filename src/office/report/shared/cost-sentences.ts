// Says what the energy of a report cost, for the dashboard, the command line and the weekly summary.

import type { Formats } from "#base/language/formats";
import { textsIn } from "#base/language/translate";
import type { ReportDocument } from "../schemas.ts";

type ReportedCosts = Pick<ReportDocument, "office" | "currency" | "days">;

/** Returns the total cost and its estimated part. Without a price, it only gives the estimated kWh. */
export function costSentences(report: ReportedCosts, formats: Formats): string[] {
  const t = textsIn(formats.language, "findings");
  const { cost = null, estimated_cost, estimated_kwh } = report.office;
  const { currency } = report;
  const kwh = formats.fixed(estimated_kwh ?? 0, 1);
  if (cost === null || !currency) return estimated_kwh ? [t("cost.estimatedEnergy", { kwh })] : [];

  const total = formats.money(cost, currency);
  const estimate = formats.money(estimated_cost ?? 0, currency);
  const sentence = estimated_cost
    ? t("cost.estimated", { total, estimate, kwh })
    : t("cost.measured", { total });
  return [sentence, ...unpricedSentences(report, formats)];
}

/** Says how many days the costs leave out, because they had no price or another currency. */
export function unpricedSentences({ currency, days }: ReportedCosts, formats: Formats): string[] {
  const count = days.filter(({ price_per_kwh }) => price_per_kwh === null).length;
  if (!currency || count === 0) return [];
  return [textsIn(formats.language, "findings")("cost.unpriced", { count, currency })];
}
