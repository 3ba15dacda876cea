// Lists the real commands, for tests that check every one of them.

import type { Command } from "commander";
import type { CliDeps } from "#cli/deps";
import { createProgram } from "#cli/program";

export const program = await createProgram({ version: "1.0.0" } as CliDeps, () => {});

function withSubcommands(command: Command, name: string): readonly (readonly [string, Command])[] {
  const subs = command.commands.flatMap((sub) => withSubcommands(sub, `${name} ${sub.name()}`));
  return [[name, command], ...subs];
}

/** Every command and subcommand with its full name, such as "pis codes remove". */
export const allCommands = program.commands.flatMap((command) =>
  withSubcommands(command, command.name()),
);
