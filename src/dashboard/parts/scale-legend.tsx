// Explains the colours of values on History and the floor plan.

import "./scale-legend.css";
import type { ComponentChildren } from "preact";
import type { ReadingKind } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { type ComfortSide, listShades, type ValueRange } from "./colour-scale.ts";
import { Icon } from "./icon.tsx";

/** A value outside the comfort range has an arrow as well as a colour. */
export const ARROWS = { above: "up", below: "down" } as const;

interface Props {
  readonly kind: ReadingKind;
  /** The comfort ranges of the rooms. */
  readonly ranges: readonly ValueRange[];
  /** The values at the ends of the scale, for a kind that has no comfort range. */
  readonly axis?: ValueRange;
  readonly children?: ComponentChildren;
}

/** Lists the shades. It only states a limit's value if all rooms have the same limit. */
export function ScaleLegend({ kind, ranges, axis, children }: Props) {
  const { format } = useLocale();
  const t = useTexts("compare");
  const text = (value: number) => format.mean(kind, format.toUserUnit(kind, value));
  const swatches = (side: ComfortSide) => (
    <span class="swatches">
      {listShades(kind, side).map((background) => (
        <i key={background} style={{ background }} />
      ))}
    </span>
  );
  const entry = (side: keyof typeof ARROWS, end: keyof ValueRange) => {
    const [limit, ...others] = new Set(ranges.map((range) => range[end]).filter(Number.isFinite));
    if (limit === undefined) return null;
    return (
      <li>
        {swatches(side)} <Icon name={ARROWS[side]} />
        {others.length === 0 ? t(`limits.${side}`, { limit: text(limit) }) : t(`sides.${side}`)}
      </li>
    );
  };

  const above = entry("above", "high");
  return (
    <ul class="scale-legend" aria-label={t("legend")}>
      {entry("below", "low")}
      <li>
        {swatches("within")}{" "}
        {axis && !above ? `${text(axis.low)} – ${text(axis.high)}` : t("sides.within")}
      </li>
      {above}
      {children}
    </ul>
  );
}
