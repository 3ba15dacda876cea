// The history panel on the page of a room or a device. It loads the data for a chart, and provides
// the controls for its period, its interval and the rooms to compare with. These choices are kept
// in the URL.

import "uplot/dist/uPlot.min.css";
import "./chart.css";
import { useEffect, useMemo, useState } from "preact/hooks";
import { setQuery, useQuery, useQueryChoice } from "../browser/address.ts";
import { nodeNowMs } from "../browser/node-clock.ts";
import { useShared } from "../browser/shared.ts";
import { useInterval } from "../browser/timers.ts";
import { may, useUser } from "../connection/user.ts";
import { Segmented, Select, SmallButton } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { EmptyState, Loading } from "../parts/layout.tsx";
import { Menu, MenuItem } from "../parts/menu.tsx";
import { PERIODS } from "../parts/period-lengths.ts";
import { compareNames, type ReadingKind, roomName } from "../texts/format.ts";
import { useTexts } from "../texts/locale.ts";
import { Bands, useActivity } from "./activity.tsx";
import { Chart, type ChartLine, LINES_MAX } from "./chart.tsx";
import { ChartTable } from "./chart-table.tsx";
import { useCsvDownload } from "./csv-button.tsx";
import {
  type ChartQuery,
  historyHref,
  historyRevision,
  loadSeries,
  refineSparseQuery,
} from "./history.ts";
import type { ChartSpan } from "./office-time.ts";
import { PeriodChoice, useChartPeriod } from "./period.tsx";
import { SpaceNote } from "./space-note.tsx";
import { WrongReadings } from "./wrong-readings.tsx";

const INTERVALS_S = [60, 300, 600, 3_600, 14_400, 86_400] as const;
/** Intervals that would give more points than this aren't offered, as a screen can't show them. */
const POINTS_MAX = 800;
const POINTS_MIN = 6;
/** How often to reload the chart. */
const REFRESH_MS = 60_000;

/** A room or a device, and the name of its line. */
type Source = Pick<ChartQuery, "of" | "key" | "channel"> & { readonly name: string };
type Steps = Omit<ChartQuery, keyof Source>;

/** A measurement that the chart can show. */
export interface ChartSubject {
  /** The title must be unique among the measurements of one chart. */
  readonly title: string;
  readonly kind: ReadingKind;
  readonly source: Source;
}

interface Props {
  readonly measurements: readonly [ChartSubject, ...ChartSubject[]];
  /** The keys of the rooms that the user can add for comparison. */
  readonly others: readonly string[];
}

export function roomSource(key: string): Source {
  return { of: "room", key, name: roomName(key) };
}

type Loaded = readonly ChartLine[] | "loading" | "failed" | "empty";

function keyOf({ kind, source }: ChartSubject): string {
  return source.channel ?? kind;
}

/** Returns the measurement in the URL (as in `?chart=co2`) or else the first, and a setter. */
export function useChartSubject(measurements: Props["measurements"]) {
  const [key, choose] = useQueryChoice("chart", measurements.map(keyOf), keyOf(measurements[0]));
  return [
    measurements.find((subject) => keyOf(subject) === key) ?? measurements[0],
    choose,
  ] as const;
}

/** Reads the chart's other options from the URL, ignoring unsuitable steps and unknown rooms. */
function useChartChoices(others: Props["others"]) {
  const address = useQuery();
  const [period, setPeriod] = useChartPeriod();
  const { spanS, stepS: defaultStepS } = PERIODS[period.length];
  const intervals = INTERVALS_S.filter(
    (interval) => spanS / interval <= POINTS_MAX && spanS / interval >= POINTS_MIN,
  );
  const compared = [...new Set(address.get("compare")?.split(","))]
    .filter((room) => others.includes(room))
    .slice(0, LINES_MAX - 1);

  return {
    period,
    setPeriod,
    intervals,
    stepS: intervals.find((interval) => String(interval) === address.get("step")) ?? defaultStepS,
    setStep: (stepS: number) => setQuery({ step: stepS === defaultStepS ? "" : String(stepS) }),
    compared,
    compare: (rooms: readonly string[]) => setQuery({ compare: rooms.join() }),
    hasTable: address.get("table") === "yes",
  };
}

