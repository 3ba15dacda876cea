import * as v from "valibot";
import { type NodeId, parseNodeId } from "#base/id";
import { described, list, nodeId, optionalField, time, word } from "#feature/fields";
import { AUTHOR_KINDS } from "./shared/authors.ts";

/** More don't fit into a request. */
const CHANGES_MAX = 1_500;

const some = <const S extends v.GenericSchema>(item: S) =>
  v.pipe(v.array(item), v.maxLength(CHANGES_MAX));

const entryKey = described(v.string(), "Such as target/lab/temperature.");
const base64url = v.pipe(v.string(), v.regex(/^[\w-]*$/), v.description("Bytes as base64url."));
const version = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
const json = v.optional(described(v.string(), "The value as JSON. Missing in a deletion."));
const publicKey = v.pipe(
  nodeId,
  v.check((text) => parseNodeId(text) !== undefined, "an Ed25519 did:key"),
  v.transform((text) => text as NodeId),
);
const person = v.object({ name: v.string(), key: nodeId });
const limits = {
  room: described(v.nullable(v.string()), "The only room that the link can change."),
  floor: described(v.nullable(v.string()), "The only floor that the link can change."),
  ends: v.nullable(time),
};

export const accessSchema = v.object({
  office: described(nodeId, "The office's id: the public half of its recovery key."),
  challenge: described(v.string(), "For signed requests to this Pi in the next minute."),
  time: described(time, "The time that most Pis agree on. Links and join codes end by it."),
  has_owner: v.boolean(),
  setup_link: optionalField(v.string(), "Only for root on the first Pi, without an owner."),
  visitors: described(
    v.nullable(word(["use", "view", "none"])),
    "The setting `access.visitors`. " +
      "This and the next three are null or empty if you may not read the office.",
  ),
  recovery_key: described(
    v.nullable(word(["unsaved", "saved"])),
    "unsaved: it is still on the first Pi.",
  ),
  owner: v.nullable(person),
  administrators: described(list(person), "The others."),
  you: v.object({
    kind: word(["root", "administrator", "link", "visitor", "stranger"]),
    role: word(["administrator", "use", "view", "push", "none"]),
    name: v.nullable(v.string()),
    is_owner: v.boolean(),
    ...limits,
  }),
});
export type AccessDocument = v.InferOutput<typeof accessSchema>;

export const linkSchema = v.object({
  ...person.entries,
  role: word(["view", "use", "push"]),
  ...limits,
  is_ended: v.boolean(),
  by: described(v.string(), "The administrator who made it."),
});
export type LinkDocument = v.InferOutput<typeof linkSchema>;

export const logSchema = v.object({
  time,
  kind: described(word(AUTHOR_KINDS), "former: a key whose name is not known."),
  who: described(v.nullable(v.string()), "A name, or the address of a visitor."),
  is_verified: described(
    v.boolean(),
    "Somebody signed it who may make this change. False: only the Pi says that it happened.",
  ),
  is_lost: optionalField(
    v.boolean(),
    "It ended with its writer's access, and nobody has set this key since.",
  ),
  pi: nodeId,
  pi_name: v.string(),
  key: entryKey,
  deleted: v.boolean(),
  value: optionalField(v.unknown(), "Missing if it can hold a name or a secret."),
  before: optionalField(v.unknown(), "The value that it replaced. null: none. Missing: unknown."),
});
export type LogDocument = v.InferOutput<typeof logSchema>;

export const setSchema = v.object({
  key: entryKey,
  deleted: v.boolean(),
  signer: nodeId,
  version,
  order: base64url,
  hash: base64url,
  signature: base64url,
  salt: optionalField(base64url, "Missing, like `json`, if the value can hold a secret."),
  json,
});
export type SetDocument = v.InferOutput<typeof setSchema>;

export const sealedKeySchema = v.object({ sealed: base64url });

export const ownerBody = v.strictObject({
  name: v.pipe(v.string(), v.minLength(1), v.maxLength(40)),
  key: publicKey,
  proof: v.pipe(base64url, v.maxLength(64)),
});

export const orderBody = v.pipe(
  v.strictObject({ keys: some(entryKey) }),
  v.examples([{ keys: ["target/meeting-room/temperature"] }]),
);

export const ordersSchema = v.object({
  orders: v.array(v.object({ after: version, order: base64url })),
});
export type OrdersDocument = v.InferOutput<typeof ordersSchema>;

const signature = { key: entryKey, version, signature: base64url };
const held = optionalField(publicKey, "Refuse this unless the Pi still holds back this key.");
const unsigned = v.strictObject({ key: entryKey, value: v.exactOptional(v.unknown()) });

export const checkBody = v.pipe(
  v.strictObject({ changes: v.array(unsigned) }),
  v.examples([{ changes: [{ key: "room/lab", value: { floor: "2" } }] }]),
);
export const newKeysSchema = v.object({
  keys: described(list(entryKey), "The keys that would change."),
});

export const changesBody = v.pipe(
  v.union([
    described(
      v.strictObject({
        changes: some(unsigned),
      }),
      "The Pi signs with the bearer's secret, or stores them as a visitor's. No value: delete.",
    ),
    v.strictObject({
      signer: publicKey,
      held,
      changes: some(v.strictObject({ ...signature, json, order: base64url, salt: base64url })),
    }),
  ]),
  v.examples([
    { changes: [{ key: "target/meeting-room/temperature", value: { value: 21, before: null } }] },
  ]),
);

export const againBody = v.strictObject({
  signer: publicKey,
  held,
  changes: some(v.strictObject({ ...signature, was: described(version, "The version in force.") })),
});
export const lostKeysSchema = v.object({
  lost: described(list(entryKey), "The keys for which this Pi has no room."),
});
export type LostKeysDocument = v.InferOutput<typeof lostKeysSchema>;

export const holdBody = v.strictObject({
  signers: described(some(publicKey), "The keys of administrators or links."),
});
