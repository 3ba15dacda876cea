// The subcommands that preview a rule or a thermostat by replaying a room's past readings.

import { parse } from "yaml";
import { EXIT, ExitError } from "#base/exit";
import type { Degrees } from "#base/language/degrees";
import { unitOf } from "#base/readings/kind";
import { type RulePreviewDocument, rulePreviewSchema } from "#office/control/schemas";
import { chartWidth, downsample, labelledChart } from "../../chart.ts";
import type { Cli } from "../../cli.ts";
import { duration, localDate, quantity } from "../../format.ts";
import { warnIfIncomplete } from "../../incomplete.ts";
import { resolveTypedRoom, roomNames } from "../../room-names.ts";
import { fetchThermostat, parseTemperature } from "./thermostats.ts";

interface PreviewOptions {
  readonly from?: string;
  readonly to?: string;
  readonly comfort?: string;
  readonly eco?: string;
  readonly cooling?: true;
}

const CHART_ROWS = 5;
const HOUR_S = 3_600;

/** Shows when a rule would have been active in a room. */
export async function previewRule(
  cli: Cli,
  room: string,
  words: readonly string[],
  options: PreviewOptions,
): Promise<void> {
  const ruleAndSpan = { rule: parseRule(words.join(" ")), from: options.from, to: options.to };
  const request = { room: await resolveTypedRoom(cli, room), ...ruleAndSpan };
  const preview = await cli.api.post("/v1/rules/preview", request, rulePreviewSchema);
  cli.report(
    preview,
    await describe(preview, "the rule would have been active", await cli.degrees(), cli),
  );
}

/** Shows when a room's thermostat would have asked for heat, or for cooling. */
export async function previewThermostat(cli: Cli, roomName: string, options: PreviewOptions) {
  const { room, mode, modes } = await fetchThermostat(cli, await resolveTypedRoom(cli, roomName));
  const kind =
    options.cooling || mode === "cool" || !modes.includes("heat") ? "cooling" : "heating";
  const degrees = await cli.degrees();
  const comfort =
    options.comfort === undefined ? undefined : parseTemperature(options.comfort, degrees);
  const eco = options.eco === undefined ? undefined : parseTemperature(options.eco, degrees);

  const request = { kind, comfort, eco, from: options.from, to: options.to };
  const preview = await cli.api.post(`/v1/thermostats/${room}/preview`, request, rulePreviewSchema);

  const note =
    `This preview uses the temperatures that were actually measured. Different ${kind} would ` +
    "have changed those temperatures.";
  cli.report(
    preview,
    `${await describe(preview, `${kind} would have been on`, degrees, cli)}\n${note}\n`,
  );
}

/** Parses a rule in the YAML syntax of the office's settings. The outer braces are optional. */
function parseRule(text: string): object {
  try {
    const rule: unknown = parse(text.trim().startsWith("{") ? text : `{ ${text} }`);
    // Reject null values, because YAML reads a stray word without a colon as a key with no value.
    if (typeof rule === "object" && rule !== null && !Object.values(rule).includes(null)) {
      return rule;
    }
  } catch {
    // The message below is clearer than that of the parser.
  }
  const example = '"kind: co2, above: 900, switch: ventilation"';
  throw new ExitError(
    EXIT.usage,
    "Can't read the rule. Write it in the same format as in your office's settings, for " +
      `example ${example}.`,
  );
}

async function describe(
  preview: RulePreviewDocument,
  activePhrase: string,
  degrees: Degrees,
  cli: Cli,
) {
  await warnIfIncomplete(cli, preview);

  const room = (await roomNames(cli))(preview.room);
  const { from, to, on_s: onS, starts, empty_s: emptyS, unknown_s: unknownS } = preview;
  const span = `${localDate(new Date(from))} to ${localDate(new Date(to))}`;
  if (onS === 0)
    return `${room}, ${span}: ${activePhrase} for 0 hours.${missingReadingsNote(unknownS)}\n`;

  const times = starts === 1 ? "once" : `${starts} times`;
  const empty = !emptyS ? "" : `, including ${formatHours(emptyS)} while the room was empty`;
  const total = `${formatHours(onS)} in total${empty}`;
  const result = `${room}, ${span}: ${activePhrase} ${times}, for ${total}.`;
  return `${result}${missingReadingsNote(unknownS)}\n\n${chart(preview, degrees, cli)}`;
}

/** Formats a duration without switching to days, because people compare run times in hours. */
function formatHours(seconds: number): string {
  return seconds < 2 * HOUR_S ? duration(seconds) : `${Math.round(seconds / HOUR_S)} hours`;
}

function missingReadingsNote(unknownS: number): string {
  return unknownS === 0 ? "" : ` Readings are missing for ${duration(unknownS)} of this period.`;
}

/** Draws the readings, and below them a line that marks when the rule would have been active. */
function chart({ kind, points }: RulePreviewDocument, degrees: Degrees, cli: Cli): string {
  // Each point holds a time, a reading, and the share of its step for which the rule was active.
  const values = points.map(([, value]) => value ?? undefined);
  // `margin` is the width of the labels on the left. Without readings, only the "on" line is drawn.
  const { lines, margin } =
    kind !== null && values.some((value) => value !== undefined)
      ? labelledChart(
          values,
          { rows: CHART_ROWS, text: (value) => quantity(value, unitOf(kind), degrees) },
          cli,
        )
      : { lines: [], margin: "on ".length };

  const shares = points.map(([, , share]) => share);
  const marks = downsample(shares, chartWidth(cli) - margin).map((share) => (share ? "▀" : " "));
  return `${[...lines, `${"on ".padStart(margin)}${marks.join("")}`.trimEnd()].join("\n")}\n`;
}