/** Shows one of the measurements. On a room's page, the tiles with its readings select which. */
export function History({ measurements, others }: Props) {
  const tCommon = useTexts("common");
  const t = useTexts("chart");
  const [subject, choose] = useChartSubject(measurements);
  const { title, kind, source } = subject;
  const room = source.of === "room" ? source.key : undefined;
  const choices = useChartChoices(others);
  const { period, stepS, compared, hasTable } = choices;
  const [isExcluding, setExcluding] = useState(false);
  const isAdministrator = may(useUser(), "administer");
  const csv = useCsvDownload();

  const [reloads, setReloads] = useState(0);
  useInterval(REFRESH_MS, () => setReloads((count) => count + 1));
  const query = { kind, spanS: PERIODS[period.length].spanS, stepS, endS: period.endS };
  const sources = [source, ...compared.map(roomSource)];
  const { loaded, span: fullSpan } = useLines(sources, query, reloads);
  const activity = useActivity(room, period, reloads);

  // A zoom ends when the period changes.
  const [zoom, setZoom] = useState<ChartSpan>();
  useEffect(() => setZoom(undefined), [period]);
  const span = zoom ?? fullSpan;

  return (
    <section class="panel history" aria-label={tCommon("history")}>
      <div class="chart-head">
        <h3>{title}</h3>
        <PeriodChoice period={period} onChange={choices.setPeriod} />
        <Menu label={t("options")}>
          <ChartOptions choices={choices} others={others} />
          <hr />
          <MenuItem onClick={() => setQuery({ table: hasTable ? "" : "yes" })}>
            {hasTable ? t("hideTable") : tCommon("asTable")}
          </MenuItem>
          {sources.map((line) => (
            <MenuItem
              key={`${line.of} ${line.key}`}
              onClick={() => csv.save(historyHref({ ...query, ...line }), `${line.key}-${kind}`)}
            >
              {tCommon("downloadCsv", { room: line.name })}
            </MenuItem>
          ))}
          {others.length > 0 && <a href="#/compare">{tCommon("compareRooms")}</a>}
          {room !== undefined && isAdministrator && (
            <MenuItem onClick={() => setExcluding(true)}>{t("wrongReadings")}</MenuItem>
          )}
          <hr />
          <SpaceNote />
        </Menu>
      </div>
      <div class="chart-choices">
        {room === undefined && measurements.length > 1 && (
          <Segmented
            title={tCommon("measurement")}
            options={measurements.map((measurement) => [keyOf(measurement), measurement.title])}
            selected={keyOf(subject)}
            onSelect={choose}
          />
        )}
        {compared.map((other) => (
          <SmallButton
            key={other}
            aria-label={tCommon("removeRoom", { room: roomName(other) })}
            onClick={() => choices.compare(compared.filter((key) => key !== other))}
          >
            {roomName(other)} <Icon name="close" />
          </SmallButton>
        ))}
        {zoom && <SmallButton onClick={() => setZoom(undefined)}>{t("zoomOut")}</SmallButton>}
      </div>
      <div class="chart-area" aria-busy={loaded === "loading"}>
        {loaded === "loading" && <Loading />}
        {(loaded === "empty" || loaded === "failed") && (
          <EmptyState icon="compare" title={tCommon(`historyStates.${loaded}`)} />
        )}
        {typeof loaded !== "string" && (
          <Chart kind={kind} lines={loaded} span={span} activity={activity} zoom={setZoom} />
        )}
      </div>
      {activity && loaded !== "loading" && (
        <Bands activity={activity} span={span} isLive={period.endS === undefined && !zoom} />
      )}
      {room !== undefined && period.length === "year" && <p class="note">{t("tooLong")}</p>}
      {csv.error !== "" && (
        <p class="note bad" role="alert">
          {csv.error}
        </p>
      )}
      {isExcluding && room !== undefined && <WrongReadings room={room} />}
      {hasTable && typeof loaded !== "string" && <ChartTable lines={loaded} kind={kind} />}
    </section>
  );
}

