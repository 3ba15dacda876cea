// Writes the man pages from the program's commands and the schema of the configuration.
import type { Command } from "commander";
import { argumentsOf, EXIT_CODES, exampleOf } from "../../scripts/reference/parts.ts";
import type { Schema } from "../../scripts/reference/schema.ts";

/** The version and the date that the foot of each page shows. */
export interface Edition {
  readonly version: string;
  readonly date: string;
}

type Terms = readonly (readonly [term: string, text: string])[];

const escaped = (text: string) =>
  text
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replace(/^(['.])/gm, "\\&$1");
const quoted = (text: string) => `"${escaped(text).replaceAll('"', "\\(dq")}"`;
const bold = (text: string) => `\\fB${escaped(text)}\\fR`;
/** An example, printed as it is typed. */
const literal = (text: string) => `.PP\n.RS 4\n.nf\n${escaped(text)}\n.fi\n.RE`;

const head = (name: string, section: number, { version, date, part }: Edition & { part: string }) =>
  `.TH ${name} ${section} ${date} ${quoted(`Watercooler ${version}`)} ${quoted(part)}`;

/** An option or an argument with its description. */
const entry = (term: string, text: string) => `.TP\n${bold(term)}\n${escaped(text)}`;

function commandText(command: Command, path: readonly string[]): string {
  const title = ["watercooler", ...path, ...argumentsOf(command)].join(" ");
  const operands = command.registeredArguments
    .filter(({ description }) => description !== "")
    .map((one) => entry(one.name().toUpperCase(), one.description));
  const options = command.options.map(({ flags, description }) => entry(flags, description));
  const example = exampleOf(command);
  const subs = command.commands.map((sub) => commandText(sub, [...path, sub.name()]));
  return [
    `.SS ${quoted(title)}`,
    escaped(command.description()),
    ...operands,
    ...options,
    ...(example === undefined ? [] : [literal(example)]),
    ...subs,
  ].join("\n");
}

const ENVIRONMENT: Terms = [
  ["WATERCOOLER_CONFIG", "the path of the configuration file (--config takes precedence)"],
  ["WATERCOOLER_NODE", "the address of the Pi to connect to (--node takes precedence)"],
];
const FILES: Terms = [
  ["/etc/watercooler/watercooler.yaml", "the configuration file of the service"],
  [
    "/var/lib/watercooler",
    "the data folder, which holds this Pi's private key, office membership and data",
  ],
  ["~/.config/watercooler/certificates", "the first certificate that each Pi's address presented"],
];
const entries = (pairs: Terms) => pairs.map(([term, text]) => entry(term, text));

/** The page watercooler(1). */
export function commandsManual(program: Command, about: Edition): string {
  return [
    head("WATERCOOLER", 1, { ...about, part: "User Commands" }),
    ".SH NAME",
    `watercooler \\- ${escaped("a smart-office sensor network with no server, hub or cloud")}`,
    ".SH SYNOPSIS",
    `${bold("watercooler")} \\fICOMMAND\\fR [\\fIOPTION\\fR...]`,
    ".SH DESCRIPTION",
    escaped(
      "Watercooler runs as a service on each Raspberry Pi in your office. Every Pi reads its " +
        "own sensors and shares the readings with the other Pis. Use these commands to set up " +
        "Watercooler, view your office's data and change its settings.",
    ),
    ".SH COMMANDS",
    ...program.commands.map((command) => commandText(command, [command.name()])),
    ".SH EXIT STATUS",
    ...entries(EXIT_CODES),
    ".SH ENVIRONMENT",
    ...entries(ENVIRONMENT),
    ".SH FILES",
    ...entries(FILES),
    ".SH SEE ALSO",
    `${bold("watercooler.yaml")}(5), ${bold("systemctl")}(1), ${bold("journalctl")}(1)`,
    "",
  ].join("\n");
}

const listed = (values: readonly unknown[]) => values.map((value) => String(value)).join(", ");

/** Describes the allowed values in a few words. */
function typeText(schema: Schema): string {
  if ("const" in schema) return String(schema.const);
  if (schema.enum !== undefined) return `one of ${listed(schema.enum)}`;
  const choices = schema.oneOf ?? schema.anyOf;
  if (choices !== undefined) return [...new Set(choices.map(typeText))].join(" or ");
  if (schema.type === "array") return "list";
  const { minimum, maximum } = schema;
  const range = minimum === undefined || maximum === undefined ? "" : `, ${minimum} to ${maximum}`;
  return `${schema.type ?? "value"}${range}`;
}

function valueText(schema: Schema) {
  const { description = "", default: preset, examples = [] } = schema;
  const isSimple = preset !== undefined && preset !== "" && typeof preset !== "object";
  return [
    description,
    `(${typeText(schema)}${isSimple ? `; default ${preset}` : ""})`,
    ...(examples.length === 0 ? [] : [`For example: ${listed(examples)}.`]),
  ]
    .filter((part) => part !== "")
    .join(" ");
}

/** The keys of an object, each followed by the keys inside it. */
function keysText(schema: Schema, prefix: string): string[] {
  return Object.entries(schema.properties ?? {}).flatMap(([name, value]) => {
    const path = `${prefix}${name}`;
    if (value.type === "object" && value.properties !== undefined) {
      return [entry(path, value.description ?? ""), ...keysText(value, `${path}.`)];
    }
    return [entry(path, valueText(value))];
  });
}

/** The page watercooler.yaml(5), from the JSON Schema. */
export function configurationManual(schema: Schema, about: Edition): string {
  const sections = Object.entries(schema.properties ?? {}).map(([name, value]) =>
    [
      `.SS ${quoted(name)}`,
      value.type === "object" ? escaped(value.description ?? "") : escaped(valueText(value)),
      ...keysText(value, `${name}.`),
    ].join("\n"),
  );
  return [
    head("WATERCOOLER.YAML", 5, { ...about, part: "File Formats" }),
    ".SH NAME",
    `watercooler.yaml \\- ${escaped("the configuration file for Watercooler")}`,
    ".SH DESCRIPTION",
    escaped(
      "This YAML file configures one Pi. Watercooler looks for the file in these places, in " +
        "order: --config, $WATERCOOLER_CONFIG, ./watercooler.yaml and " +
        "/etc/watercooler/watercooler.yaml. All keys are optional. After you edit the file, run " +
        '"watercooler doctor config" to list any errors with their line numbers. If the file is ' +
        "invalid, Watercooler refuses to start and exits with code 78. Write durations like 10s, " +
        "5min, 48h, 30d or 2y.",
    ),
    ".SH KEYS",
    ...sections,
    ".SH SEE ALSO",
    `${bold("watercooler")}(1)`,
    "",
  ].join("\n");
}
