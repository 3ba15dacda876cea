import assert from "node:assert/strict";
import test from "node:test";
import type { Command } from "commander";
import { allCommands, program } from "./command-tree.ts";

/**
 * Matches terms that the help must not use. They are still allowed inside the names of options,
 * environment variables and configuration keys.
 */
const FORBIDDEN =
  /(?<![\w-]|sudo )(?:nodes?|mesh(?:es)?|grants?|owners?|invit\w+|(?<!share )links?)\b(?!\.\w)/i;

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
