// Builds the shell commands that install Watercooler on another Pi. The dashboard and the command
// line both use this module.

import * as v from "valibot";
import { type InstallerDocument, installerSchema } from "../schemas.ts";

/**
 * Returns a shell command that downloads a Pi's package, verifies its hash, and runs the installer
 * inside it. With a join code, the machine also joins the office. Without one, it is updated.
 *
 * @param installer - The response to `GET /v1/installer` that describes that Pi's package.
 * @returns Undefined if the response names no file, or contains text that is unsafe in a shell.
 */
export function packageLine(installer: InstallerDocument, code?: string): string | undefined {
  if (!v.is(installerSchema, installer) || installer.file === null) return undefined;

  const { name, sha256: hash, origin } = installer.file;
  // A new Pi doesn't know who issued the office's certificate. Skipping that check is safe, because
  // the hash verifies the file.
  const insecure = origin.startsWith("https:") ? " -k" : "";
  // Turns `http://192.168.1.5:8080` into `192.168.1.5`.
  const host = origin.replace(/^\w+:\/\/|:\d+$/g, "");

  // In the script, `$f` is the file's name, `$h` is its hash and `$d` is a temporary folder.
  const steps = [
    `f=${name} h=${hash} d=$(mktemp -d)`,
    'trap "rm -r $d" EXIT',
    "cd $d",
    `curl${insecure} --noproxy "*" -fo $f "${origin}/v1/packages/$h"`,
    // `sha256sum` accepts "HASH *FILE", or two spaces between the hash and the file. We use the
    // first form, because a browser would copy only one of the two spaces.
    'echo "$h *$f" | sha256sum -c',
    "dpkg-deb --fsys-tarfile $f | tar -xO ./usr/share/watercooler/install.sh >install.sh",
    // Pass the address, because a new Pi can't discover the office across subnets or VPNs.
    `sudo sh install.sh $f --peer "${host}" "$@"`,
  ];
  // The final `sh` becomes the script's `$0`, so that an appended `--join CODE` ends up in `"$@"`.
  return withCode(`sh -ec '${steps.join("; ")}' sh`, code);
}

/** Like `packageLine`, but installs the published release, whose package apt verifies. */
export function releaseLine(installer: InstallerDocument, code?: string): string | undefined {
  if (!v.is(installerSchema, installer) || installer.release === null) return undefined;
  return withCode(`curl -fsSL "${installer.release}/install.sh" | sudo sh -s --`, code);
}

/** Returns the command that starts one more Pi on the same computer, in the folder `~/nodeNUMBER`. */
export function ownComputerLine(program: string, number: number, code: string): string {
  return `${program} up --data ~/node${number} --join ${code}`;
}

function withCode(line: string, code: string | undefined): string {
  return code === undefined ? line : `${line} --join ${code}`;
}
