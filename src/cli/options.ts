// Helpers for defining commands with Commander: the options that many commands share, and parsers
// for option values.

import { type Command, InvalidArgumentError, Option } from "commander";
import { EXIT, ExitError } from "#base/exit";
import { isEncoding } from "#base/text/decode-text";
import { parseDuration } from "#base/time/duration";
import { SECOND_MS, WALL_MS_MAX } from "#base/time/time";
import type { Cli } from "./cli.ts";

/**
 * Wraps a function as a Commander action. `work` receives the `Cli`, the command's arguments and
 * then its options. It returns the exit code, or nothing for 0.
 */
export type RunWork = <Args extends unknown[]>(
  work: (cli: Cli, ...args: Args) => unknown,
) => (this: Command, ...args: Args) => Promise<void>;

/** Gives a command its arguments, options and action. */
export type DefineCommand = (command: Command, run: RunWork) => void;

/** The commands of one file, by their names in `command-list.ts`. */
export type CommandFile = Readonly<Record<string, DefineCommand>>;

interface CommandText {
  readonly example: string;
  /** The help text of `--json`, which says what the option prints. */
  readonly json?: string;
}

/** Options of the commands that read this machine's configuration and data. */
export interface LocalOptions {
  readonly config?: string | undefined;
  readonly data?: string | undefined;
}

/** Adds the `--json` option to a command, and an example to its help. */
export function described(command: Command, { example, json }: CommandText): Command {
  return command
    .option("--json", json ?? "print the result as JSON")
    .addHelpText("after", `\nExample:\n  ${example}`);
}

/** Adds an example, `--json` and the connection options to a command that calls a Pi's API. */
export function apiCommand(command: Command, text: CommandText): Command {
  return described(command, text)
    .option(
      "--node <url>",
      "the Pi to connect to, as HOST, HOST:PORT or a URL (default: $WATERCOOLER_NODE, or this computer)",
    )
    .option(
      "--token <token>",
      "an API token, or @FILE to read the token from a file (default: $WATERCOOLER_TOKEN)",
    )
    .option(
      "--data <folder>",
      "Watercooler's data folder on this computer, to connect through it with root access",
    );
}

/**
 * Returns a function that adds a subcommand to `parent` and sets it up with `apiCommand`. Its
 * `example` contains only the subcommand's arguments.
 */
export function apiAction(parent: Command) {
  return (usage: string, description: string, example = ""): Command => {
    const command = parent.command(usage).description(description);
    const commandLine = `${fullName(command)} ${example}`;
    return apiCommand(command, { example: commandLine.trim() });
  };
}

/** Returns the words that run a command, such as "watercooler pis codes". */
export function fullName(command: Command): string {
  return command.parent ? `${fullName(command.parent)} ${command.name()}` : command.name();
}

/** Sets up a command that reads this machine's configuration and data directly. */
export function localCommand(command: Command, text: CommandText): Command {
  return described(command, text)
    .option("--config <file>", "the path of the configuration file")
    .option("--data <folder>", "the folder that holds the Pi's key and data");
}

/** Returns a parser that accepts whole numbers from `min` to `max`, or throws a usage error. */
export function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (text.trim() !== "" && Number.isInteger(value) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
  };
}

/** The option that names the encoding of some input, which `subject` describes. */
export function encodingOption(subject: string): Option {
  const help = `the character encoding of ${subject}, such as windows-1252 (default: UTF-8)`;
  return new Option("--encoding <name>", help).argParser((name) => {
    if (isEncoding(name)) return name;
    throw new InvalidArgumentError("It must be an encoding such as windows-1252 or shift_jis.");
  });
}

/**
 * Converts a duration such as "5min" to whole seconds. As in the API, a plain number is a number of
 * seconds. Anything else is a usage error.
 */
export function parseSeconds(text: string): number {
  const durationMs = parseDuration(/\d$/.test(text) ? `${text}s` : text);
  if (durationMs !== undefined) return Math.round(durationMs / SECOND_MS);
  throw new InvalidArgumentError("It must be a duration, such as 30s, 5min or 2h.");
}

/** Creates the `--for` option of a command that keeps working for a while. It is in seconds. */
export function forOption(description: string, defaultS: number): Option {
  return new Option("--for <duration>", description)
    .argParser(parseSeconds)
    .default(defaultS, `${defaultS}s`);
}

/**
 * Returns the time at which a duration such as "30d" will end, in RFC 3339 format. It counts from
 * the office's time, because this computer's clock may be wrong. Throws an ExitError unless the
 * duration is valid and above 0.
 */
export async function expiryAfter(cli: Cli, duration: string): Promise<string> {
  const durationMs = parseDuration(duration) ?? 0;
  if (durationMs <= 0) {
    throw new ExitError(
      EXIT.usage,
      `"${duration}" is not a valid duration. Use a value such as 12h or 30d.`,
    );
  }

  const { time } = await cli.api.access();
  return new Date(Math.min(Date.parse(time) + durationMs, WALL_MS_MAX)).toISOString();
}
