// The ways to leave, for the page and the command line. All take the steps of `leave`: the values
// stay, and the access ends. A link that ends by its date needs no step, because its row stays.

import { type Change, givesAccess, isRemoval, linkRevocation, removalsAgain } from "#base/change";
import type { NodeId } from "#base/id";
import type { Values } from "#base/settings/values";
import type { Link, Person } from "#feature/writers";
import type { AccessDocument, LinkDocument, SetDocument } from "#office/access/schemas";
import { personKey } from "#office/network/shared/person-name";
import { endingVisitorRights } from "#office/settings/changes";
import { codeRevocation, dependantsOf } from "#trust/members/changes";
import type { MemberDocument } from "#trust/members/schemas";
import {
  AccessError,
  type ChangeInForce,
  change,
  changesBy,
  checkSignatures,
  holdBack,
  listWith,
  partsOf,
  people,
  REMOVED,
  SAVED,
  type Session,
  signAgain,
  signList,
  verified,
} from "./access.ts";
import type { Key } from "./keys.ts";
import { setByVisitors } from "./set-by-visitors.ts";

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

/** A person who leaves. `keep` has the keys of her links, and the ids of suspect Pis, that stay. */
export interface Leaver extends Leaving {
  readonly keep: readonly string[];
}

/** The keys that stop counting in one way to leave. */
interface Departure {
  /** Her links and join codes end with her. */
  readonly leaver?: Leaver | undefined;
  /** The keys of former passwords. Their people stay, so `end` must sign `grants` again. */
  readonly passwords?: readonly string[];
  readonly links?: readonly EndingLink[];
  /** The values of visitors. They have no key that could be held back. */
  readonly ofVisitors?: readonly Change[];
  /** Signs the change that ends the access. */
  end(held: Session, unsigned: Unsigned): Promise<unknown>;
}

/** The changes that would end with the access. */
interface Unsigned {
  /** The keys of the values for which the Pi had no room. */
  readonly lost: readonly string[];
  /** The links and join codes of former passwords. */
  readonly grants: readonly ChangeInForce[];
}

interface EndingLink extends Pick<Link, "role"> {
  readonly key: string;
  readonly room?: string | null | undefined;
}

