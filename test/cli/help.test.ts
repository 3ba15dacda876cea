import assert from "node:assert/strict";
import test from "node:test";
import type { Command } from "commander";
import type { CliDeps } from "#cli/deps";
import { createProgram } from "#cli/program";

/**
 * Matches terms that the help must not use. They are still allowed inside the names of options,
 * environment variables and configuration keys.
 */
const FORBIDDEN =
  /(?<![\w-]|sudo )(?:nodes?|mesh(?:es)?|grants?|owners?|invit\w+|(?<!share )links?)\b(?!\.\w)/i;
const COMMANDS_MAX = 28;

const program = await createProgram({ version: "1.0.0" } as CliDeps, () => {});

function withSubcommands(command: Command, name: string): readonly (readonly [string, Command])[] {
  const subs = command.commands.flatMap((sub) => withSubcommands(sub, `${name} ${sub.name()}`));
  return [[name, command], ...subs];
}

function helpOf(command: Command): string {
  let text = "";
  command.configureOutput({
    writeOut: (part) => {
      text += part;
    },
  });
  command.outputHelp();
  return text;
}

const allCommands = program.commands.flatMap((command) => withSubcommands(command, command.name()));

test("the number of top-level commands stays within its limit", () => {
  assert.ok(program.commands.length <= COMMANDS_MAX, `${program.commands.length} commands`);
});

test("every command's help has an example and mentions --json", () => {
  for (const [name, command] of allCommands) {
    const help = helpOf(command);
    assert.match(help, new RegExp(`Examples?:\\n {2}.*watercooler ${name}`), name);
    assert.match(help, /--json/, name);
  }
});

test('the help avoids internal terms such as "node" and "mesh"', () => {
  const lines = [program, ...allCommands.map(([, command]) => command)].flatMap((command) =>
    helpOf(command).split("\n"),
  );
  assert.deepEqual([...new Set(lines.filter((line) => FORBIDDEN.test(line)))], []);
});
