// Descriptions of commands and keys, for the man pages and the generated pages in docs/.
import type { Command } from "commander";
import type { Schema, Schemas } from "./schema.ts";

/** The examples in a command's help, or undefined. */
export function exampleOf(command: Command): string | undefined {
  let text = "";
  command.configureOutput({
    writeOut: (part) => {
      text += part;
    },
  });
  command.outputHelp();
  const [, example] = /\nExamples?:\n((?: {2}.*\n?)+)/.exec(text) ?? [];
  return example?.replace(/^ {2}/gm, "").trimEnd();
}

/** A command's arguments as a user types them. */
export const argumentsOf = ({ registeredArguments }: Command) =>
  registeredArguments.map((one) => {
    const name = one.argChoices?.join("|") ?? one.name().toUpperCase();
    return one.required ? name : `[${name}]`;
  });

export const EXIT_CODES = [
  ["0", "success"],
  ["1", "the command failed"],
  ["2", "invalid arguments or options"],
  ["69", "the Pi can't be reached"],
  ["77", "permission denied"],
  ["78", "invalid configuration"],
] as const;

/** The key and value that identify a kind of list item, such as `platform: gpio`. */
export function kindOf({ properties = {} }: Schema) {
  const found = Object.entries(properties).find(([, one]) => "const" in one);
  if (found === undefined) throw new Error("A kind of list item has no key with a fixed value.");

  const [key, schema] = found;
  return { key, value: String(schema.const) };
}

const hasFilters = ({ anyOf = [] }: Schema) => anyOf.some(({ properties }) => properties?.filters);

/** The keys of a kind of list item, without the filters, which have a section of their own. */
export const ownKeys = ({ properties = {} }: Schema): Schemas =>
  Object.fromEntries(
    Object.entries(properties).filter(([, one]) => !("const" in one) && !hasFilters(one)),
  );
