import { useState } from "preact/hooks";
import { optionalText } from "#base/language/optional-text";
import { isMapping } from "#base/settings/values";
import type { AuditEventDocument } from "#office/access/schemas";
import { type AuthoredChange, changeSentences } from "#office/access/shared/sentence";
import type { DeviceDocument } from "#office/devices/schemas";
import type { LiveOffice } from "../connection/office.ts";
import { useDocument } from "../forms/forms.tsx";
import { type SettingsTexts, settingsTexts } from "../forms/settings-texts.ts";
import { SmallButton } from "../parts/controls.tsx";
import { ruleSentence } from "../rules/sentence.ts";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";

const ROWS_AT_ONCE = 20;

/** The changes with their authors and Pis, newest first. */
export function AuditLog({ office }: { readonly office: LiveOffice }) {
  const { format } = useLocale();
  const t = useTexts("access");
  const [count, setCount] = useState(ROWS_AT_ONCE);
  const rows = useSentences(useDocument<AuditEventDocument[]>("/v1/audit-log") ?? [], office) ?? [];
  return (
    <>
      <ul class="rows">
        {rows.slice(0, count).map((row) => (
          <li key={row.time + row.key}>
            <span>
              {row.sentence}
              <small>
                {t("through", {
                  time: `${format.date(row.time)}, ${format.clock(row.time)}`,
                  pi: row.pi_name,
                })}
              </small>
            </span>
          </li>
        ))}
      </ul>
      {rows.length > count && (
        <SmallButton onClick={() => setCount(count + ROWS_AT_ONCE)}>{t("showOlder")}</SmallButton>
      )}
    </>
  );
}

/** The changes that have a sentence, each with it. Undefined until the names are loaded. */
function useSentences<C extends AuthoredChange>(changes: readonly C[], office: LiveOffice) {
  const locale = useLocale();
  const devices = useDocument<DeviceDocument[]>("/v1/devices");
  if (devices === undefined) return undefined;

  const texts = settingsTexts(locale);
  const sentences = changeSentences(changes, {
    language: locale.settings.language,
    locale: locale.format.formats.locale,
    degrees: locale.settings.degrees,
    room: roomName,
    pi: (id) => office.nodes.get(id)?.name,
    device: (id) => devices.find((one) => one.id === id)?.name,
    setting: (key) => texts.names.fullTitle(key),
    settingValue: (key, value) =>
      key.startsWith("advice.") && isMapping(value)
        ? ruleSentence(value, office, locale, texts)
        : valueText(key, value, texts),
  });
  return changes
    .map((change, at) => ({ ...change, sentence: sentences[at] }))
    .filter(({ sentence }) => sentence);
}

function valueText(key: string, value: unknown, texts: SettingsTexts): string {
  if (typeof value === "boolean") return value ? texts.t("yes") : texts.t("no");
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    return texts.value({}, key, value).replace(/^([\d.]+)([a-z]+)$/, "$1\u00a0$2");
  }

  const parts = Object.entries(value).map(([name, inner]) => {
    const text = name === "room" ? roomName(`${inner}`) : valueText(`${key}.${name}`, inner, texts);
    const title = optionalText(texts.t, "words", name) ?? texts.field(`${key}.${name}`, "").title;
    return `${title}: ${text}`;
  });
  return parts.join(" · ");
}
