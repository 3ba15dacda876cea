import "./compare.css";
import { useEffect, useMemo, useState } from "preact/hooks";
import { ROOM_KINDS, type RoomKind } from "#base/readings/kind";
import type { OfficeHistoryDocument } from "#office/history/schemas";
import type { LiveOffice } from "../connection/office.ts";
import { apiFetch, errorText, resultOf, type WriteResult } from "../connection/requests.ts";
import { RadioButtons, Select } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";
import { CsvButton } from "./csv-button.tsx";
import { spanParameters } from "./history.ts";
import { type ChartPeriod, PERIODS, PeriodChoice } from "./period.tsx";
import { FIGURES, type RoomOrder, RoomStrips } from "./room-strips.tsx";
import { SpaceNote } from "./space-note.tsx";

/** Quick clicks on "earlier" become one request. */
const SETTLE_MS = 200;
/** When to ask again after a complete answer, and after another one. */
const REFRESH_MS = 300_000;
const RETRY_MS = 5_000;

/** The history of all rooms for one kind of reading. */
export function CompareView({ office }: { readonly office: LiveOffice }) {
  const t = useTexts("common");
  const [chosen, setChosen] = useState<RoomKind>();
  const [period, setPeriod] = useState<ChartPeriod>({ length: "week" });
  const [order, setOrder] = useState<RoomOrder>("name");
  const rooms = [...office.rooms.values()];
  const kinds = ROOM_KINDS.filter((one) => rooms.some(({ readings }) => readings[one]));
  const kind = chosen ?? kinds[0] ?? "temperature";

  const span = spanParameters(PERIODS[period.length].spanS, period.endS);
  const path = `/v1/history?${new URLSearchParams({ kind, ...span })}`;
  const answer = useOfficeHistory(path);
  const history = answer?.ok ? answer.document : undefined;
  // The office changes every second, and its past does not.
  const strips = useMemo(
    () => history && <RoomStrips history={history} order={order} />,
    [history, order],
  );

  return (
    <section class="compare" aria-labelledby="compare-title">
      <div class="title">
        <h2 id="compare-title">{t("compareRooms")}</h2>
        <a href="#/">{t("showCards")}</a>
      </div>
      <div class="controls">
        <RadioButtons<RoomKind>
          title={t("measurement")}
          options={kinds.map((one) => [one, t(`${one}.title`, { ns: "kinds" })])}
          selected={kind}
          onSelect={setChosen}
        />
        <PeriodChoice period={period} onChange={setPeriod} />
      </div>
      <div class="controls">
        <label>
          {t("sortBy")}{" "}
          <Select<RoomOrder>
            options={[["name", t("roomColumn")], ...FIGURES.map((one) => [one, t(one)] as const)]}
            choose={setOrder}
          />
        </label>
        <CsvButton
          path={path}
          name={`rooms-${kind}`}
          text={t("downloadCsv", { room: t("allRooms") })}
        />
      </div>
      <div class="panel" aria-busy={answer === undefined}>
        {history?.complete === false && <p role="status">{t("historyStates.fetching")}</p>}
        {strips ?? (
          <p class="muted">{answer?.ok === false ? errorText(answer, t) : t("loading")}</p>
        )}
      </div>
      <SpaceNote />
    </section>
  );
}

type Answer = WriteResult<OfficeHistoryDocument>;

/** Undefined before the first answer for this path. */
function useOfficeHistory(path: string): Answer | undefined {
  const [answer, setAnswer] = useState<Answer>();
  useEffect(() => {
    const abort = new AbortController();
    const { signal } = abort;
    const ask = async () => {
      if (signal.aborted) return;
      const found = (await resultOf(apiFetch(path, { method: "GET", signal }))) as Answer;
      if (signal.aborted) return;
      setAnswer(found);
      setTimeout(ask, found.ok && found.document.complete ? REFRESH_MS : RETRY_MS);
    };

    setTimeout(ask, SETTLE_MS);
    setAnswer(undefined);
    return () => abort.abort();
  }, [path]);
  return answer;
}
