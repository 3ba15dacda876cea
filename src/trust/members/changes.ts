// The changes that add and remove Pis. The page and the command line build them here.

import { getPublicKey, hashes } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";
import type { Change } from "../../base/change.ts";
import { type NodeId, nodeIdOfKey } from "../../base/id.ts";
import type { Millis } from "../../base/time/time.ts";
import { deviceChange, successorChange } from "../../office/devices/changes.ts";
import { encodeJoinCode, seedOf, tagOf } from "./join-code.ts";
import { END_LENGTH, type MemberDocument } from "./schemas.ts";

/** Makes a join code from 16 random bytes. The change holds only its public key. */
export function newJoinCode(
  { office, uses, endsMs }: { readonly office: string; readonly uses: number; endsMs: Millis },
  secret: Uint8Array,
): { readonly code: string; readonly key: NodeId; readonly change: Change } {
  hashes.sha512 = sha512;
  const content = { secret, officeTag: tagOf(office as NodeId) };
  const key = nodeIdOfKey(getPublicKey(seedOf(content)));
  const change = { key: `join-code/${key}`, value: { uses, endsMs } };
  return { code: encodeJoinCode(content), key, change };
}

/** The line that lets a new Pi join. `installer` is the command from `GET /v1/installer`. */
export const joinLine = (code: string, installer: string): string => `${installer} --join ${code}`;

/** Revokes a join code. The Pis that have joined with it stay. */
export function revokeCodeChanges(key: string, members: readonly MemberDocument[]): Change[] {
  const users = members.filter(({ code, name }) => code === key && name !== null);
  return [{ key: `revoked-code/${key}`, value: endsOf(users) }];
}

export interface Removal {
  readonly changes: readonly Change[];
  /** The names of the Pis that it had admitted. They stay. */
  readonly admitted: readonly string[];
  /** The keys of the visitors' changes that it carried. They stay. */
  readonly vouchedFor: readonly string[];
  readonly revokesCode: boolean;
}

/**
 * Removes a Pi for good, and revokes its join code. A successor takes over its name, its room and
 * its devices. `members` is the answer of `GET /v1/members`. Throws if `id` is not in it.
 */
export function removal(
  members: readonly MemberDocument[],
  id: string,
  successor?: string,
): Removal {
  const old = members.find((one) => one.id === id);
  if (old === undefined) throw new Error("this Pi is not in the office any more");
  const others = members.filter((one) => one !== old && one.name !== null);
  const isMember = new Set(others.map((one) => one.id));
  // Only the first member after it in each chain has to be listed. A key between the two does not
  // stay: it belongs to a removed Pi, or to one that hides.
  const next = new Set(
    others.map(({ id: own, chain }) => {
      const after = chain.includes(id) ? [...chain.slice(chain.lastIndexOf(id)), own] : [];
      return after.find((one) => isMember.has(one));
    }),
  );
  const admitted = others.filter((one) => next.has(one.id));
  return {
    // The removal comes last, so that all of this can be repeated after a crash.
    changes: [
      ...(successor === undefined ? [] : handOver(old, successor)),
      ...(old.code === null ? [] : revokeCodeChanges(old.code, others)),
      { key: `last-history/${id}`, value: old.history },
      { key: `removed-pi/${id}`, value: { ...endsOf(admitted), name: old.name ?? undefined } },
    ],
    admitted: admitted.map(({ name }) => name ?? ""),
    vouchedFor: old.vouched_for,
    revokesCode: old.code !== null,
  };
}

function handOver({ id, name, room, unadopted }: MemberDocument, successor: string): Change[] {
  return [
    ...(name === null ? [] : [{ key: `pi/${successor}`, value: { name, room } }]),
    // These would go with the Pi, and start a new history on its successor.
    ...Object.entries(unadopted).map(([device, settings]) => deviceChange(device, settings)),
    successorChange(id, successor),
  ];
}

function endsOf(members: readonly MemberDocument[]) {
  return { staying: members.map(({ id }) => id.slice(-END_LENGTH)) };
}
