import "./updates.css";
import { useState } from "preact/hooks";
import { automaticChange } from "#office/updates/changes";
import type { UpdatesDocument } from "#office/updates/schemas";
import { InstallLine } from "../access/install-line.tsx";
import type { LiveOffice } from "../connection/office.ts";
import { change, errorText } from "../connection/requests.ts";
import { Allowed } from "../forms/allowed.tsx";
import { Folded } from "../parts/controls.tsx";
import { useLocale } from "../texts/locale.ts";
import { useUpdatesTexts } from "./use-updates.ts";

interface Props {
  readonly office: LiveOffice;
  readonly updates: UpdatesDocument | undefined;
  refresh(): Promise<void>;
}

/** How the office gets new versions: by itself, by a tap, or by a line on each Pi. */
export function UpdateSettings({ office, updates, refresh }: Props) {
  const words = useUpdatesTexts();
  const hasSource = updates?.pis.some(({ state, boot }) => state !== "no-source" && boot !== null);
  const needsLine = !hasSource || updates?.pis.some(({ state }) => state === "no-source");
  const isQuiet = updates?.available === null && updates.state === "idle";
  return (
    <section aria-labelledby="updates-title">
      <h2 id="updates-title">{words.title}</h2>
      <div class="panel updates">
        {updates === undefined && <p>{words.unknown}</p>}
        {updates && !hasSource && <p>{words.noReleases}</p>}
        {hasSource && isQuiet && <p>{words.noneKnown}</p>}
        {updates && hasSource && <Automatic isOn={updates.automatic} refresh={refresh} />}
        {updates && needsLine && (
          <Folded title={words.byLine}>
            <p>{words.byLineHelp}</p>
            <Allowed to="administer">
              <InstallLine office={office} />
            </Allowed>
          </Folded>
        )}
      </div>
    </section>
  );
}

function Automatic({ isOn, refresh }: Pick<Props, "refresh"> & { readonly isOn: boolean }) {
  const { texts } = useLocale();
  const words = useUpdatesTexts();
  // Shown until the Pi has answered, so that the box does not jump back.
  const [wish, setWish] = useState<boolean>();
  const [error, setError] = useState("");

  const toggle = async () => {
    const next = !(wish ?? isOn);
    setWish(next);
    const result = await change([automaticChange(next ? "on" : "off")]);

    await refresh();
    setWish(undefined);
    setError(result.ok ? "" : errorText(result, texts));
  };

  return (
    <div class="fields">
      <label class="tick">
        <input type="checkbox" checked={wish ?? isOn} onChange={toggle} />
        <span>
          {words.automatic}
          <br />
          <span class="note">{words.automaticHelp}</span>
        </span>
      </label>
      {error !== "" && <p role="alert">{error}</p>}
    </div>
  );
}
