// The changes that add and remove Pis. The page and the command line build them here.

import { getPublicKey, hashes, verify } from "@noble/ed25519";
import { sha256, sha512 } from "@noble/hashes/sha2.js";
import * as v from "valibot";
import { fromBase64url, toHex } from "#base/bytes/bytes";
import type { Change } from "#base/change";
import { keyOfNodeId, type NodeId, nodeIdOfKey } from "#base/id";
import type { Millis } from "#base/time/time";
import { SIGNATURE_BYTES } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { deviceChange, isWiredFind, successorChange } from "#office/devices/changes";
import { digestOf, type Ending, endingWith, STAYING_MAX } from "./ending.ts";
import { entryBytesIn } from "./entry-bytes.ts";
import { encodeJoinCode, seedOf, tagOf } from "./join-code.ts";
import {
  type InstallerDocument,
  installerSchema,
  type MemberDocument,
  type SignedEntryDocument,
  USES_MAX,
} from "./schemas.ts";

/** Honest Pis admit no more with one code. Each removal is a row that stays for good. */
export const LEFT_OUT_MAX = USES_MAX;
/** The removals of left-out Pis in one request. */
const PART_ROWS = 20;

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

/**
 * The shell line that fetches a Pi's package, checks its hash, and runs the installer inside it.
 * With a join code the machine also joins; without one it is updated.
 *
 * `installer` is that Pi's answer to `GET /v1/installer`. Undefined if it names no file, or has a
 * text that is not safe in a shell.
 */
export function packageLine(installer: InstallerDocument, code?: string): string | undefined {
  if (!v.is(installerSchema, installer) || installer.file === null) return undefined;

  const { name, sha256: hash, origin } = installer.file;
  // The hash proves the file. A new Pi does not know the authority of the office's certificate.
  const insecure = origin.startsWith("https:") ? " -k" : "";
  const steps = [
    `f=${name} h=${hash} d=$(mktemp -d)`,
    'trap "rm -r $d" EXIT',
    "cd $d",
    `curl${insecure} --noproxy "*" -fo $f "${origin}/v1/packages/$h"`,
    // The other form of such a line has two spaces, of which a browser copies only one.
    'echo "$h *$f" | sha256sum -c',
    "dpkg-deb --fsys-tarfile $f | tar -xO ./usr/share/watercooler/install.sh >install.sh",
    'sudo sh install.sh $f "$@"',
  ];
  return withCode(`sh -ec '${steps.join("; ")}' sh`, code);
}

/** Like `packageLine`, for the published release. Its installer lets apt check the package. */
export function releaseLine(installer: InstallerDocument, code?: string): string | undefined {
  if (!v.is(installerSchema, installer) || installer.release === null) return undefined;
  return withCode(`curl -fsSL "${installer.release}/install.sh" | sudo sh -s --`, code);
}

function withCode(line: string, code: string | undefined): string {
  return code === undefined ? line : `${line} --join ${code}`;
}

/** The Pis whose membership depends on a Pi or a join code. */
export interface Dependants {
  /** Only those that were seen. The others never stay. */
  readonly pis: readonly MemberDocument[];
  /** The keys with the code that were admitted and never seen. */
  readonly unseen: readonly MemberDocument[];
  /** Whether a thief has most likely added some. Then only those stay that a person names. */
  readonly isSuspect: boolean;
}

/**
 * The Pis that have the code `key` or the code of the Pi `key`, and those that came in through one
 * of these or through that Pi.
 */
export function dependantsOf(members: readonly MemberDocument[], key: string): Dependants {
  const old = members.find(({ id }) => id === key);
  const code = old?.code ?? key;
  const others = members.filter((one) => one.id !== key);
  const ofCode = others.filter((one) => one.code === code);
  const admitters = new Set([key, ...idsOf(ofCode)]);
  const pis = others.filter(
    (one) => one.name !== null && [...one.chain, one.id].some((node) => admitters.has(node)),
  );

  const isOverused = members.some(
    (one) => one.is_code_overused && (one === old || one.code === code || one.chain.includes(key)),
  );
  return {
    pis,
    unseen: ofCode.filter(({ name }) => name === null),
    isSuspect: isOverused || firstAfter(key, pis).length > STAYING_MAX,
  };
}