/** Only for the owner, or for the recovery key if the owner leaves. It changes nothing. */
export async function previewLeaving(session: Session, person: string): Promise<Leaving> {
  const hers = await changesOfLeaver(session, await keysOfLeaver(session, person));
  const all = await allChanges(session);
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

/** Revokes a link. Returns the keys of its values that ended, because the Pi had no room. */
export async function removeLink(session: Session, link: string): Promise<readonly string[]> {
  const { lost } = await leave(session, {
    links: await listedLinks(session, [link]),
    end: (held) => change(held, [linkRevocation(link, session.key.id)]),
  });
  return lost;
}

/**
 * Stores changes of settings in one request. `before` has the settings in force. If visitors lose a
 * right, their values stay in the signer's name: `show` gets those first, and throws to cancel.
 */
export async function saveSettings(
  session: Session,
  changes: readonly Change[],
  before: Values,
  show: (values: readonly Change[]) => void,
): Promise<void> {
  const rights = endingVisitorRights(changes, before);
  if (rights.length === 0) return change(session, changes);

  const parts = partsOf(await shownValues(() => setByVisitors(session, rights), show));
  // The last values go with the settings, so that no visitor can come in between.
  const last = parts.pop() ?? [];
  await leave(session, {
    ofVisitors: parts.flat(),
    end: (held) => change(held, [...last, ...changes]),
  });
}

/** Visitors go on while the person reads, and an old "heat" must not replace their "off". */
async function shownValues(
  read: () => Promise<readonly Change[]>,
  show: (values: readonly Change[]) => void,
): Promise<readonly Change[]> {
  const shown = new Set<string>();
  for (;;) {
    const values = await read();
    const unseen = values.filter((one) => !shown.has(JSON.stringify(one)));
    if (unseen.length === 0) return values;

    show(unseen);
    for (const one of unseen) shown.add(JSON.stringify(one));
  }
}

/** Keeps the values of the links that some changes will delete, such as those of a deleted room. */
export async function keepValuesOfLinks(session: Session, deletions: readonly Change[]) {
  const keys = deletions.flatMap(({ key }) => (key.startsWith(LINK) ? key.slice(LINK.length) : []));
  if (keys.length === 0) return;

  const links = await writingLinks(session, await listedLinks(session, keys));
  await signAgain(session, await setBy(session, links));
}

/** Only for the owner: removes the administrator of a preview. `keep` is as in `Leaver`. */
export async function removeAdministrator(
  session: Session,
  leaving: Leaving,
  keep: readonly string[] = [],
): Promise<Left> {
  const { person } = leaving;
  const list = await listWith(session, person);
  const keys = keysOf(list.value, person);
  const value = list.value.filter(({ key }) => !keys.includes(key));
  const left = await leave(session, {
    leaver: { ...leaving, keep },
    end: (held) => signList(held, { ...list, value }, keys.map(keyRemoval)),
  });
  return { ...left, administrators: value };
}

/**
 * Only for the owner: gives an administrator the key of a new password. Returns the list. If it
 * throws, she may be listed with both keys, until it is repeated or she is removed.
 */
export async function replaceKey(session: Session, old: string, key: Key) {
  const list = await listWith(session, old);
  const keys = keysOf(list.value, old);
  const passwords = keys.filter((one) => one !== key.id);
  if (passwords.length === 0) return list.value;

  const value = list.value
    .filter((one) => one.key === old || !keys.includes(one.key))
    .map((one) => (one.key === old ? { ...one, key: key.id } : one));
  const former = list.value.filter((one) => passwords.includes(one.key));
  const admission = { key: REMOVED + key.id, after: 0 };
  const removals = passwords.map(keyRemoval);

  await leave(session, {
    passwords,
    async end(held, { lost, grants }) {
      refuseIfLost(lost);
      const admissions = keys.includes(key.id) ? [] : [admission];
      if (grants.length === 0)
        return signList(held, { ...list, value }, [...removals, ...admissions]);

      // Both keys count for a moment. In the owner's name, her links would survive her removal.
      await signList(held, { ...list, value: [...value, ...former] }, admissions).catch((error) => {
        if (statusOf(error) !== 422) throw error;
        throw new AccessError("a new password needs a free place: remove an administrator first");
      });
      refuseIfLost(await signAgain({ ...held, key }, grants));
      return signList(held, { ...(await listWith(held, key.id)), value }, removals);
    },
  });
  return value;
}

function refuseIfLost(lost: readonly string[]): void {
  if (lost.length === 0) return;
  throw new AccessError("this Pi has no room for all that this person has set: use another Pi");
}

function keyRemoval(key: string): Change {
  return { key: REMOVED + key, value: true };
}

/** All keys of the person who has this one. An interrupted new password leaves her with several. */
function keysOf(list: readonly Person[], person: string): string[] {
  const hers = personKey(list.find(({ key }) => key === person)?.name ?? "");
  return list.filter(({ name }) => personKey(name) === hers).map(({ key }) => key);
}

/** The owner's keys include the recovery key, which has her links while she gets a new password. */
async function keysOfLeaver(session: Session, person: string): Promise<string[]> {
  const { owner } = await people(session);
  if (person === owner.value.key) return [person, session.office];
  return keysOf((await listWith(session, person)).value, person);
}

/** The recovery key goes on counting, so only its links and join codes matter. */
async function changesOfLeaver(session: Session, keys: readonly string[]) {
  const { office } = session;
  const all = (await Promise.all(keys.map((key) => changesBy(session, key)))).flat();
  return all.filter(
    ({ key, signer }) => signer !== office || (givesAccess(key) && key !== CODE + office),
  );
}

/**
 * Names the owner, or gives her the key of a new password. `recovery` has the recovery key, and
 * `owner` the new key. A former owner with another name leaves; without `shown`, no link is kept.
 */
export async function nameOwner(
  recovery: Session,
  owner: Session,
  name: string,
  shown?: Leaver,
): Promise<Left> {
  const named = { key: "owner", value: { name, key: owner.key.id }, after: 0 };
  const access = (await recovery.send("GET", "/v1/access")) as AccessDocument;
  if (!access.has_owner) {
    await change(recovery, [named]);
    return { administrators: [], endedLinks: [], keptLinks: [], endedCodes: [], lost: [] };
  }

  const { owner: former, list } = await people(recovery);
  const isNamed = (one: Person) => personKey(one.name) === personKey(name);
  const leaver = isNamed(former.value)
    ? undefined
    : (shown ?? { ...(await previewLeaving(recovery, former.value.key)), keep: [] });
  // An administrator who becomes the owner leaves the list.
  const next = { ...list, value: list.value.filter((one) => !isNamed(one)) };
  const ownKeys = [former.value, ...list.value].filter(isNamed).map(({ key }) => key);

  const lostOwn: string[] = [];
  const left = await leave(recovery, {
    leaver,
    passwords: ownKeys.filter((key) => key !== owner.key.id),
    async end(held, { grants }) {
      // She may keep her password. Its key does not count between the new list and her naming.
      const kept = ownKeys.includes(owner.key.id) ? await changesBy(held, owner.key.id) : [];
      await signAgain(held, kept);
      lostOwn.push(...(await signAgain(held, grants)));

      const saved = await keepRowsOfOwner(held, former.value.key);
      const naming = { ...named, after: former.after };
      await change(held, [...saved, next, naming]).catch(async () => {
        // A thief of the owner's password can keep these rows ahead, until his key stops counting.
        await change(held, [naming]);
        await change(recovery, [...saved, { ...next, after: 0 }]);
      });
    },
  });

  await signAgain(owner, await changesBy(owner, recovery.office));
  return { ...left, lost: [...left.lost, ...lostOwn], administrators: next.value };
}

/** Signs the owner's removals of people again. Returns her "saved", which has to be made anew. */
async function keepRowsOfOwner(recovery: Session, owner: string): Promise<Change[]> {
  const hers = await verified(recovery, `by=${owner}`, [owner]);
  const removals = hers.filter(({ key }) => key.startsWith(REMOVED));
  await signAgain(recovery, removals);

  // A false "saved" would wipe the only copy of the recovery key.
  const [row] = await verified(recovery, `key=${SAVED.key}`, [recovery.office, owner]);
  return row?.key === SAVED.key && row.value === SAVED.value ? [SAVED] : [];
}

/**
 * Holds the keys back, signs their values with the session's key, and then ends their access. If it
 * throws before that, it can be repeated with a new preview, and all that counted still counts.
 */
async function leave(session: Session, departure: Departure) {
  const { leaver, passwords = [], links = [], ofVisitors = [], end } = departure;
  const { links: shown = [], members = [], keep = [] } = leaver ?? {};
  const signer = session.key.id;
  const keys = leaver ? await keysOfLeaver(session, leaver.person) : [];
  const ending = [...keys, ...passwords].filter((key) => key !== session.office);
  const holding = await holdBack(session, ending);
  const hers = await changesOfLeaver(session, keys);
  const ofPasswords = await changesOfLeaver(session, passwords);
  const grants = ofPasswords.filter(({ key }) => givesAccess(key));
  const renewed = ofPasswords.filter(({ key }) => !givesAccess(key));

  const isKept = (link: MadeLink) =>
    keep.includes(link.key) && shown.some((one) => JSON.stringify(one) === JSON.stringify(link));
  const keptLinks = linksIn(hers).filter(isKept);
  const endedLinks = linksIn(hers).filter((link) => !isKept(link));
  const writing = await writingLinks(session, [...links, ...endedLinks]);
  const writers = writing.map(({ key }) => key);
  const held = await holdBack(holding, writers);
  const ofLinks = await setBy(session, writing);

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
    !givesAccess(key) || staying.includes(key) || (salt !== undefined && !json);
  const settings = hers.filter((one) => stays(one) && !isRemoval(one.key));
  const lostSettings = await signAgain(held, [...settings, ...renewed, ...ofLinks]);
  // In this order, the removals of Pis come first.
  const removals = removalsAgain(hers, signer).sort((one, other) => (one.key < other.key ? -1 : 1));
  const lostCodes = used.filter((code) => !revoked.includes(code)).map((code) => CODE + code);
  const lost = [...(await removeWhileRoom(held, removals)), ...lostCodes, ...lostSettings];

  const revocationsOf = (changes: readonly ChangeInForce[]) => [
    ...linksIn(changes).flatMap((link) => (isKept(link) ? [] : linkRevocation(link.key, signer))),
    ...codesIn(changes).flatMap((code) => (unused.includes(code) ? revocationOf(code) : [])),
  ];
  // Only a revocation ends a link or code of the recovery key.
  const lasting = hers.filter((one) => one.signer === session.office);
  lost.push(...(await removeWhileRoom(held, revocationsOf(lasting))));

  for (const part of partsOf(ofVisitors)) await change(held, part);
  await end(held, { lost, grants });

  // These have ended with her signature. The revocations keep them from coming back with her key.
  // They come last, so that no number of them can hold up her removal.
  const ended = hers.filter((one) => one.signer !== session.office);
  await removeWhileRoom(session, revocationsOf(ended)).catch(() => {});

  return { endedLinks, keptLinks, endedCodes: codes, lost };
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
      if (statusOf(error) === 507) break;
      throw error;
    }
    signed += part.length;
  }
  return removals.slice(signed).map(({ key }) => key);
}

function statusOf(error: unknown): number | undefined {
  return (error as { readonly status?: number }).status;
}

async function listedLinks({ send }: Session, keys: readonly string[]): Promise<EndingLink[]> {
  const all = (await send("GET", "/v1/links")) as readonly LinkDocument[];
  return all.filter(({ key }) => keys.includes(key));
}

/** The links that can have values. A link can have any key, also an administrator's. */
async function writingLinks({ office, send }: Session, links: readonly EndingLink[]) {
  const using = links.filter(({ role }) => role === "use");
  if (using.length === 0) return [];

  const { owner, administrators } = (await send("GET", "/v1/access")) as AccessDocument;
  const taken = [office, owner?.key, ...administrators.map(({ key }) => key)];
  return using.filter(({ key }) => !taken.includes(key));
}

/** The changes of these links, without those that a hacked Pi offers and no link may make. */
async function setBy(session: Session, links: readonly EndingLink[]) {
  const all = links.length === 0 ? [] : await allChanges(session);
  const rooms = new Map(links.map(({ key, room }) => [key, room]));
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
