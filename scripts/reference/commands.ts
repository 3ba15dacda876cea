// Writes docs/commands.md from the commands and options of the program.

import type { Argument, Command, Option } from "commander";
import { cell, code, table } from "./markdown.ts";
import { argumentsOf, EXIT_CODES, exampleOf } from "./parts.ts";

/** A command with its full name, such as `["pis", "add"]`. */
interface NamedCommand {
  readonly command: Command;
  readonly path: readonly string[];
}

/** The description of each common option, by its flags. */
type CommonOptions = ReadonlyMap<string, string>;

/** An option that this many commands share is described once, at the top. */
const COMMON_MIN = 5;

const link = (path: readonly string[]) => `[${path.join(" ")}](#watercooler-${path.join("-")})`;

/** All commands that do more than group others, each with its full name. */
function leaves(command: Command, path: readonly string[]): NamedCommand[] {
  const subs = command.commands.flatMap((sub) => leaves(sub, [...path, sub.name()]));
  return subs.length > 0 && command.options.length === 0 ? subs : [{ command, path }, ...subs];
}

/** The options that many commands share, by their flags. */
function commonOptions(all: readonly NamedCommand[]): CommonOptions {
  const options = all.flatMap(({ command }) => command.options);
  const uses = ({ flags, description }: Option) =>
    options.filter((one) => one.flags === flags && one.description === description).length;
  const common = options.filter((option) => uses(option) >= COMMON_MIN);
  return new Map(common.map(({ flags, description }) => [flags, description]));
}

/** The common options of a command, as text. */
const sharedText = (command: Command, common: CommonOptions) =>
  command.options
    .filter(({ flags, description }) => common.get(flags) === description)
    .map(({ long, flags }) => code(long ?? flags))
    .join(", ");

/** The common options that most commands have. */
function usualText(all: readonly NamedCommand[], common: CommonOptions) {
  const texts = all.map(({ command }) => sharedText(command, common));
  const uses = (text: string) => texts.filter((one) => one === text).length;
  return texts.reduce((best, text) => (uses(text) > uses(best) ? text : best));
}

const nameOf = (argument: Argument) =>
  argument.argChoices?.join("|") ?? argument.name().toUpperCase();

/** An option's description, with the choices and the default that `--help` also shows. */
function optionText(option: Option) {
  const { description, required, argChoices, defaultValue, defaultValueDescription } = option;
  const preset = required ? String(defaultValueDescription ?? defaultValue ?? "") : "";
  const notes = [
    ...(argChoices === undefined ? [] : [`choices: ${argChoices.join(", ")}`]),
    ...(preset === "" ? [] : [`default: ${preset}`]),
  ];
  return notes.length === 0 ? description : `${description} (${notes.join("; ")})`;
}

/** Outside a table, a pipe must not be escaped. */
const examplesText = (text: string) => `\`${text.replaceAll("\n", "`, `")}\``;

function section({ command, path }: NamedCommand, common: CommonOptions, usual: string) {
  const isCommon = ({ flags, description }: Option) => common.get(flags) === description;
  const own = command.options.filter((option) => !isCommon(option));
  const lines = [
    ...command.registeredArguments
      .filter(({ description }) => description !== "")
      .map((one) => `- \`${nameOf(one)}\`: ${cell(one.description)}`),
    ...own.map((option) => `- ${code(option.flags)}: ${cell(optionText(option))}`),
  ];
  const shared = sharedText(command, common);
  const typed = ["watercooler", ...path, ...argumentsOf(command)].join(" ");
  const example = exampleOf(command);
  return [
    `## watercooler ${path.join(" ")}`,
    sentence(command.description()),
    `    ${typed}${command.options.length === 0 ? "" : " [OPTION...]"}`,
    ...(lines.length === 0 ? [] : [lines.join("\n")]),
    ...(shared === usual ? [] : [`Common options: ${shared || "none"}`]),
    ...(example === undefined ? [] : [`Example: ${examplesText(example)}`]),
  ].join("\n\n");
}

const sentence = (text: string) => `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;

/** The whole page. */
export function commandsReference(program: Command): string {
  const all = program.commands.flatMap((command) => leaves(command, [command.name()]));
  const common = commonOptions(all);
  const usual = usualText(all, common);
  return [
    "# Commands",
    "This page lists every `watercooler` command and its options. To see the same information " +
      "in your terminal, add `--help` to a command. Commands that read the service's files, such " +
      "as `doctor`, `join` and `backup`, need `sudo`. If you run Watercooler from a clone of the " +
      "repository, type `node bin/watercooler.js` instead of `watercooler`. On this page, a _Pi_ " +
      "is any computer that runs Watercooler.",
    all.map(({ path }) => link(path)).join(", "),
    "## Common options",
    table(
      ["option", "description"],
      [...common].map(([flags, description]) => [code(flags), cell(description)]),
    ),
    `Every command accepts ${usual.replace(/, (?=[^,]*$)/, " and ")}, unless its section lists ` +
      "different common options. You can set the environment variable `WATERCOOLER_CONFIG` " +
      "instead of passing `--config`.",
    "## Exit codes",
    table(["code", "meaning"], EXIT_CODES),
    ...all.map((one) => section(one, common, usual)),
  ].join("\n\n");
}
