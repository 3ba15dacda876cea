import { existsSync } from "node:fs";
import { readmeCommands } from "../../support/readme.ts";
import { inRepository } from "../../support/repository.ts";
import { REPOSITORY } from "./internet.ts";

/**
 * Once releases are set up, the README shows the published installer instead, which
 * installer.test.ts covers. The build from a clone must still work then.
 */
const AFTER_RELEASES = [
  `sudo apt-get update && sudo apt-get install -y git && git clone ${REPOSITORY} watercooler`,
  "sudo sh watercooler/deploy/install.sh",
];

const hasReleases = existsSync(inRepository("deploy/watercooler.sources"));
const shown = hasReleases ? AFTER_RELEASES : readmeCommands("Install it on a Pi");
const commands = shown.map((command) => command.replace("REPOSITORY", REPOSITORY));

/** The README's commands before the last one, which fetch the repository. */
export const CLONE = commands.slice(0, -1).join(" && ");
/** The README's last command, which runs the installer. */
export const INSTALL = commands.at(-1);
