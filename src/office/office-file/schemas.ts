import * as v from "valibot";
import { described, list, word } from "#feature/fields";

export const officeFileDocumentSchema = v.pipe(
  v.record(v.string(), v.unknown()),
  v.description(
    "The sections of `GET /v1/settings`, and `rooms` and `devices` by their ids. A secret is " +
      "shown as `(set)` or `(set HOST)`. Importing that placeholder keeps the stored secret.",
  ),
  v.examples([{ presence: { away_after: "15min" }, rooms: { "meeting-room": { floor: "2" } } }]),
);

export const importResultSchema = v.object({
  changed: described(v.boolean(), "False if the office already matched the file."),
  changes: list(
    v.object({
      key: described(v.string(), "What differed, such as `device/heater`."),
      action: word(["set", "remove"]),
    }),
  ),
});
