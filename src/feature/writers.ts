// The registers that say who may write the others. The recovery key names the owner, the owner
// lists the administrators, and they make links. A key that is in none of these counts for nothing.

import * as v from "valibot";
import { type NodeId, parseNodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { RECOVERY_NAME } from "#base/text/recovery-name";
import type { Replica } from "#mesh/protocol/replica/replica";
import { keyOfParts, nodeKey, ONLY, singleKey } from "#mesh/tables/keys";
import { type Author, register, type Writers } from "#mesh/tables/register";

/** All of them have to fit into the value of a register. */
const ADMINISTRATORS_MAX = 20;
const NAME_LENGTH_MAX = 40;
/** A valid key, for the examples of registers. */
export const EXAMPLE_KEY = "did:key:z6MkhaXgBZDvotDkL5257faiztiGiC2QtKLGpbnnEGta2doK" as NodeId;

const name = v.pipe(v.string(), v.minLength(1), v.maxLength(NAME_LENGTH_MAX));
const key = v.custom<NodeId>(
  (text) => typeof text === "string" && parseNodeId(text) !== undefined,
  "not a key",
);
const person = v.object({ name, key });
export type Person = v.InferOutput<typeof person>;
const lists = ["access"];

/** The first administrator. Only the recovery key, which is the office's id, can name her. */
export const ownerTable = register({
  name: "owner",
  key: singleKey,
  schema: person,
  writers: { dependsOn: () => false, author: recoveryKey },
  log: "while in force",
  example: { key: ONLY, value: { name: "Nora", key: EXAMPLE_KEY } },
  takesBack: true,
  lists,
});

/** The other administrators. They are one list with one writer, so no two can remove each other. */
export const administratorsTable = register({
  name: "administrators",
  key: singleKey,
  schema: v.pipe(v.array(person), v.maxLength(ADMINISTRATORS_MAX)),
  writers: { dependsOn: ownerTable.has, author: owner },
  log: "while in force",
  example: { key: ONLY, value: [{ name: "Bea", key: EXAMPLE_KEY }] },
  takesBack: true,
  lists,
});

/** The keys that the owner removed. They count for nothing, even if an older list comes back. */
const removedKeyTable = register({
  name: "removed-key",
  key: nodeKey,
  schema: v.literal(true),
  writers: { dependsOn: ownerTable.has, author: owner },
  example: { key: EXAMPLE_KEY, value: true },
  log: "never",
  takesBack: true,
  lists,
});

/** For a register that only administrators may write. */
export const administrators: Writers<unknown, unknown> = {
  dependsOn: (entryKey) =>
    administratorsTable.isChangedBy(entryKey) || removedKeyTable.has(entryKey),
  author: administrator,
};

/**
 * For a register of removals. Each administrator has her own rows, and nobody can delete one. So a
 * removal counts as long as its signer does, whatever anybody writes later.
 */
export const removers: Writers<{ readonly signer: NodeId }, unknown> = {
  dependsOn: administrators.dependsOn,
  author: (replica, signer, { key, value }) =>
    key.signer === signer && value !== undefined ? administrator(replica, signer) : undefined,
};

const revokedLinkTable = register({
  name: "revoked-link",
  key: keyOfParts({ subject: nodeKey, signer: nodeKey }),
  schema: v.literal(true),
  writers: removers,
  log: "with value",
  example: { key: { subject: EXAMPLE_KEY, signer: EXAMPLE_KEY }, value: true },
  takesBack: true,
  lists,
});

const revokedLinks = oncePer(
  (rows: ReturnType<typeof revokedLinkTable.rows>) => new Set(rows.map(({ key }) => key.subject)),
);

export function isRevokedLink(replica: Replica, link: NodeId): boolean {
  return revokedLinks(revokedLinkTable.rows(replica)).has(link);
}

const linkSchema = v.object({
  name,
  role: v.picklist(["view", "use", "push"]),
  /** Unix milliseconds; null: never. Only the Pi that takes a request checks it. */
  endsMs: v.nullable(v.pipe(v.number(), v.minValue(0), v.maxValue(253_402_300_799_999))),
  /** The key of the only room that it covers. */
  room: v.optional(v.pipe(v.string(), v.maxLength(64))),
  floor: v.optional(v.pipe(v.string(), v.maxLength(64))),
});
export type Link = v.InferOutput<typeof linkSchema>;

/** The links by their public keys. A revoked one has no row, whoever writes it again. */
export const linkTable = register({
  name: "link",
  key: nodeKey,
  schema: linkSchema,
  writers: {
    dependsOn: (entryKey) => revokedLinkTable.isChangedBy(entryKey),
    author(replica, signer, { key, value }) {
      const isRevoked = isRevokedLink(replica, key);
      return isRevoked && value !== undefined ? undefined : administrator(replica, signer);
    },
  },
  log: "while in force",
  example: { key: EXAMPLE_KEY, value: { name: "Wall", role: "view", endsMs: null } },
  takesBack: true,
  lists,
});

/** The recovery key, sealed to the owner's key by the first Pi, until the owner says "saved". */
export const recoveryKeyTable = register({
  name: "recovery-key",
  key: singleKey,
  schema: v.union([v.literal("saved"), v.object({ to: key, sealed: v.string() })]),
  writers: { dependsOn: ownerTable.has, author: owner },
  isPrivate: () => true,
  example: { key: ONLY, value: "saved" },
  lists: ["nodes"],
});

export const WRITER_TABLES = [
  ownerTable,
  removedKeyTable,
  administratorsTable,
  revokedLinkTable,
  linkTable,
  recoveryKeyTable,
];

/** The administrators besides the owner. */
export function listedAdministrators(replica: Replica): readonly Person[] {
  const list = administratorsTable.get(replica, ONLY) ?? [];
  return list.filter(({ key }) => !isRemovedKey(replica, key));
}

/** Whether the owner has removed this administrator, or has replaced her password. */
export function isRemovedKey(replica: Replica, key: NodeId): boolean {
  return removedKeyTable.get(replica, key) === true;
}

/** The holder of a key, if it is the recovery key, the owner's or another administrator's. */
export function administrator(replica: Replica, signer: NodeId): Author | undefined {
  const listed = listedAdministrators(replica).find(({ key }) => key === signer);
  return owner(replica, signer) ?? (listed && { ...listed, role: "administrator" });
}

/** The holder of a link, if `allows` accepts the link. */
export function linkHolder(
  replica: Replica,
  signer: NodeId,
  allows: (link: Link) => boolean,
): Author | undefined {
  const link = linkTable.get(replica, signer);
  return link && allows(link) ? { role: "link", name: link.name, key: signer } : undefined;
}

/** The holder of a key, if it is the recovery key or the owner's. */
export function owner(replica: Replica, signer: NodeId): Author | undefined {
  const named = ownerTable.get(replica, ONLY);
  if (named?.key !== signer) return recoveryKey(replica, signer);
  return { role: "administrator", name: named.name, key: signer };
}

function recoveryKey(replica: Replica, signer: NodeId): Author | undefined {
  if (signer !== replica.ports.signatures?.office) return undefined;
  return { role: "administrator", name: RECOVERY_NAME, key: signer };
}