/** Finds the Pi that admitted all others of the same name with an overused code. */
export function stolenAmong(namesakes: readonly MemberDocument[]): MemberDocument | undefined {
  return namesakes.find((pi) =>
    namesakes.every((one) => one === pi || (one.is_code_overused && one.chain.includes(pi.id))),
  );
}

export interface RemovalChoice {
  /** The key that will sign the changes. */
  readonly signer: string;
  /** The ids of the dependants that stay. Missing: all, or none if they are suspect. */
  readonly keep?: readonly string[] | undefined;
}

export interface Revocation {
  readonly changes: readonly Change[];
  /** The dependants that stay. Show them before signing: the list is the word of one Pi. */
  readonly staying: readonly MemberDocument[];
  /** The dependants that lose their access. An honest one can join again with a new code. */
  readonly leaving: readonly MemberDocument[];
  /**
   * The keys that lose only their code, and could come back with another one. Show them before
   * signing, and call `removeLeftOut` after `changes` are stored.
   */
  readonly leftOut: readonly LeftOut[];
}

export type LeftOut = MemberDocument & { readonly change: Change };

/** Revokes a join code for good. `members` is the answer of `GET /v1/members`. */
export function codeRevocation(
  members: readonly MemberDocument[],
  key: string,
  { signer, keep }: RemovalChoice,
): Revocation {
  const dependants = dependantsOf(members, key);
  const kept = chosen(dependants, keep);
  const ofCode = kept.filter(({ code }) => code === key);
  return {
    changes: [endingChange("revoked-code", key, signer, endingWith(idsOf(ofCode)))],
    ...outcome(dependants, kept, { subject: key, code: key, signer }),
  };
}

/**
 * Removes the first `LEFT_OUT_MAX` of these keys, in requests of their own, so that they can't make
 * the removal before them fail. Never throws. Returns those that are not removed.
 */
export async function removeLeftOut(
  leftOut: readonly LeftOut[],
  send: (changes: readonly Change[]) => Promise<unknown>,
): Promise<readonly LeftOut[]> {
  const remaining = leftOut.slice(LEFT_OUT_MAX);
  const due = leftOut.slice(0, LEFT_OUT_MAX);
  for (let at = 0; at < due.length; at += PART_ROWS) {
    const part = due.slice(at, at + PART_ROWS);
    await send(part.map(({ change }) => change)).catch(() => remaining.push(...part));
  }
  return remaining;
}

export interface Removal extends Revocation {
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
  { signer, keep, successor }: RemovalChoice & { readonly successor?: string | undefined },
): Removal {
  const old = members.find((one) => one.id === id);
  if (old === undefined) throw new Error("this Pi is not in the office any more");

  const dependants = dependantsOf(members, id);
  const named = chosen(dependants, keep);
  const kept = dependants.pis.filter((one) => named.includes(one) || one.id === successor);
  const admitted = firstAfter(id, kept);
  const ofCode = kept.filter(({ code }) => code === old.code);

  return {
    // The removal comes last, so that all of this can be repeated after a crash.
    changes: [
      ...(successor === undefined ? [] : handOver(old, successor)),
      ...(old.code === null
        ? []
        : [endingChange("revoked-code", old.code, signer, endingWith(idsOf(ofCode)))]),
      endingChange("removed-pi", id, signer, endingWith(admitted, old.name ?? undefined)),
    ],
    ...outcome(dependants, kept, { subject: id, code: old.code ?? id, signer }),
    vouchedFor: old.vouched_for,
    revokesCode: old.code !== null,
  };
}

/**
 * Keeps the history of a Pi that is being removed as it is now. `entries` is the answer of
 * `GET /v1/members/ID/history`. Those that the Pi has not signed are left out.
 */