interface OptionsProps extends Pick<Props, "others"> {
  readonly choices: ReturnType<typeof useChartChoices>;
}

/** The fields in a chart's menu, for adding a room to compare with and choosing the interval. */
function ChartOptions({ choices, others }: OptionsProps) {
  const tCommon = useTexts("common");
  const t = useTexts("chart");
  const { compared, intervals } = choices;
  const available = others
    .filter((room) => !compared.includes(room))
    .map((room) => [room, roomName(room)] as const)
    .sort(([, left], [, right]) => compareNames(left, right));
  return (
    <>
      {compared.length < LINES_MAX - 1 && available.length > 0 && (
        <label class="chart-option">
          {tCommon("compareWith")}
          <Select
            value=""
            options={[["", t("chooseRoom")], ...available]}
            choose={(room) => choices.compare([...compared, room])}
          />
        </label>
      )}
      <label class="chart-option">
        {tCommon("interval")}
        <Select
          value={choices.stepS}
          options={intervals.map((value) => [value, intervalText(value)])}
          choose={choices.setStep}
        />
      </label>
    </>
  );
}

/**
 * Loads the lines, and reloads them when `reloads` changes. It also returns the time span to draw.
 * If the chart ends now, that span doesn't start much earlier than the data.
 */
function useLines(sources: readonly Source[], query: Steps, reloads: number) {
  const { kind, spanS, stepS, endS } = query;
  const [last, setLast] = useState<{ kind: ReadingKind; loaded: Loaded }>();
  const revision = useShared(historyRevision);

  useEffect(() => {
    let unmounted = false;
    void loadLines(sources, query).then((loaded) => {
      if (!unmounted) setLast({ kind, loaded });
    });
    return () => {
      unmounted = true;
    };
  }, [JSON.stringify(sources), kind, spanS, stepS, endS, reloads, revision]);

  // Hide the previous measurement's lines while loading, because they would have the wrong unit.
  const loaded = last?.kind === kind ? last.loaded : "loading";
  const span = useMemo((): ChartSpan => {
    if (endS !== undefined) return [endS - spanS, endS];

    const nowS = Math.ceil(nodeNowMs() / 1_000);
    const lines = typeof loaded === "string" ? [] : loaded;
    const starts = lines.flatMap(({ series: { points } }) => points[0]?.[0] ?? []);
    const firstS = starts.length === 0 ? -Infinity : Math.min(...starts, nowS - 60);
    return [Math.max(nowS - spanS, firstS), nowS];
  }, [loaded, spanS, endS]);
  return { loaded, span };
}

/** Loads one line for each source, all with the same steps. */
async function loadLines(sources: readonly Source[], query: Steps): Promise<Loaded> {
  const results = await Promise.all(sources.map((source) => loadSeries({ ...query, ...source })));
  if (results.includes("failed")) return "failed";

  const lines = results.flatMap((series, index) =>
    typeof series === "string" ? [] : [{ name: sources[index]?.name ?? "", series }],
  );
  if (query.endS !== undefined)
    return lines.some(({ series }) => series.points.length > 0) ? lines : "empty";

  const finer = refineSparseQuery(
    query,
    lines.map(({ series }) => series),
  );
  return finer === undefined ? lines : loadLines(sources, finer);
}

function intervalText(seconds: number): string {
  if (seconds < 3_600) return `${seconds / 60} min`;
  return seconds < 86_400 ? `${seconds / 3_600} h` : `${seconds / 86_400} d`;
}
