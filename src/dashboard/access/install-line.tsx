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
import { useRead } from "../connection/use-read.ts";
import { Choice, Copyable } from "../forms/forms.tsx";
import type { Option } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";

/** The value of the option for the published release. The other options are the IDs of Pis. */
const RELEASE = "";
const INSTALLER_PATH = "/v1/installer";
/** A Pi that has just been installed or updated publishes its package a few seconds later. */
const REFRESH_MS = 5_000;

interface InstallLineProps {
  readonly office: LiveOffice;
  /** A join code for a new Pi. Without a code, the command updates an existing Pi. */
  readonly code?: string;
}

export function InstallLine({ office, code }: InstallLineProps) {
  const t = useTexts("access");
  // Load the download sources from the "serving" Pi, which the dashboard is connected to.
  const read = useRead<InstallerDocument>(INSTALLER_PATH);
  const servingInstaller = read.data;
  const [chosenSource, chooseSource] = useState<string>();
  if (servingInstaller === undefined) return <ReadStatus read={read} what="installer" />;

  // Prefer the published release if there is one. Otherwise, an update comes from the Pi with the
  // newest version, and a new installation comes from the serving Pi.
  const releaseCommand = releaseLine(servingInstaller, code);
  const defaultPiId = code === undefined ? findNewestPi(office) : office.self.id;
  const source = chosenSource ?? (releaseCommand ? RELEASE : defaultPiId);
  const pi = office.nodes.get(source);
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
      {pi && <CommandFromPi key={source} pi={pi} code={code} />}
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
  readonly code: string | undefined;
}

function CommandFromPi({ pi, code }: CommandFromPiProps) {
  const t = useTexts("access");
  const path = `${INSTALLER_PATH}?node=${encodeURIComponent(pi.id)}`;
  const read = useRead<InstallerDocument>(path, { everyMs: REFRESH_MS });
  if (read.data === undefined) return <ReadStatus read={read} what="installer" />;

  const line = packageLine(read.data, code);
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
