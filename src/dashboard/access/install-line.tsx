import { useEffect, useState } from "preact/hooks";
import { compareVersions } from "#base/text/version";
import type { NodeDocument } from "#office/nodes/schemas";
import type { InstallerDocument } from "#trust/members/schemas";
import { packageLine, releaseLine } from "#trust/members/shared/install-line";
import type { LiveOffice } from "../connection/office.ts";
import { apiFetch, documentOf } from "../connection/requests.ts";
import { askedOrigin, originOf } from "../connection/serving-pi.ts";
import { Copyable } from "../forms/forms.tsx";
import { type Option, Select } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

const RELEASE = "";

interface InstallLineProps {
  readonly office: LiveOffice;
  /** A join code. Without one, the line updates a Pi. */
  readonly code?: string;
}

/** Shows the line that installs Watercooler on another Pi, from the release or from a Pi. */
export function InstallLine({ office, code }: InstallLineProps) {
  const t = useTexts("access");
  const tCommon = useTexts("common");
  const own = useInstaller(askedOrigin());
  const [picked, pick] = useState<string>();
  if (own === "asking") return <p class="muted">{tCommon("loading")}</p>;

  const release = own && releaseLine(own, code);
  const source = code === undefined ? findNewestPi(office) : office.self.id;
  const id = picked ?? (release ? RELEASE : source);
  const pi = office.nodes.get(id);
  const options = [...office.nodes.values()]
    .filter((one) => one.state === "online" || one === pi)
    .sort((left, right) => left.name.localeCompare(right.name))
    .map((one): Option => [one.id, one.name]);
  if (release) options.unshift([RELEASE, t("theRelease")]);

  return (
    <>
      {options.length > 1 && (
        <div class="fields">
          <label>
            {t("takeFrom")}
            <Select options={options} value={id} choose={pick} />
          </label>
        </div>
      )}
      {pi && id === own?.pi && <LineOfPi pi={pi} code={code} installer={own} />}
      {pi && id !== own?.pi && <LineOfOtherPi key={id} pi={pi} code={code} />}
      {!pi && release && <Line line={release} code={code} />}
    </>
  );
}

/** Returns the ID of the online Pi with the newest version, preferring the serving Pi. */
function findNewestPi({ nodes, self }: LiveOffice): string {
  const ownVersion = nodes.get(self.id)?.version ?? "";
  const [newest] = [...nodes.values()]
    .filter(({ state, version }) => state === "online" && compareVersions(version, ownVersion) > 0)
    .sort((left, right) => compareVersions(right.version, left.version));
  return newest?.id ?? self.id;
}

interface LineOfPiProps {
  readonly pi: NodeDocument;
  readonly code: string | undefined;
}

function LineOfOtherPi({ pi, code }: LineOfPiProps) {
  const t = useTexts("access");
  const tCommon = useTexts("common");
  const installer = useInstaller(originOf(pi));
  if (installer === "asking") return <p class="muted">{tCommon("loading")}</p>;
  // Another Pi may have got its address.
  if (installer?.pi !== pi.id) return <p role="alert">{t("sourceSilent", { pi: pi.name })}</p>;
  return <LineOfPi pi={pi} code={code} installer={installer} />;
}

function LineOfPi({ pi, code, installer }: LineOfPiProps & { installer: InstallerDocument }) {
  const t = useTexts("access");
  const line = packageLine(installer, code);
  if (line === undefined) return <p>{t("noPackage", { pi: pi.name })}</p>;
  return <Line line={line} code={code} />;
}

function Line({ line, code }: { readonly line: string; readonly code: string | undefined }) {
  const t = useTexts("access");
  return (
    <>
      <p>{code === undefined ? t("pasteUpdate") : t("pasteLine")}</p>
      <Copyable text={line} />
    </>
  );
}

/** The answer of the Pi at `origin`. Undefined if it gives none. */
function useInstaller(origin: string | undefined) {
  const [answer, setAnswer] = useState<InstallerDocument | "asking" | undefined>("asking");
  useEffect(() => {
    if (origin === undefined) return setAnswer(undefined);

    void documentOf<InstallerDocument>(apiFetch("/v1/installer", { origin })).then(setAnswer);
  }, [origin]);
  return answer;
}