export function lastHistoryChange(
  office: NodeId,
  id: string,
  entries: readonly SignedEntryDocument[],
): Change {
  hashes.sha512 = sha512;
  const codec = createEntryCodec(new IdentityTable());
  const publicKey = keyOfNodeId(id);
  const value = entries.flatMap((one) => {
    const body = fromBase64url(one.body);
    const signature = fromBase64url(one.signature);
    if (!publicKey || !body || signature?.length !== SIGNATURE_BYTES) return [];
    if (!verify(signature, entryBytesIn(office)(body), publicKey)) return [];

    const entry = codec.decode(body, signature);
    const tier = entry.ok ? /^history\/(\w+)$/.exec(entry.value.key)?.[1] : undefined;
    const list = entry.ok ? entry.value.value : undefined;
    return tier && list ? `${tier} ${toHex(sha256(list))}` : [];
  });
  return { key: `last-history/${id}`, value };
}

/** The change that removes a Pi or revokes a code, and nothing else. */
export function endingChange(
  register: "removed-pi" | "revoked-code",
  subject: string,
  signer: string,
  value: Ending = endingWith([]),
): Change {
  return { key: `${register}/${subject}/${signer}/${digestOf(value)}`, value };
}

function chosen({ pis, isSuspect }: Dependants, keep: RemovalChoice["keep"]) {
  return pis.filter(({ id }) => keep?.includes(id) ?? !isSuspect);
}

/** The Pis that stay and those that go when `subject` and `code` end, and `kept` are named. */
function outcome(
  { pis, unseen }: Dependants,
  kept: readonly MemberDocument[],
  { subject, code, signer }: Readonly<Record<"subject" | "code" | "signer", string>>,
): Omit<Revocation, "changes"> {
  const keptIds = new Set(idsOf(kept));
  const losingCode = [...pis, ...unseen].filter((one) => one.code === code && !keptIds.has(one.id));
  const ended = new Set([subject, ...idsOf(losingCode)]);
  // A Pi shares the fate of the last one in its chain that is kept or ended.
  const falls = (chain: readonly string[]) =>
    ended.has(chain.findLast((node) => ended.has(node) || keptIds.has(node)) ?? "");
  const leaving = pis.filter(({ id, chain }) => falls([...chain, id]));

  const leftOut = losingCode
    .filter(({ chain }) => !falls(chain))
    .map((one) => {
      const value = endingWith(firstAfter(one.id, kept), one.name ?? undefined);
      return { ...one, change: endingChange("removed-pi", one.id, signer, value) };
    });
  return { staying: pis.filter((one) => !leaving.includes(one)), leaving, leftOut };
}

/**
 * The first of these Pis after `id` in each of their chains: only these have to be listed. A key
 * between the two does not stay. It belongs to a removed Pi, or to one that hides.
 */
function firstAfter(id: string, pis: readonly MemberDocument[]): string[] {
  const ids = new Set(idsOf(pis));
  return [...new Set(pis.flatMap((one) => after(id, one).find((node) => ids.has(node)) ?? []))];
}

/** The rest of a Pi's chain after `id`, with the Pi itself. Empty if `id` is not in it. */
function after(id: string, { id: own, chain }: MemberDocument): string[] {
  return chain.includes(id) ? [...chain.slice(chain.lastIndexOf(id) + 1), own] : [];
}

function handOver({ id, name, room, unadopted }: MemberDocument, successor: string): Change[] {
  // Nobody has signed these, so a hacked Pi could list a heater here.
  const sensors = Object.entries(unadopted).filter(([, one]) => one.pi === id && isWiredFind(one));
  return [
    ...(name === null ? [] : [{ key: `pi/${successor}`, value: { name, room } }]),
    // These would go with the Pi, and start a new history on its successor.
    ...sensors.map(([device, settings]) => ({ ...deviceChange(device, settings), builtOn: 0 })),
    successorChange(id, successor),
  ];
}

function idsOf(members: readonly MemberDocument[]): string[] {
  return members.map(({ id }) => id);
}
