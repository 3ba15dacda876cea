import * as v from "valibot";
import { list } from "../../feature/fields.ts";

/** The demo listens only on this machine, so its password is no secret. */
export const DEMO_OWNER = { name: "Olivia", password: "only for the demo" };

const halfSchema = v.object({
  rooms: list(v.string()),
  page: v.pipe(v.nullable(v.string()), v.description("The dashboard of a Pi in this half.")),
  target_c: v.pipe(v.nullable(v.number()), v.description("The open space's target there.")),
});

/** The demo's network, and what each half of it knows. */
export const demoSchema = v.object({
  cut: v.boolean(),
  halves: list(halfSchema),
  administrator: v.object({ name: v.string(), password: v.string() }),
});
export type DemoDocument = v.InferOutput<typeof demoSchema>;
