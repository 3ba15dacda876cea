import * as v from "valibot";
import { described, list, optionalField, wholeNumber } from "#feature/fields";

const mistake = v.object({
  place: described(
    list(v.string()),
    "The path of the wrong value. For a device, room or setting it begins with the resource, " +
      'as in `["device", "door", "pin"]` or `["setting", "mqtt", "url"]`.',
  ),
  detail: described(v.string(), "What is wrong, in English."),
  type: optionalField(v.string(), "The kind of mistake, such as `missing` or `time-range`."),
  figures: optionalField(v.record(v.string(), v.string()), "The parts of `detail`, by name."),
});

/** An error (RFC 9457). */
export const problemSchema = v.object({
  type: v.literal("about:blank"),
  status: wholeNumber,
  title: v.string(),
  detail: v.pipe(v.string(), v.description("What happened and what to do.")),
  errors: optionalField(list(mistake), "For refused changes: the first wrong values."),
});
export type ProblemDocument = v.InferOutput<typeof problemSchema>;

export const descriptionSchema = v.pipe(
  v.record(v.string(), v.unknown()),
  v.description("An OpenAPI 3.1 document."),
);

export const mcpBody = v.pipe(
  v.looseObject({ jsonrpc: v.literal("2.0") }),
  // A batch would count as one request in the rate limit.
  v.description("One message of JSON-RPC, never a batch."),
  v.examples([{ jsonrpc: "2.0", id: 1, method: "tools/list" }]),
);
