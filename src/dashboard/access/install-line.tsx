// Shows the one-line shell command that installs or updates Watercooler on another Pi. The user
// chooses whether the command downloads the package from the published release or from one of the
// office's Pis.

import { useState } from "preact/hooks";
import { compareVersions } from "#base/text/version";
import type { NodeDocument } from "#office/nodes/schemas";
import type { InstallerDocument } from "#trust/members/schemas";
import { packageLine, releaseLine } from "#trust/members/shared/install-line";
import type { LiveOffice } from "../connection/office.ts";
import { ReadStatus } from "../connection/read-status.tsx";
import { apiFetch, resultOf } from "../connection/requests.ts";
import { askedOrigin, originOf } from "../connection/serving-pi.ts";
import { useRead } from "../connection/use-read.ts";
import { Choice, Copyable } from "../forms/forms.tsx";
import type { Option } from "../parts/controls.tsx";
import { Loading } from "../parts/layout.tsx";
import { useTexts } from "../texts/locale.ts";

/** The value of the option for the published release. The other options are the IDs of Pis. */
const RELEASE = "";

interface InstallLineProps {
  readonly office: LiveOffice;
  /** A join code for a new Pi. Without a code, the command updates an existing Pi. */
  readonly code?: string;
}

export function InstallLine({ office, code }: InstallLineProps) {
  const t = useTexts("access");
  // Load the download sources from the "serving" Pi, which the dashboard is connected to.
  const read = useInstaller(askedOrigin());
  const servingInstaller = read.data;
  const [chosenSource, chooseSource] = useState<string>();
  if (servingInstaller === undefined) return <ReadStatus read={read} what="installer" />;

  // Prefer the published release if there is one. Otherwise, an update comes from the Pi with the
  // newest version, and a new installation comes from the serving Pi.
  const releaseCommand = releaseLine(servingInstaller, code);
  const defaultPiId = code === undefined ? findNewestPi(office) : office.self.id;
  const source = chosenSource ?? (releaseCommand ? RELEASE : defaultPiId);
  const pi = office.nodes.get(source);
  const originFor = (node: NodeDocument) =>
    node.id === servingInstaller.node ? askedOrigin() : originOf(node);
  const options = [...office.nodes.values()]
    .filter((node) => node.state === "online" || node === pi)
    .sort((left, right) => left.name.localeCompare(right.name))
    .map((node): Option => [node.id, node.name]);
  if (releaseCommand) options.unshift([RELEASE, t("theRelease")]);

  return (
    <>
      {options.length > 1 && (
        <div class="fields">
          <Choice label={t("takeFrom")} options={options} value={source} choose={chooseSource} />
        </div>
      )}
      {pi && <CommandFromPi key={source} pi={pi} origin={originFor(pi)} code={code} />}
      {!pi && releaseCommand && <Command line={releaseCommand} code={code} />}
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

interface CommandFromPiProps {
  readonly pi: NodeDocument;
  /** The address at which this browser reaches the Pi, if there is one. */
  readonly origin: string | undefined;
  readonly code: string | undefined;
}

function CommandFromPi({ pi, origin, code }: CommandFromPiProps) {
  const t = useTexts("access");
  const { data: installer, failure } = useInstaller(origin);
  if (origin && !installer && !failure) return <Loading />;

  // Check which Pi responded, because its IP address may now belong to a different Pi.
  if (installer?.node !== pi.id) return <p role="alert">{t("sourceSilent", { pi: pi.name })}</p>;

  const line = packageLine(installer, code);
  if (line === undefined) return <p>{t("noPackage", { pi: pi.name })}</p>;
  return <Command line={line} code={code} />;
}

function Command({ line, code }: { readonly line: string; readonly code: string | undefined }) {
  const t = useTexts("access");
  return (
    <>
      <p>{code === undefined ? t("pasteUpdate") : t("pasteLine")}</p>
      <Copyable text={line} />
    </>
  );
}

/** Loads the installer's details from the Pi at `origin`, if that Pi has a usable address. */
function useInstaller(origin = "") {
  const path = "/v1/installer";
  return useRead<InstallerDocument>(origin + path, {
    isPaused: origin === "",
    load: (signal) => resultOf(apiFetch(path, { origin, signal })),
  });
}
