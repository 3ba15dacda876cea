import assert from "node:assert/strict";
import test from "node:test";
import type { Command } from "commander";
import type { CliDeps } from "#cli/deps";
import { createProgram } from "#cli/program";

/** Option names, variables and keys of the configuration may have these words. */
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

const all = program.commands.flatMap((command) => withSubcommands(command, command.name()));

test("there are few commands", () => {
  assert.ok(program.commands.length <= COMMANDS_MAX, `${program.commands.length} commands`);
});

test("every command has help with an example, and --json", () => {
  for (const [name, command] of all) {
    // It only groups others.
    if (command.options.length === 0 && command.commands.length > 0) continue;
    const help = helpOf(command);
    assert.match(help, new RegExp(`Examples?:\\n {2}.*watercooler ${name}`), name);
    assert.match(help, /--json/, name);
  }
});

test("the help says Pi, office, administrator, API token and join code", () => {
  const lines = [program, ...all.map(([, command]) => command)].flatMap((one) =>
    helpOf(one).split("\n"),
  );
  assert.deepEqual([...new Set(lines.filter((line) => FORBIDDEN.test(line)))], []);
});
