import { useEffect, useState } from "preact/hooks";
import type { NodeDocument } from "#office/nodes/schemas";
import { packageLine, releaseLine } from "#trust/members/changes";
import type { InstallerDocument } from "#trust/members/schemas";
import type { LiveOffice } from "../connection/office.ts";
import { ownKey } from "../connection/own-key.ts";
import { documentOf, fetchAs } from "../connection/requests.ts";
import { originOf } from "../connection/serving-pi.ts";
import { Copyable } from "../forms/forms.tsx";
import { type Option, Select } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

/** The choice that is no Pi: the release if there is one, and otherwise nothing yet. */
const NO_PI = "";
/** A Pi reads its whole package for the first answer. */
const ANSWER_MS_MAX = 20_000;

interface InstallLineProps {
  readonly office: LiveOffice;
  /** A join code. Without one, the line updates a Pi. */
  readonly code?: string;
}

/**
 * Shows an administrator the line that installs Watercooler on another Pi. The Pi that gives the
 * package gets root there, so the page chooses it only in an office of one Pi.
 */
export function InstallLine({ office, code }: InstallLineProps) {
  const t = useTexts("access");
  const tCommon = useTexts("common");
  // The Pi that has served this page could change any line anyway. One that took over could not.
  const own = useInstaller(location.origin);
  const [wasAlone] = useState(office.nodes.size === 1);
  const [picked, pick] = useState<string>();
  if (own === "asking") return <p class="muted">{tCommon("loading")}</p>;

  const release = own && releaseLine(own, code);
  const id = picked ?? (own && wasAlone && !release ? own.pi : NO_PI);
  const pi = office.nodes.get(id);
  const options: Option<string>[] = [
    [NO_PI, release ? t("theRelease") : t("choosePi")],
    ...[...office.nodes.values()]
      .filter((one) => one.state === "alive" || one === pi)
      .sort((left, right) => left.name.localeCompare(right.name))
      .map((one): Option<string> => [one.id, one.name]),
  ];

  return (
    <>
      <div class="fields">
        <label>
          {t("takeFrom")}
          <Select options={options} value={id} choose={pick} />
        </label>
      </div>
      {pi && id === own?.pi && <LineOfPi pi={pi} code={code} installer={own} />}
      {pi && id !== own?.pi && <LineOfOtherPi key={id} pi={pi} code={code} />}
      {!pi && !release && <p class="muted">{t("chooseTrusted")}</p>}
      {!pi && release && <Line line={release} code={code} note={t("fromRelease")} />}
    </>
  );
}

interface LineOfPiProps {
  readonly pi: NodeDocument;
  readonly code: string | undefined;
}

/** Asks the chosen Pi itself, so that no other Pi has a say in the hash. */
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
  return <Line line={line} code={code} note={t("getsRoot", { pi: pi.name })} />;
}

function Line(props: { line: string; code: string | undefined; note: string }) {
  const t = useTexts("access");
  return (
    <>
      <p>{props.note}</p>
      <p>{props.code === undefined ? t("pasteUpdate") : t("pasteLine")}</p>
      <Copyable text={props.line} />
    </>
  );
}

/** The unchecked answer of the Pi at `origin`. Undefined if it gives none. */
function useInstaller(origin: string | undefined) {
  const [answer, setAnswer] = useState<InstallerDocument | "asking" | undefined>("asking");
  useEffect(() => {
    if (origin === undefined) return setAnswer(undefined);

    const signal = AbortSignal.timeout(ANSWER_MS_MAX);
    // `signedFetch` would sign the administrator out if that Pi refused her key.
    const options = { method: "GET", origin, signal } as const;
    const request = fetchAs(ownKey.value?.secret, "/v1/installer", options);
    void documentOf<InstallerDocument>(request).then(setAnswer);
  }, [origin]);
  return answer;
}
