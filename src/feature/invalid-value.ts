// Describes one invalid value in an API document. It corresponds to an `InputMistake`.

import * as v from "valibot";
import { described, list, optionalField } from "./fields.ts";

export const invalidValue = v.object({
  place: described(
    list(v.string()),
    "The path to the invalid value. For a device, room or setting, the path starts with the " +
      'resource, as in `["device", "door", "pin"]` or `["setting", "mqtt", "url"]`.',
  ),
  detail: described(v.string(), "An explanation of the error, in English."),
  type: optionalField(v.string(), "The type of error, such as `missing` or `time-range`."),
  figures: optionalField(
    v.record(v.string(), v.string()),
    "The values that appear in `detail`, by name.",
  ),
});
