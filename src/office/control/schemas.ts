import * as v from "valibot";
import type { Switched } from "../../base/readings/output.ts";
import { OUTPUT_KINDS } from "../../base/readings/output.ts";
import type { Reason } from "../../base/readings/output-reason.ts";
import { parseDuration } from "../../base/time/duration.ts";
import { DAY_MS, HOUR_MS } from "../../base/time/time.ts";
import { kind, list, roomOfRequest, time, word } from "../../feature/fields.ts";

const STATES: readonly Switched[] = ["on", "off"];

/** Something that a Pi can switch, such as a heater. */
export const outputSchema = v.object({
  room: v.string(),
  output: v.pipe(v.string(), v.description("The id of its device.")),
  name: v.string(),
  kind: word(OUTPUT_KINDS),
  node: v.pipe(v.string(), v.description("The Pi that switches it.")),
  wanted: v.pipe(
    v.nullable(word(STATES)),
    v.description("What rules and people ask for, within the bounds. null: its Pi is offline."),
  ),
  sent: v.pipe(v.nullable(word(STATES)), v.description("The last command that went out.")),
  state: v.pipe(
    v.nullable(word(STATES)),
    v.description("What the device confirms. null: it does not answer, or it can't be asked."),
  ),
  setpoint: v.exactOptional(
    v.pipe(
      v.nullable(v.number()),
      v.description("A valve's confirmed setpoint in °C, or null. `state` says if it heats."),
    ),
  ),
  since: time,
  mode: v.pipe(
    word(["automatic", "by-hand"]),
    v.description("automatic: rules and the targets of the room decide."),
  ),
  who: v.exactOptional(v.pipe(v.string(), v.description("The person who switched it by hand."))),
  until: v.exactOptional(
    v.pipe(time, v.description("By hand: from then on it is automatic again.")),
  ),
  because: v.pipe(v.string(), v.description("Why it is wanted on or off.")),
  reason: v.pipe(
    v.record(v.string(), v.union([v.string(), v.number()])),
    v.description("The same for programs: `type`, and the values that it depends on."),
    v.transform((reason) => reason as unknown as Reason),
  ),
  problem: v.exactOptional(
    v.pipe(v.string(), v.description("A fault or warning, and what to do.")),
  ),
});
export type OutputDocument = v.InferOutput<typeof outputSchema>;

export const switchableSchema = v.object({
  ...outputSchema.entries,
  ticket: v.pipe(v.string(), v.description("A change of `switch/ROOM/OUTPUT` has to repeat it.")),
});
export type SwitchableDocument = v.InferOutput<typeof switchableSchema>;

/** A change of an output, with what it was based on. */
export const receiptSchema = v.object({
  at: time,
  state: word(STATES),
  who: v.exactOptional(v.string()),
  because: v.string(),
  reason: v.exactOptional(outputSchema.entries.reason),
  valid: v.pipe(
    v.boolean(),
    v.description("Whether this Pi comes to the same result from the rule and the facts."),
  ),
});
export type ReceiptDocument = v.InferOutput<typeof receiptSchema>;

export const SPAN_ALLOWED = "a duration from 1h to 365d";
const SPAN_DAYS_MAX = 365;

/** True for a duration from 1h to 365d: how far back a trial can go. */
export function isTrialSpan(text: string): boolean {
  const spanMs = parseDuration(text) ?? 0;
  return spanMs >= HOUR_MS && spanMs <= SPAN_DAYS_MAX * DAY_MS;
}

const trialSpan = v.pipe(
  v.optional(v.pipe(v.string(SPAN_ALLOWED), v.check(isTrialSpan, SPAN_ALLOWED)), "30d"),
  v.description("How far back."),
);
const proposed = v.exactOptional(
  v.pipe(v.number("a number"), v.finite(), v.description("In °C. Default: the present one.")),
);

export const thermostatTrialBody = v.pipe(
  v.strictObject({
    kind: v.picklist(["heating", "cooling"], "heating or cooling"),
    usual: proposed,
    saving: proposed,
    for: trialSpan,
  }),
  v.examples([{ kind: "heating", usual: 20, for: "7d" }]),
);

export const ruleTrialBody = v.pipe(
  v.strictObject({
    room: roomOfRequest,
    rule: v.pipe(
      v.record(v.string(), v.unknown(), "a rule"),
      v.description("As in `advice` of the office settings."),
    ),
    for: trialSpan,
  }),
  v.examples([
    {
      room: "meeting-room",
      rule: { kind: "co2", above: 900, switch: "ventilation" },
      for: "7d",
    },
  ]),
);

/** The result of trying a rule or a thermostat on the stored readings of a room. */
export const ruleTrialSchema = v.object({
  room: v.string(),
  kind: v.nullable(kind),
  from: time,
  to: time,
  step_s: v.pipe(v.number(), v.description("Of the points. The sums use the finest history.")),
  on_s: v.pipe(v.number(), v.description("How long the device would have been on.")),
  starts: v.pipe(v.number(), v.description("How often it would have begun.")),
  empty_s: v.pipe(
    v.nullable(v.number()),
    v.description("The part of `on_s` with nobody there. null: no sensor could tell."),
  ),
  unknown_s: v.pipe(v.number(), v.description("For how long values are missing.")),
  points: v.pipe(
    list(v.tuple([time, v.nullable(v.number()), v.number()])),
    v.description("From the first value on: time, mean, and the share of the step that was on."),
  ),
});
export type RuleTrialDocument = v.InferOutput<typeof ruleTrialSchema>;
