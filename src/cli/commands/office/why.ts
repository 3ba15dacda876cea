import * as v from "valibot";
import { EXIT, ExitError } from "../../../base/exit.ts";
import { shortId } from "../../../base/id.ts";
import { isRoomKind } from "../../../base/readings/kind.ts";
import { factSchema } from "../../../office/ask/schemas.ts";
import { nodeSchema } from "../../../office/nodes/schemas.ts";
import type { Cli } from "../../cli.ts";
import { ago, type Degrees, localTime, quantity } from "../../format.ts";
import { apiCommand, type CommandFile } from "../../options.ts";
import { whyOutputs } from "./outputs.ts";

const THINGS = ["room", "pi", "sensor", "device", "person"];

export const commands = {
  why(command, run) {
    apiCommand(command, { example: "watercooler why lab heater" })
      .argument("<thing>", `a room, or one of ${THINGS.join(", ")}`)
      .argument("[name]", "an output or kind of reading in this room, or the name of the thing")
      .argument("[attribute]", "show only this, such as temperature, room, version or ip")
      .option("--at <time>", "show what was known then, such as 2026-03-01T09:30:00Z")
      .action(run(explain));
  },
} satisfies CommandFile;

interface Subject {
  /** "room", "pi", "sensor", "device" or "person". */
  readonly thing: string;
  readonly name: string;
  readonly attribute: string | undefined;
}

interface WhyOptions {
  readonly at?: string;
}

/** Each node stores only its newest value, so `--at` can't show older ones. */
const PAST_NOTE =
  "A dash: the value changed after that, at the time shown. Deleted values are not listed.\n" +
  'For past readings, use "watercooler history".\n';

/** Explains a thing, or a reading or an output of a room. */
function explain(
  cli: Cli,
  thing: string,
  name: string | undefined,
  attribute: string | undefined,
  options: WhyOptions,
): Promise<void> {
  if (THINGS.includes(thing)) {
    if (name === undefined) throw new ExitError(EXIT.usage, `add the name of the ${thing}`);
    return why(cli, { thing, name, attribute }, options);
  }
  if (name !== undefined && isRoomKind(name)) {
    return why(cli, { thing: "room", name: thing, attribute: name }, options);
  }
  if (options.at === undefined) return whyOutputs(cli, thing, name);
  const words = `watercooler why ${thing} ${name ?? ""}`.trim();
  const says = `--at does not work for outputs: "${words}" lists the last changes`;
  throw new ExitError(EXIT.usage, says);
}

/** Prints what the nodes report about a thing: which node, and when. */
async function why(cli: Cli, subject: Subject, options: WhyOptions): Promise<void> {
  const { thing, name, attribute } = subject;
  const query = new URLSearchParams({ entity: `${thing === "pi" ? "node" : thing}/${name}` });
  if (attribute !== undefined) query.set("attribute", attribute);
  if (options.at !== undefined) query.set("at", options.at);
  const path = `/v1/facts?${query}`;
  if (cli.json) return cli.printJson(await cli.api.raw(path));
  const facts = await cli.api.get(path, v.array(factSchema));
  if (facts.length === 0) throw new ExitError(EXIT.failed, nothingKnown(subject));
  const degrees = await cli.degrees();
  const nodes = await cli.api.get("/v1/nodes", v.array(nodeSchema));
  const names = new Map(nodes.map(({ id, name: text }) => [id, text]));
  const text = cli.table(facts, [
    { title: "ATTRIBUTE", cell: (fact) => fact.attribute },
    { title: "VALUE", cell: (fact) => valueText(fact.value, fact.unit ?? "", degrees) },
    { title: "PI", cell: (fact) => names.get(fact.from) ?? shortId(fact.from) },
    thing === "sensor"
      ? { title: "ROOM", cell: (fact) => /^room\/(.*)/.exec(fact.entity)?.[1] ?? "" }
      : { title: "SOURCE", cell: (fact) => fact.by },
    { title: "TIME", cell: (fact) => localTime(fact.at) },
    { title: "AGE", cell: (fact) => ago(fact.age_s) },
  ]);
  cli.stdout(text);
  if (options.at !== undefined) cli.stdout(`\n${PAST_NOTE}`);
}

function valueText(
  value: number | boolean | string | null,
  unit: string,
  degrees: Degrees,
): string {
  if (value === null) return "-";
  return typeof value === "string" ? value : quantity(value, unit, degrees);
}

/** The command that lists the names of each thing; "status" for others. */
const LISTS: Readonly<Record<string, string>> = {
  room: "rooms",
  sensor: "rooms ROOM",
  device: "network",
  person: "people",
};

function nothingKnown({ thing, name, attribute }: Subject): string {
  const what = attribute === undefined ? "" : `the ${attribute} of `;
  const list = `see "watercooler ${LISTS[thing] ?? "status"}"`;
  return `no Pi reports ${what === "" ? "anything about " : what}${thing} "${name}": ${list}`;
}
