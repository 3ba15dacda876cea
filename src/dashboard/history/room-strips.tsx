// A hundred lines in one chart can't be told apart, so each room is a strip of colours.

import { useMemo, useState } from "preact/hooks";
import { groupBy } from "#base/group-by";
import { isBooleanKind } from "#base/readings/kind";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import { figuresOfPoints } from "#office/history/shared/point-figures";
import { roomHref } from "../browser/route.ts";
import { compareNames, roomText } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

export const FIGURES = ["lowest", "average", "highest"] as const;
export type RoomOrder = "name" | (typeof FIGURES)[number];

/** From low to high. Colour-blind people can read them (ColorBrewer's RdYlBu). */
const COLOURS = "#4575b4 #74add1 #abd9e9 #e0f3f8 #ffffbf #fee090 #fdae61 #f46d43 #d73027".split(
  " ",
);
/** This share of the values lies beyond each end of the scale, so that a spike can't flatten it. */
const OUTLIERS = 0.01;

interface Props {
  readonly history: OfficeHistoryDocument;
  readonly order: RoomOrder;
}

/** A row for each room. Pointing at a time shows the values of all rooms at that time. */
export function RoomStrips({ history, order }: Props) {
  const { format } = useLocale();
  const t = useTexts("common");
  const [pointed, setPointed] = useState<number>();
  const { rows, scale, steps, timeOf } = useMemo(() => stripsOf(history), [history, t]);
  if (rows.length === 0) return <p class="muted">{t("historyStates.empty")}</p>;

  const text = (value?: number) =>
    value === undefined ? "–" : format.mean(history.kind, format.toUserUnit(history.kind, value));
  const rank = ({ figures }: (typeof rows)[number]) =>
    order === "name" ? 0 : figures[order] * (order === "lowest" ? 1 : -1);
  const sorted = [...rows].sort((a, b) => rank(a) - rank(b) || compareNames(a.name, b.name));
  const point = ({ currentTarget, clientX }: PointerEvent) => {
    const { left, width } = (currentTarget as Element).getBoundingClientRect();
    setPointed(Math.max(0, Math.min(steps - 1, Math.floor((steps * (clientX - left)) / width))));
  };
  const times =
    pointed === undefined ? [history.from, timeOf(steps / 2), history.to] : [timeOf(pointed)];

  return (
    <>
      <p class="colour-key note">
        {text(scale.low)} <i style={{ background: `linear-gradient(to right, ${COLOURS})` }} />{" "}
        {text(scale.high)}{" "}
        <span>
          <i class="strip" /> {t("noData")}
        </span>
      </p>
      <table>
        <thead>
          <tr>
            <th scope="col">{t("roomColumn")}</th>
            <th scope="col" class="times">
              {times.map((at) => (
                <span key={at}>{format.dateTime(at)}</span>
              ))}
            </th>
            {FIGURES.map((one) => (
              <th key={one} scope="col">
                {t(one)}
              </th>
            ))}
          </tr>
        </thead>
        <tbody onPointerLeave={() => setPointed(undefined)}>
          {sorted.map(({ room, name, picture, figures, figuresAt }) => (
            <tr key={room}>
              <th scope="row">
                <a href={roomHref(room)}>{name}</a>
              </th>
              <td class="strip" onPointerDown={point} onPointerMove={point}>
                {picture}
                {pointed !== undefined && (
                  <i style={{ left: `${(100 * (pointed + 0.5)) / steps}%` }} />
                )}
              </td>
              {FIGURES.map((one) => (
                <td key={one}>
                  {text((pointed === undefined ? figures : figuresAt(pointed))?.[one])}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}

function stripsOf(history: OfficeHistoryDocument) {
  const fromMs = Date.parse(history.from);
  const stepMs = history.step_s * 1_000;
  const stepOf = (at: string) => (Date.parse(at) - fromMs) / stepMs;
  const timeOf = (step: number) => new Date(fromMs + step * stepMs).toISOString();
  const steps = Math.ceil(stepOf(history.to));
  const scale = scaleOf(history);

  const rows = history.rooms.map(({ room, name, points }) => {
    const byStep = groupBy(points, ([at]) => stepOf(at));
    const figuresAt = (step: number) => {
      const found = byStep.get(step);
      return found && figuresOfPoints(found);
    };
    // One path for each colour keeps 300 rooms fast.
    const picture = (
      <svg viewBox={`0 0 ${steps} 1`} preserveAspectRatio="none" aria-hidden="true">
        {[...groupBy(points, ([, mean]) => colourOf(mean, scale))].map(([colour, some]) => (
          <path
            key={colour}
            fill={colour}
            d={some.map(([at]) => `M${stepOf(at)} 0h1v1h-1z`).join("")}
          />
        ))}
      </svg>
    );
    return {
      room,
      name: roomText(room, name),
      picture,
      figures: figuresOfPoints(points),
      figuresAt,
    };
  });
  return { rows, scale, steps, timeOf };
}

function scaleOf({ kind, rooms }: OfficeHistoryDocument) {
  if (isBooleanKind(kind)) return { low: 0, high: 1 };

  const means = Float64Array.from(
    rooms.flatMap(({ points }) => points.map(([, mean]) => mean)),
  ).sort();
  const beyond = Math.floor(means.length * OUTLIERS);
  return { low: means[beyond] ?? 0, high: means[means.length - 1 - beyond] ?? 0 };
}

function colourOf(value: number, { low, high }: ReturnType<typeof scaleOf>) {
  const share = high > low ? (value - low) / (high - low) : 0.5 + Math.sign(value - low);
  return COLOURS[Math.max(0, Math.min(COLOURS.length - 1, Math.floor(share * COLOURS.length)))];
}
