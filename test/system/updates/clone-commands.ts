import { existsSync } from "node:fs";
import { readmeCommands } from "../../support/readme.ts";
import { inRepository } from "../../support/repository.ts";
import { REPOSITORY } from "./internet.ts";

/** Fetches the repository on a fresh Debian. */
export const CLONE = `sudo apt-get update && sudo apt-get install -y git && git clone ${REPOSITORY}`;
/** Runs the installer on the computer that has the source code. */
export const INSTALL = "sudo sh watercooler/deploy/install.sh";

/**
 * Once releases are set up, the README shows the published installer instead, which
 * installer.test.ts covers. The build from a clone must still work then.
 */
const AFTER_RELEASES = [
  "git archive --prefix=watercooler/ HEAD | ssh pi@meeting-room-pi.local tar -x",
  `ssh -t pi@meeting-room-pi.local ${INSTALL}`,
];

const hasReleases = existsSync(inRepository("deploy/watercooler.sources"));
const commands = hasReleases ? AFTER_RELEASES : readmeCommands("Install it on a Pi");

/** The README's commands, which a reader runs in the clone on their own computer. */
export const INSTALL_OVER_SSH = ["cd watercooler", ...commands].join(" && ");
