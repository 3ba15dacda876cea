import { useState } from "preact/hooks";
import type { LogDocument } from "../../office/access/schemas.ts";
import type { LiveOffice } from "../connection/office.ts";
import { settingsTexts } from "../settings/settings-texts.ts";
import { SmallButton } from "../shell/controls.tsx";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { useAccessTexts, useDocument } from "./forms.tsx";

const ROWS_AT_ONCE = 20;

type LoggedChange = Pick<LogDocument, "key" | "deleted" | "value">;

/** The log of changes with their authors and Pis, newest first. */
export function Log({ office }: { readonly office: LiveOffice }) {
  const { format } = useLocale();
  const words = useAccessTexts();
  const [count, setCount] = useState(ROWS_AT_ONCE);
  const rows = useDocument<LogDocument[]>("/v1/log")?.filter(isWorthTelling) ?? [];
  return (
    <>
      <ul class="rows">
        {rows.slice(0, count).map((row) => (
          <li key={row.time + row.key}>
            <span>
              <Sentence who={words.who[row.kind](row.who)} change={row} office={office} />
              <small>
                {words.through(`${format.date(row.time)}, ${format.clock(row.time)}`, row.pi_name)}
              </small>
            </span>
          </li>
        ))}
      </ul>
      {rows.length > count && (
        <SmallButton onClick={() => setCount(count + ROWS_AT_ONCE)}>{words.showOlder}</SmallButton>
      )}
    </>
  );
}

/** False for the rows that only accompany another change. */
export function isWorthTelling({ key, who }: LoggedChange & { who?: string | null }): boolean {
  // The first Pi seals the recovery key for the owner, under the same key that she confirms.
  if (key === "recovery-key") return who !== "the recovery key";
  return !/^(?:plan-picture-part|last-history)\//.test(key);
}

interface SentenceProps {
  readonly who: string;
  readonly change: LoggedChange;
  readonly office: LiveOffice;
}

/** A change in words. A table that has no text yet shows the change's key. */
export function Sentence({ who, change: { key, deleted, value }, office }: SentenceProps) {
  const locale = useLocale();
  const { texts, format } = locale;
  const words = useAccessTexts();
  const [table = "", first = "", second = ""] = key.split("/");
  const { value: target, state, name }: Record<string, unknown> = Object(value);
  const deed = (deleted ? words.deletions : words.deeds)[table];
  const parts = {
    setting: `“${settingsTexts(locale).field(first, "").title}” (${first})`,
    room: roomName(first),
    pi: office.nodes.get(first)?.name,
    second,
  };
  let result = typeof name === "string" ? name : "";
  if (state === "on" || state === "off" || state === "auto") result = texts.switchTo[state];
  if (table === "target" && typeof target === "number") {
    result = second === "temperature" ? format.quantity(second, target) : `${target}`;
  }
  const did = deed?.(parts) ?? (deleted ? words.deleted(key) : words.changed(key));
  return <>{`${who} ${did}${result && `: ${result}`}.`}</>;
}
