// A tiny chart of a room's last 24 hours, as shown on its card. To limit the load on the Pi, a
// series is cached, and only fetched while its sparkline is visible.
//
// Each point is `[Unix seconds, mean, lowest, highest]`. A point whose mean is null marks a gap.

import { useRef } from "preact/hooks";
import { isOfType } from "#base/problems/fault";
import { isBooleanKind, propertiesOf } from "#base/readings/kind";
import { nodeNowMs } from "../browser/node-clock.ts";
import { useIsVisible } from "../browser/use-is-visible.ts";
import { useRead } from "../connection/use-read.ts";
import { useProblems } from "../problems/reader-problems.ts";
import type { ReadingKind } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import {
  historyHref,
  loadSeries,
  type RoomSeries,
  refineSparseQuery,
  type SeriesPoint,
} from "./history.ts";

const DAY_S = 86_400;
const STEP_S = 1_200;

/**
 * How many steps old the last point can be before a gap is drawn. Some delay is normal, because the
 * last step is incomplete and the series was loaded up to one step ago.
 */
const GAP_STEPS = 3;
/** How long to keep a series that isn't shown. A day of one room takes about 3 kB. */
const KEPT_MS = 3_600_000;
/** The size of the SVG's view box. */
const WIDTH = 240;
const HEIGHT = 44;
const MARGIN = 4;
/** The height covers at least this many degrees, so that small changes look small. */
const DEGREES_MIN = 2;
/** The same for other kinds, as a multiple of the smallest change that their sensors report. */
const DEADBANDS_MIN = 10;

interface Props {
  readonly room: string;
  readonly kind: ReadingKind;
  /** The source of a custom measurement, which is never combined into a value of the room. */
  readonly sensor?: { readonly device: string; readonly channel: string } | undefined;
  /** The live value, at which the line ends. Yes is 1, and no is 0. */
  readonly current: number | undefined;
  readonly target?: number | undefined;
}

type Subject = Pick<Props, "room" | "kind" | "sensor">;

/** Draws the last 24 hours of a room's readings, or less if its history is shorter. */
export function Sparkline({ room, kind, sensor, current, target }: Props) {
  const container = useRef<HTMLDivElement>(null);
  const loaded = useRecentSeries({ room, kind, sensor }, container);
  // An incomplete series is left out. On a Pi that is cut off, a banner already says so, and the
  // rooms that still report keep their lines. In an office of two Pis, that can last for days.
  const isIsolated = useProblems().all.some((problem) => isOfType(problem, "pi-isolated"));
  const isShown = loaded?.complete !== false || (isIsolated && current !== undefined);
  const series = isShown ? loaded : undefined;
  const { t, format } = useLocale();

  const nowS = nodeNowMs() / 1_000;
  const past = (series?.points ?? []).filter(([atS]) => atS > nowS - DAY_S && atS < nowS);
  // A contact reports whether it is closed, but its series says how long it was open.
  const end = kind === "contact" && current !== undefined ? 1 - current : current;
  const points = end === undefined ? past : withCurrent(past, series, nowS, end);
  const values = points.flatMap(([, mean]) => mean ?? []);
  const text = (value: number) => format.point(kind, format.toUserUnit(kind, value));

  return (
    <div class="sparkline" ref={container}>
      {past.length > 1 && values.length > 1 && (
        <svg
          viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
          preserveAspectRatio="none"
          role="img"
          aria-label={t("dayRange", {
            lowest: text(Math.min(...points.flatMap(([, mean, lowest]) => lowest ?? mean ?? []))),
            highest: text(
              Math.max(...points.flatMap(([, mean, , highest]) => highest ?? mean ?? [])),
            ),
          })}
        >
          <Lines kind={kind} points={points} nowS={nowS} target={target} />
        </svg>
      )}
    </div>
  );
}

/**
 * Loads a room's series while the element is visible. It reloads the series whenever a new point is
 * due, because a wall screen shows the same cards for months. A failure isn't shown, as the card
 * is complete without its sparkline.
 */
