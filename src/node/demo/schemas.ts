import * as v from "valibot";
import { described, list, nodeId, optionalField, time, word } from "../../feature/fields.ts";

/** The demo listens only on this machine, so its password is no secret. */
export const DEMO_OWNER = { name: "Olivia", password: "only for the demo" };

const piSchema = v.object({ id: nodeId, name: v.string(), power: word(["on", "starting", "off"]) });
export type DemoPower = v.InferOutput<typeof piSchema>["power"];

const halfSchema = v.object({
  pis: described(list(v.string()), "Their names."),
  page: described(v.nullable(v.string()), "The dashboard of a running Pi in this half."),
  target_c: described(v.nullable(v.number()), "The target of `room` there."),
});

const eventSchema = v.object({
  type: word([
    "unplugged",
    "plugged-in",
    "cut",
    "healed",
    "agreed",
    "halves-agreed",
    "target-won",
    "heater-left",
    "heater-taken",
  ]),
  at: time,
  pi: optionalField(v.string(), "The name of the Pi that it is about."),
  count: optionalField(v.number(), "How many Pis agree."),
  after_s: optionalField(v.number(), "The time since the last change of power or network."),
  target_c: optionalField(v.number(), "The target that all Pis have after a cut."),
});
export type DemoEvent = v.InferOutput<typeof eventSchema>;

/** The demo's Pis and network, and what has happened to them. */
export const demoSchema = v.object({
  pis: list(piSchema),
  cut: v.boolean(),
  halves: list(halfSchema),
  room: described(v.string(), "The room whose target each half can set."),
  heater: described(list(v.string()), "The Pis that switch the lab's heater: one in each half."),
  events: described(list(eventSchema), "The latest ones, oldest first."),
  administrator: v.object({ name: v.string(), password: v.string() }),
});
export type DemoDocument = v.InferOutput<typeof demoSchema>;

export const demoPowerBody = v.pipe(
  v.strictObject({ plugged_in: v.boolean("true or false") }),
  v.examples([{ plugged_in: false }]),
);
