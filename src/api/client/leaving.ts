// Removing an administrator, for the page and the command line. It ends her access, her links and
// her join codes. Everything else stays, because the owner signs it again.

import { type Change, isRemoval, linkRevocation, removalsAgain } from "../../base/change.ts";
import type { NodeId } from "../../base/id.ts";
import type { Link, Person } from "../../feature/writers.ts";
import type { SetDocument } from "../../office/access/schemas.ts";
import { codeRevocation, dependantsOf } from "../../trust/members/changes.ts";
import type { MemberDocument } from "../../trust/members/schemas.ts";
import {
  type ChangeInForce,
  change,
  changesBy,
  checkSignatures,
  GIVES_ACCESS,
  holdBack,
  listWith,
  partsOf,
  people,
  REMOVED,
  type Session,
  signAgain,
  signList,
} from "./access.ts";

const LINK = "link/";
const CODE = "join-code/";
const SECRET = /^(setting|device-password|calendar)\//;
/** The keys that a link can write. The group is the room. */
const OF_LINKS =
  /^(?:phone\/|(?:target|switch|thermostat(?=\/[^/]+\/(?:mode|usual|usual_cooling)$))\/([^/]+)\/)/;

/** The requests for one kind of removals: about 700 rows, which stay for good. */
const PARTS_MAX = 16;

export type MadeLink = Link & { readonly key: NodeId };

interface AddedPi {
  readonly id: string;
  readonly name: string;
  /** Its code was used more often than allowed, so it stays only if the owner keeps it. */
  readonly isSuspect: boolean;
}

/** The facts that the owner sees before she removes an administrator. */
export interface Leaving {
  readonly person: string;
  /** They stop, unless the owner keeps them. */
  readonly links: readonly MadeLink[];
  /** The Pis that joined with her codes. */
  readonly pis: readonly AddedPi[];
  /** The keys of the secrets that she may know, such as `device-password/heater`. */
  readonly secrets: readonly string[];
  /** All Pis. One that joins later with her code was not shown, and does not stay. */
  readonly members: readonly MemberDocument[];
}

export interface Left {
  /** The list that was signed. Show it: a hacked Pi can leave somebody out. */
  readonly administrators: readonly Person[];
  /** Also those that she made or changed after the owner had looked. */
  readonly endedLinks: readonly MadeLink[];
  readonly keptLinks: readonly MadeLink[];
  readonly endedCodes: readonly string[];
  /** The keys of her changes that ended, because the Pi had no room for them. */
  readonly lost: readonly string[];
}

/** Only for the owner. It changes nothing. */
export async function previewLeaving(session: Session, person: string): Promise<Leaving> {
  await listWith(session, person);
  const all = await allChanges(session);
  const hers = signedBy(session, all, [person]);
  const members = (await session.send("GET", "/v1/members")) as readonly MemberDocument[];

  const pis = codesIn(hers).flatMap((code) => {
    const { pis, isSuspect } = dependantsOf(members, code);
    const joined = pis.filter((one) => one.code === code);
    return joined.map(({ id, name }) => ({ id, name: name ?? "", isSuspect }));
  });
  // A Pi shows no salt for a value that can be a secret.
  const secrets = all.filter(({ key, salt }) => SECRET.test(key) && salt === undefined);
  return { person, links: linksIn(hers), pis, secrets: secrets.map(({ key }) => key), members };
}

/**
 * Removes the administrator of a preview. `keep` has the keys of the links, and the ids of the
 * suspect Pis, that stay. If this throws before she is removed, it can be repeated with a new
 * preview, and all that counted still counts.
 */
