// The request and response schemas of the API for people and their personal devices.

import * as v from "valibot";
import { described, list, optionalField, time } from "#feature/fields";
import { hostSchema, phoneCode, typedPersonName } from "../network/schemas.ts";

export const personBody = v.pipe(
  v.strictObject({ name: typedPersonName }),
  v.examples([{ name: "Ana Silva" }]),
);

// These fields mean the same as for any host. `reason` says why no Pi can tell whether it is here.
const { reason, state, last_seen, shared, reported_by } = hostSchema.entries;

export const personSchema = v.object({
  person: v.string(),
  in: described(
    v.nullable(v.boolean()),
    "Whether the person is in, or null if no Pi was able to check.",
  ),
  reason,
  since: described(
    v.nullable(time),
    "When the person arrived. If they aren't in, administrators see when they were last seen " +
      "(if ever), and everyone else sees null.",
  ),
  room: v.exactOptional(v.string()),
  building: optionalField(
    v.string(),
    "The building that the person is in. If `in` is null, this is the building where they were " +
      "last seen. It is only included if the office has several buildings and the person's " +
      "network belongs to one of them.",
  ),
  hosts: described(
    list(
      v.object({
        mac: v.string(),
        ip: v.nullable(v.string()),
        state,
        last_seen,
        shared,
        reported_by,
      }),
    ),
    "The person's phones and laptops. The list is empty unless you are an administrator, or send " +
      "the request from one of them.",
  ),
});
export type PersonDocument = v.InferOutput<typeof personSchema>;

/** A registered host. Its owner can use the code to register more hosts under the same name. */
export const registrationSchema = v.object({ mac: v.string(), code: v.exactOptional(phoneCode) });
export type RegistrationDocument = v.InferOutput<typeof registrationSchema>;

/**
 * Asks an administrator to register a host under an existing name, for someone without the code.
 */
export const requestBody = v.pipe(
  v.strictObject({ person: typedPersonName }),
  v.examples([{ person: "Ana" }]),
);

/** The host that sent the request. */
export const callerSchema = v.object({
  mac: v.string(),
  ip: v.string(),
  private_address: described(
    v.boolean(),
    "Whether the personal device uses a randomised MAC address, which can change.",
  ),
  person: v.exactOptional(v.string()),
  code: v.exactOptional(phoneCode),
  requested_for: optionalField(
    v.string(),
    "The name under which this personal device has asked an administrator to register it.",
  ),
  other_addresses: optionalField(
    list(v.string()),
    "The other private MAC addresses that this personal device has registered, according to its " +
      "cookie. The most recently used address comes first.",
  ),
  other_hosts: optionalField(
    v.number(),
    "How many other phones and laptops are registered to the same person, if there are any.",
  ),
  former: optionalField(
    v.object({ person: v.string(), mac: v.exactOptional(v.string()), code: phoneCode }),
    "An earlier registration, read from the cookie. It is only included if the personal device " +
      "isn't currently registered, and the cookie's code is still valid. `mac` is its previous " +
      "address, if that address is still registered.",
  ),
});
export type CallerDocument = v.InferOutput<typeof callerSchema>;