function useRecentSeries(
  { room, kind, sensor }: Subject,
  container: { readonly current: HTMLElement | null },
) {
  const isVisible = useIsVisible(container);
  const source = sensor
    ? ({ of: "device", key: sensor.device, channel: sensor.channel } as const)
    : ({ of: "room", key: room } as const);
  const query = { ...source, kind, spanS: DAY_S, stepS: STEP_S };
  const read = useRead<RoomSeries>(historyHref(query), {
    everyMs: ({ stepS }) => stepS * 1_000,
    isPaused: !isVisible,
    keptMs: KEPT_MS,
    load: async (signal) => {
      const result = await loadSeries(query, signal);
      // A short history gives only a few points, so it is loaded again with finer steps.
      const finer = result.ok && refineSparseQuery(query, [result.document]);
      return finer ? loadSeries(finer, signal) : result;
    },
  });
  return read.data;
}

/** Appends the current value, with a gap before it if the sensor was offline. */
function withCurrent(
  past: readonly SeriesPoint[],
  series: RoomSeries | undefined,
  nowS: number,
  current: number,
): readonly SeriesPoint[] {
  const [lastS = nowS] = past.at(-1) ?? [];
  const isGap = nowS - lastS > GAP_STEPS * (series?.stepS ?? 0);
  const gap: readonly SeriesPoint[] = isGap ? [[nowS, null, null, null]] : [];
  return [...past, ...gap, [nowS, current, null, null]];
}

interface LinesProps {
  readonly kind: ReadingKind;
  readonly points: readonly SeriesPoint[];
  readonly nowS: number;
  readonly target: number | undefined;
}

function Lines({ kind, points, nowS, target }: LinesProps) {
  const values = points.flatMap(([, ...parts]) => parts.filter((value) => value !== null));
  const { middle, range } = scaleFor(kind, target === undefined ? values : [...values, target]);

  const startS = Math.min(...points.map(([atS]) => atS));
  const x = (atS: number) => (((atS - startS) / (nowS - startS)) * (WIDTH - MARGIN)).toFixed(1);
  const y = (value: number) =>
    (HEIGHT / 2 - ((value - middle) / range) * (HEIGHT - 2 * MARGIN)).toFixed(1);
  const [endS, end] = points.at(-1) ?? [nowS, null];

  return (
    <>
      {target !== undefined && (
        <path class="target-line" d={`M0 ${y(target)}H${WIDTH}`} stroke-dasharray="4 5" />
      )}
      {splitAtGaps(points).map((part) => {
        const upper = part.map(([atS, mean, , highest]) => `${x(atS)} ${y(highest ?? mean ?? 0)}`);
        const lower = part.map(([atS, mean, lowest]) => `${x(atS)} ${y(lowest ?? mean ?? 0)}`);
        const line = part.map(([atS, mean]) => `${x(atS)} ${y(mean ?? 0)}`);
        return (
          <g key={part[0]?.[0]}>
            <path class="band" d={`M${[...upper, ...lower.reverse()].join("L")}Z`} />
            <path class="line" d={`M${line.join("L")}`} />
          </g>
        );
      })}
      {end !== null && <path class="end" d={`M${x(endS)} ${y(end)}h0`} />}
    </>
  );
}

/** Returns the value in the middle of the chart's height, and the range that the height covers. */
function scaleFor(kind: ReadingKind, values: readonly number[]) {
  if (isBooleanKind(kind)) return { middle: 0.5, range: 1 };

  const { deadband } = propertiesOf(kind);
  const smallestChange = typeof deadband === "number" ? deadband : deadband.min_value;
  const rangeMin = kind === "temperature" ? DEGREES_MIN : DEADBANDS_MIN * smallestChange;
  const low = Math.min(...values);
  const high = Math.max(...values);
  return { middle: (low + high) / 2, range: Math.max(rangeMin, high - low) };
}

function splitAtGaps(points: readonly SeriesPoint[]): readonly (readonly SeriesPoint[])[] {
  const parts: SeriesPoint[][] = [[]];
  for (const point of points) {
    if (point[1] === null) parts.push([]);
    else parts.at(-1)?.push(point);
  }
  return parts.filter((part) => part.length > 0);
}