export async function removeAdministrator(
  session: Session,
  { person, links: shown, members }: Leaving,
  keep: readonly string[] = [],
): Promise<Left> {
  const list = await listWith(session, person);
  const { owner } = await people(session);
  const signer = session.key.id;
  const holding = await holdBack(session, [person]);
  const hers = await changesBy(session, person);

  const isKept = (link: MadeLink) =>
    keep.includes(link.key) && shown.some((one) => JSON.stringify(one) === JSON.stringify(link));
  const keptLinks = linksIn(hers).filter(isKept);
  const endedLinks = linksIn(hers).filter((link) => !isKept(link));
  // She can make a link with any key, also with that of the owner.
  const administrators = [session.office, owner.value.key, ...list.value.map(({ key }) => key)];
  const using = endedLinks.filter(
    ({ key, role }) => role === "use" && !administrators.includes(key),
  );
  const held = await holdBack(
    holding,
    using.map(({ key }) => key),
  );
  const ofLinks = using.length === 0 ? [] : setBy(session, await allChanges(session), using);

  // A Pi needs the row of its code. The revocation comes first, so that no code is open meanwhile.
  // The first Pi has the office's key as its code, and she can write a row for any key.
  const codes = codesIn(hers).filter((code) => code !== session.office);
  const used = codes.filter((code) => members.some((one) => one.code === code));
  const revocationOf = (code: string) => {
    const named = dependantsOf(members, code).isSuspect ? keep : undefined;
    return codeRevocation(members, code, { signer, keep: named }).changes;
  };
  const unrevoked = await removeWhileRoom(held, used.flatMap(revocationOf));
  const revoked = used.filter((code) => !unrevoked.some((key) => key.includes(code)));

  const unused = codes.filter((code) => !used.includes(code));
  const staying = [
    ...keptLinks.map(({ key }) => LINK + key),
    ...revoked.map((code) => CODE + code),
  ];
  // A Pi can hide the value of a link or code, so only kept ones and deletions are signed.
  const stays = ({ key, salt, json }: ChangeInForce) =>
    !GIVES_ACCESS.test(key) || staying.includes(key) || (salt !== undefined && !json);
  const settings = hers.filter((one) => stays(one) && !isRemoval(one.key));
  const lostSettings = await signAgain(held, [...settings, ...ofLinks]);
  // In this order, the removals of Pis come first.
  const removals = removalsAgain(hers, signer).sort((one, other) => (one.key < other.key ? -1 : 1));
  const lostCodes = used.filter((code) => !revoked.includes(code)).map((code) => CODE + code);
  const lost = [...(await removeWhileRoom(held, removals)), ...lostCodes, ...lostSettings];

  const value = list.value.filter(({ key }) => key !== person);
  await signList(held, { ...list, value }, [{ key: REMOVED + person, value: true }]);

  // These have ended with her signature. The revocations keep them from coming back with her key.
  // They come last, so that no number of them can hold up her removal.
  const revocations = endedLinks.map(({ key }) => linkRevocation(key, signer));
  await removeWhileRoom(session, [...revocations, ...unused.flatMap(revocationOf)]).catch(() => {});
  return { administrators: value, endedLinks, keptLinks, endedCodes: codes, lost };
}

/**
 * Signs removals as far as the Pi has room, and returns the keys of the others. She can make any
 * number of them necessary, and that must not prevent her own.
 */
async function removeWhileRoom(session: Session, removals: readonly Change[]): Promise<string[]> {
  let signed = 0;
  for (const part of partsOf(removals).slice(0, PARTS_MAX)) {
    try {
      await change(session, part);
    } catch (error) {
      if ((error as { readonly status?: number }).status === 507) break;
      throw error;
    }
    signed += part.length;
  }
  return removals.slice(signed).map(({ key }) => key);
}

/** The changes of these links, without those that a hacked Pi offers and no link may make. */
function setBy(session: Session, all: readonly SetDocument[], links: readonly MadeLink[]) {
  const rooms = new Map<string, string | undefined>(links.map(({ key, room }) => [key, room]));
  return signedBy(session, all, [...rooms.keys()]).filter(({ key, signer }) => {
    const [isOfLinks, room] = OF_LINKS.exec(key) ?? [];
    return isOfLinks && (room === undefined || (rooms.get(signer) ?? room) === room);
  });
}

async function allChanges({ send }: Session): Promise<readonly SetDocument[]> {
  return (await send("GET", "/v1/changes")) as readonly SetDocument[];
}

function signedBy(session: Session, all: readonly SetDocument[], signers: readonly string[]) {
  const theirs = all.filter(({ signer }) => signers.includes(signer));
  return checkSignatures(session, theirs, signers);
}

function linksIn(changes: readonly ChangeInForce[]): MadeLink[] {
  return changes
    .filter(({ key, value }) => key.startsWith(LINK) && value !== undefined)
    .map(({ key, value }) => ({ ...(value as Link), key: key.slice(LINK.length) as NodeId }));
}

function codesIn(changes: readonly ChangeInForce[]): string[] {
  return changes
    .filter(({ key, value }) => key.startsWith(CODE) && value !== undefined)
    .map(({ key }) => key.slice(CODE.length));
}
