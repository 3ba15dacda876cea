import * as v from "valibot";
import { list, nodeId, time, wholeNumber, word } from "#feature/fields";
import { allDeviceSettingsSchema } from "#office/devices/schemas";

export const USES_MAX = 200;

const described = <S extends v.GenericSchema>(schema: S, says: string) =>
  v.pipe(schema, v.description(says));

/** A Pi of the office, with everything that removing or replacing it needs. */
export const memberSchema = v.object({
  id: nodeId,
  name: described(v.nullable(v.string()), "null: it was admitted, but never seen."),
  room: v.nullable(v.string()),
  code: described(v.nullable(nodeId), "The key of the join code that it used."),
  is_code_overused: described(v.boolean(), "More Pis have that code than it allows."),
  chain: described(list(nodeId), "The Pis through which it came in, its own admitter last."),
  vouched_for: described(list(v.string()), "The keys of the visitors' changes that it carried."),
  unadopted: described(allDeviceSettingsSchema, "The sensors that it uses by itself."),
});
export type MemberDocument = v.InferOutput<typeof memberSchema>;

/** An entry as its Pi signed it. */
export const signedEntrySchema = v.object({
  body: described(v.string(), "In base64url."),
  signature: described(v.string(), "In base64url."),
});
export type SignedEntryDocument = v.InferOutput<typeof signedEntrySchema>;

export const joinCodeSchema = v.object({
  key: described(nodeId, "The public key. No Pi knows the code itself."),
  uses: wholeNumber,
  used: described(wholeNumber, "Can exceed `uses` if a card was stolen, or the office was cut."),
  ends: time,
  by: v.string(),
  state: word(["open", "used-up", "expired", "revoked"]),
});
export type JoinCodeDocument = v.InferOutput<typeof joinCodeSchema>;

const matching = (pattern: RegExp) => v.pipe(v.string(), v.maxLength(200), v.regex(pattern));

export const sha256Text = v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, "use 64 hex digits"));

/** These texts become parts of a shell command, so none may have a quote, a space or a `$`. */
export const installerSchema = v.object({
  pi: described(nodeId, "The Pi that answers."),
  release: described(
    v.nullable(matching(/^https?:\/\/[\w.:/[\]~-]+$/)),
    "The address of the published releases; null if there are none.",
  ),
  file: described(
    v.nullable(
      v.object({
        name: matching(/^watercooler_[\w.+~-]+\.deb$/),
        sha256: sha256Text,
        origin: described(matching(/^https?:\/\/[\w.:[\]-]+$/), "Where other Pis reach this one."),
      }),
    ),
    "The package that this Pi runs; null if it has no such file.",
  ),
});
export type InstallerDocument = v.InferOutput<typeof installerSchema>;
