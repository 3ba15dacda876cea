// The request and response schemas for members, join codes and the installer. Their descriptions
// appear in `/openapi.json` and in the API reference.

import * as v from "valibot";
import {
  described,
  nodeId,
  optionalField,
  time,
  timeOfRequest,
  wholeNumber,
  word,
} from "#feature/fields";
import { creationFields } from "#office/access/schemas";

/** The maximum number of uses of a join code, which is the size of the largest supported office. */
export const USES_MAX = 200;

export const memberSchema = v.object({
  id: nodeId,
  name: described(
    v.nullable(v.string()),
    "The Pi's name, or null if it has joined but never started.",
  ),
  room: v.nullable(v.string()),
  admitted_by: described(
    v.nullable(nodeId),
    "The Pi through which this Pi joined, unless this is the office's first Pi.",
  ),
});
export type MemberDocument = v.InferOutput<typeof memberSchema>;

export const joinCodeSchema = v.object({
  id: v.string(),
  uses: described(wholeNumber, "The number of Pis that can join with this code."),
  used: described(
    wholeNumber,
    "The number of Pis that have joined with this code. It can exceed `uses` after a network " +
      "partition.",
  ),
  state: word(["open", "used-up", "expired", "revoked"]),
  expires_at: time,
  ...creationFields,
});
export type JoinCodeDocument = v.InferOutput<typeof joinCodeSchema>;

export const newJoinCodeSchema = v.object({
  ...joinCodeSchema.entries,
  code: described(v.string(), "The code to use in `watercooler join CODE`. It is only shown once."),
});
export type NewJoinCodeDocument = v.InferOutput<typeof newJoinCodeSchema>;

const USES_RANGE = `Enter a whole number from 1 to ${USES_MAX}.`;
export const usesField = v.pipe(
  v.number(USES_RANGE),
  v.integer(USES_RANGE),
  v.minValue(1, USES_RANGE),
  v.maxValue(USES_MAX, USES_RANGE),
);

export const newJoinCodeBody = v.pipe(
  v.strictObject({
    uses: optionalField(
      usesField,
      "The number of Pis that can join with this code. Defaults to 1.",
    ),
    expires_at: optionalField(
      timeOfRequest,
      "When the code expires. By default, it expires after 24 hours.",
    ),
  }),
  v.examples([{ uses: 1 }]),
);

const matching = (pattern: RegExp) => v.pipe(v.string(), v.maxLength(200), v.regex(pattern));

export const sha256Text = v.pipe(
  v.string(),
  v.regex(/^[0-9a-f]{64}$/, "Use 64 hexadecimal digits."),
);

/** These strings end up in a shell command, so they must not contain quotes, spaces or `$`. */
export const installerSchema = v.object({
  pi: described(nodeId, "The Pi that handled the request."),
  release: described(
    v.nullable(matching(/^https?:\/\/[\w.:/[\]~-]+$/)),
    "The address of the published releases, or null if there are none.",
  ),
  file: described(
    v.nullable(
      v.object({
        name: matching(/^watercooler_[\w.+~-]+\.deb$/),
        sha256: sha256Text,
        origin: described(
          matching(/^https?:\/\/[\w.:[\]-]+$/),
          "The address at which other Pis can reach this Pi.",
        ),
      }),
    ),
    "The package that this Pi is running, or null if it doesn't have the package file.",
  ),
});
export type InstallerDocument = v.InferOutput<typeof installerSchema>;
