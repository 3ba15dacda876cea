// All texts name commands as on an installed Pi: "sudo watercooler join CODE". In a clone of the
// repository, that is "node bin/watercooler.js join CODE". The output is respelled here.

import { basename, relative } from "node:path";
import { parseArgs } from "node:util";
import { COMMAND_LIST } from "./command-list.ts";
import type { CommandHints } from "./deps.ts";
import { forShell } from "./format.ts";

const PACKAGE_FOLDER = "/usr/lib/watercooler/";

const COMMANDS = Object.values(COMMAND_LIST).flatMap((list) => list.flat().map(({ name }) => name));
/** The text before a command. It keeps a name such as "The watercooler room" as it is. */
const LEAD = String.raw`(?<=^ +|["(]|: |\b(?:run|then|with|execute) |\| )`;
const HINT = new RegExp(
  String.raw`${LEAD}(sudo )?watercooler (${COMMANDS.join("|")}|--help)\b(?=([^"\n]*))`,
  "gm",
);

export const AS_WRITTEN: CommandHints = {
  isPackage: true,
  local: (text) => text,
  office: (text) => text,
};

interface Invocation {
  /** As `process.argv`: Node.js, the absolute path of the program, and its arguments. */
  readonly argv: readonly string[];
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** With `WATERCOOLER_HINTS=package`, tests get the texts of an installed Pi. */
export function hintsFor({ argv: [, path = "", ...args], cwd, env }: Invocation): CommandHints {
  if (path.startsWith(PACKAGE_FOLDER) || env.WATERCOOLER_HINTS === "package") return AS_WRITTEN;

  const program = programAsTyped(path, cwd);
  const { data } = parseArgs({ args, options: { data: { type: "string" } }, strict: false }).values;
  const respell = (command: string, rest: string) => {
    // Without the folder, these two would act on another node of this computer.
    const lacksFolder = ["up", "join"].includes(command) && !rest.includes("--data");
    const folder = lacksFolder && typeof data === "string" ? ` --data ${forShell(data)}` : "";
    return `${program} ${command}${folder}`;
  };

  return {
    isPackage: false,
    local: (text) => text.replace(HINT, (_hint, _sudo, command, rest) => respell(command, rest)),
    office: (text) =>
      text.replace(HINT, (hint, sudo, command, rest) => (sudo ? hint : respell(command, rest))),
  };
}

function programAsTyped(path: string, cwd: string): string {
  // npx and "npm link" run a link that is named after the package.
  if (path.endsWith("/.bin/watercooler")) return "npx watercooler";
  if (basename(path) === "watercooler") return "watercooler";

  const near = relative(cwd, path);
  return `node ${forShell(near.startsWith("..") ? path : near)}`;
}
