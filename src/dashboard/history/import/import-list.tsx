// Lists the earlier imports in the import dialog, each with links to its charts and a button to
// undo it.

import { ROOM_KINDS } from "#base/readings/kind";
import type { ImportDocument } from "#office/history/schemas";
import { withQuery } from "../../browser/address.ts";
import { ReadFailure } from "../../connection/read-status.tsx";
import { send } from "../../connection/requests.ts";
import { useRead } from "../../connection/use-read.ts";
import { Form } from "../../forms/forms.tsx";
import { PERIODS } from "../../parts/period-lengths.ts";
import { useLocale, useTexts } from "../../texts/locale.ts";

interface Props {
  onUndo(): void;
  /** Called when the user follows a link to the charts. */
  onLeave(): void;
}

export function ImportList({ onUndo, onLeave }: Props) {
  const t = useTexts("import");
  const read = useRead<ImportDocument[]>("/v1/imports");
  const imports = read.data ?? [];
  // This renders nothing unless the request has failed.
  const failure = <ReadFailure read={read} what="imports" />;
  if (imports.length === 0) return failure;

  return (
    <section aria-label={t("imports")}>
      <h3>{t("imports")}</h3>
      {failure}
      <ul class="import-list">
        {imports.map((item) => (
          <ImportItem key={item.id} item={item} onUndo={onUndo} onLeave={onLeave} />
        ))}
      </ul>
    </section>
  );
}

function ImportItem({ item, onUndo, onLeave }: Props & { readonly item: ImportDocument }) {
  const t = useTexts("import");
  const tKinds = useTexts("kinds");
  const { formats, inOffice } = useLocale().format;
  const dateOf = (time: string) => formats.date(inOffice(time), "dayAndYear");
  // An import without a file holds late readings, which a logger sent after an outage. Its `name`
  // is that of the Pi that received them.
  const name = item.source === "file" ? item.name : t("late", { name: item.name });
  const undo = async () => {
    const result = await send("DELETE", `/v1/imports/${item.id}`);
    if (result.ok) onUndo();
    return result;
  };

  return (
    <li>
      <div>
        <b>{name}</b>
        <p class="note">
          {t("span", { count: item.readings, from: dateOf(item.from), to: dateOf(item.to) })}{" "}
          {!item.complete && t("incomplete")}
        </p>
        <p class="actions">
          {t("showCharts")}
          {ROOM_KINDS.filter((kind) => item.kinds.includes(kind)).map((kind) => (
            <a key={kind} href={linkToCharts(item, kind)} onClick={onLeave}>
              {tKinds(`${kind}.title`)}
            </a>
          ))}
        </p>
      </div>
      <Form button={t("undo")} question={t("confirmUndo", { name })} submit={undo} />
    </li>
  );
}

/** Returns a link to the History page, with the shortest period that covers the import. */
function linkToCharts({ from, to }: ImportDocument, kind: string): string {
  const lastS = Date.parse(to) / 1_000;
  const lengthS = lastS - Date.parse(from) / 1_000;
  const fitting = Object.entries(PERIODS).find(([, { spanS }]) => spanS > lengthS);
  const [period, { stepS }] = fitting ?? ["year", PERIODS.year];

  // End the chart after the step that contains the last reading.
  const until = new Date((Math.floor(lastS / stepS) + 1) * stepS * 1_000).toISOString();
  return withQuery("#/compare", { kind, period, until });
}
