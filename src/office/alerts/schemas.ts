import * as v from "valibot";
import { described, word } from "../../feature/fields.ts";

export const alertSchema = v.object({
  type: word(["pi", "device", "calendar", "host"]),
  name: described(v.string(), "The name of the Pi, device or watched host."),
  room: v.string(),
  about: described(
    v.string(),
    "Such as `offline`, `failing`, `battery`, or the name of a health check.",
  ),
  text: described(v.string(), "What is wrong and what to do."),
  cause: described(v.string(), "The same for all alerts that have one cause."),
});
export type AlertDocument = v.InferOutput<typeof alertSchema>;
