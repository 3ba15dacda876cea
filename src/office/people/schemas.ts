import * as v from "valibot";
import { utf8 } from "../../base/bytes/bytes.ts";
import { described, list, nodeId, optionalField, time } from "../../feature/fields.ts";

const PERSON_BYTES_MAX = 64;
/** Letters of any script, then also spaces and the marks that names contain. */
export const PERSON_PATTERN = /^[\p{L}\p{N}][\p{L}\p{M}\p{N} ._'-]*$/u;

export const personName = v.pipe(
  v.string(),
  v.check(
    (text) => PERSON_PATTERN.test(text) && utf8(text).length <= PERSON_BYTES_MAX,
    `a name has letters, digits and spaces, at most ${PERSON_BYTES_MAX} bytes`,
  ),
  v.metadata({ pattern: PERSON_PATTERN.source, maxLength: PERSON_BYTES_MAX }),
);

export const phoneCode = v.pipe(
  v.string(),
  v.regex(/^\d{8}$/, "a code has 8 digits"),
  v.description("Another device that sends this code may take the same name."),
  v.examples(["40719283"]),
);

export const personBody = v.pipe(
  v.strictObject({ name: personName }),
  v.examples([{ name: "Ana Silva" }]),
);

const shared = optionalField(
  v.boolean(),
  "Several devices use this MAC address, so it does not show who is in.",
);

/** A device on the office network. */
export const hostSchema = v.object({
  mac: v.string(),
  ip: v.string(),
  ips: described(list(v.string()), "All its addresses, newest first."),
  hostname: v.exactOptional(v.string()),
  person: optionalField(v.string(), "Its owner."),
  shared,
  seen_by: described(list(nodeId), "The Pis that report it, usually two of all that see it."),
  at: time,
  age_s: v.number(),
});
export type HostDocument = v.InferOutput<typeof hostSchema>;

export const personSchema = v.object({
  person: v.string(),
  in: v.boolean(),
  since: described(v.nullable(time), "When they came, or were last seen; null if never."),
  room: v.exactOptional(v.string()),
  devices: list(
    v.object({
      mac: v.string(),
      ip: v.nullable(v.string()),
      last_seen_s: v.nullable(v.number()),
      shared,
    }),
  ),
});
export type PersonDocument = v.InferOutput<typeof personSchema>;

/** The device that sent the request. */
export const callerSchema = v.object({
  mac: v.string(),
  ip: v.string(),
  private_address: described(v.boolean(), "The device made its MAC address up and may change it."),
  person: v.exactOptional(v.string()),
  code: v.exactOptional(phoneCode),
});
export type CallerDocument = v.InferOutput<typeof callerSchema>;
