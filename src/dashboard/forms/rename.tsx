import { useState } from "preact/hooks";
import { errorText, type WriteResult } from "../connection/requests.ts";
import { focusOnOpen, SecondaryButton, SmallButton, submitting } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

interface Field {
  readonly key: string;
  readonly label: string;
  readonly value: string;
  readonly lengthMax: number;
  /** The id of a `datalist` with suggestions. */
  readonly list?: string;
}

interface Props {
  /** The text of the button. Default: "Rename". */
  readonly title?: string;
  readonly fields: readonly Field[];
  save(changed: Readonly<Record<string, string>>): Promise<WriteResult>;
}

/** A button that opens a form with these fields. */
export function Rename({ title, fields, save }: Props) {
  const t = useTexts("common");
  const [edited, setEdited] = useState<Readonly<Record<string, string>>>();
  const [error, setError] = useState("");
  if (edited === undefined) {
    const start = () => setEdited(Object.fromEntries(fields.map(({ key, value }) => [key, value])));
    return <SmallButton onClick={start}>{title ?? t("rename")}</SmallButton>;
  }
  const submit = async () => {
    const trimmed = Object.entries(edited).map(([key, text]) => [key, text.trim()]);
    const result = await save(Object.fromEntries(trimmed));
    setError(result.ok ? "" : errorText(result, t));
    if (result.ok) setEdited(undefined);
  };
  return (
    <form class="rename" onSubmit={submitting(submit)}>
      {fields.map(({ key, label, lengthMax, list }, at) => (
        <label key={key}>
          {label}{" "}
          <input
            ref={at === 0 ? focusOnOpen : null}
            value={edited[key]}
            maxLength={lengthMax}
            list={list}
            autocomplete="off"
            onInput={(event) => setEdited({ ...edited, [key]: event.currentTarget.value })}
          />
        </label>
      ))}
      <button type="submit">{t("save")}</button>
      <SecondaryButton onClick={() => setEdited(undefined)}>{t("close")}</SecondaryButton>
      {error !== "" && <span role="alert">{error}</span>}
    </form>
  );
}
