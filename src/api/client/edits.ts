// Changes that keep a part of a stored value, for the page and the command line. The Pi may be
// hacked, so that part comes from the signed row and never from a document of the API.

import type { Change } from "#base/change";
import { oncePer } from "#base/once-per";
import { mappingOf, type Values } from "#base/settings/values";
import { roomKey } from "#base/text/room-name";
import type { Person } from "#feature/writers";
import { isWiredFind, namesOnlyHardware } from "#office/devices/changes";
import type { DeviceSettings, FoundDocument } from "#office/devices/schemas";
import { type RoomFields, roomChange } from "#office/rooms/changes";
import type { RoomChangesDocument, RoomDocument } from "#office/rooms/schemas";
import { mergedKeys, settingChanges } from "#office/settings/changes";
import type { SettingsDocument } from "#office/settings/schemas";
import { FIRST_RULE_KEY, READY_RULES } from "#office/settings/shared/ready-rules";
import { AccessError, type Session, verified } from "./access.ts";
import { keepValuesOfLinks } from "./leaving.ts";

/** The tables whose rows go with the room that their key names first. */
const OF_ROOM = ["target", "chosen-sensor", "thermostat", "switch", "calendar", "plan"];

/** A value to edit. Put its `builtOn` into the change. */
export interface Basis<V> {
  readonly value: V;
  readonly builtOn: number;
}

interface SignedRow extends Basis<unknown> {
  readonly signer?: string;
}

interface DeviceBasis extends Basis<DeviceSettings> {
  /**
   * The settings can do harm, and somebody else has signed them. Show them before they are signed
   * again: the Pi can hide that she was removed.
   */
  readonly isDoubtful: boolean;
}

/**
 * The value that an administrator has signed for a key. It is undefined if there is none, or if the
 * Pi hides it. Throws an AccessError if the Pi has changed it.
 */
async function signedValue(session: Session, key: string): Promise<SignedRow> {
  return rowOf(session, key, await administratorKeys(session));
}

const administratorKeys = oncePer(async (session: Session) => {
  const owner = (await rowOf(session, "owner", [session.office])).value as Person | undefined;
  const owners = owner === undefined ? [session.office] : [session.office, owner.key];
  const { value = [] } = await rowOf(session, "administrators", owners);
  return [...owners, ...(value as readonly Person[]).map(({ key }) => key)];
});

async function rowOf(session: Session, key: string, signers: readonly string[]) {
  const [row] = await verified(session, `key=${encodeURIComponent(key)}`, signers);
  if (row === undefined) return { value: undefined, builtOn: 0 };
  // Without its salt, any value would pass for a deletion.
  if (row.key !== key || row.salt === undefined) throw unsigned(key);
  return { value: row.value, builtOn: row.version, signer: row.signer };
}

/**
 * The settings of a device. `listed` are those that the Pi lists. They count only for a wired
 * sensor that nobody has adopted. Throws an AccessError if the device is gone, or the Pi lies.
 */
export async function deviceToEdit(
  session: Session,
  id: string,
  listed: DeviceSettings | undefined,
): Promise<DeviceBasis> {
  const { value, builtOn, signer } = await signedValue(session, `device/${id}`);
  if (value !== undefined) {
    const settings = value as DeviceSettings;
    const isOwn = signer === session.key.id || signer === session.office;
    const pi = await presentPi(session, settings.pi);
    return { value: { ...settings, pi }, builtOn, isDoubtful: !isOwn && !isHarmless(settings) };
  }

  if (listed === undefined || builtOn > 0) {
    throw new AccessError("somebody has just removed this device");
  }
  if (!isWiredFind(listed)) throw unsigned(`device/${id}`);
  return { value: listed, builtOn, isDoubtful: false };
}

/** Without a kind, no thermostat uses a device. */
function isHarmless({ room: _, ...settings }: DeviceSettings): boolean {
  return settings.kind === undefined && namesOnlyHardware(settings);
}

/** Follows the replacements of a Pi. */
async function presentPi(session: Session, first: string): Promise<string> {
  const pis = new Set([first]);
  for (const pi of pis) {
    const { value = pi } = await signedValue(session, `successor/${pi}`);
    pis.add(String(value));
  }
  return [...pis].at(-1) ?? first;
}

/**
 * The settings of a new device. Nobody has signed them, so show them before they are signed. Throws
 * an AccessError if they say more than where the hardware is, or if another device has the id.
 */
export async function deviceToAdopt(
  session: Session,
  { id, pi, settings }: Pick<FoundDocument, "id" | "pi"> & { readonly settings: DeviceSettings },
): Promise<Basis<DeviceSettings>> {
  const { value, builtOn } = await signedValue(session, `device/${id}`);
  const former = value as DeviceSettings | undefined;
  // A thermometer that was moved to another Pi keeps its id and its settings.
  if (former?.platform === "w1" && settings.platform === "w1" && former.id === settings.id) {
    return { value: { ...former, pi }, builtOn };
  }

  if (former !== undefined) throw new AccessError("somebody has just adopted this device");
  if (settings.pi !== pi || !namesOnlyHardware(settings)) throw unsigned(`device/${id}`);
  return { value: settings, builtOn };
}

/**
 * Changes the settings of a room. A missing field stays, and "" deletes one. Until somebody signs
 * them, a room has the name and the place that a Pi states: those of `listed`, so show them.
 */
export async function roomEdit(
  session: Session,
  listed: Partial<RoomDocument> & Pick<RoomDocument, "room">,
  fields: RoomFields,
): Promise<Change> {
  const { room } = listed;
  const { value = listed, builtOn } = await signedValue(session, `room/${room}`);
  return { ...roomChange({ ...mappingOf(value), room }, fields), builtOn };
}

/** Adds a room, and clears what an earlier one with its key has left. */
export async function roomAddition(
  session: Session,
  add: RoomFields & { readonly name: string },
): Promise<RoomChangesDocument> {
  const room = roomKey(add.name);
  const { changes } = await listedFor(session, { add });
  const cleared = await clearing(session, room, changes);
  return { room, changes: [...cleared, roomChange({ room }, add)] };
}

/** Deletes a room, by its key or name. The Pi says which key a name has, so show that. */
export async function roomDeletion(session: Session, text: string): Promise<RoomChangesDocument> {
  const { room, changes } = await listedFor(session, { delete: text });
  const listed = changes.find(({ key }) => key === `room/${room}`)?.value;
  const kept = await roomEdit(session, { ...mappingOf(listed), room }, {});
  const deleted = { ...kept, value: { ...mappingOf(kept.value), deleted: true } };
  return { room, changes: [deleted, ...(await clearing(session, room, changes))] };
}

async function listedFor({ send }: Session, wish: object): Promise<RoomChangesDocument> {
  return (await send("POST", "/v1/changes/room", wish)) as RoomChangesDocument;
}

/** Deletes the listed keys. Throws unless each belongs to the room. It takes no value of them. */
async function clearing(session: Session, room: string, listed: readonly Change[]) {
  const changes: Change[] = [];
  for (const { key } of listed.filter((one) => one.key !== `room/${room}`)) {
    if ((await roomOfKey(session, key)) !== room) {
      throw new AccessError(`this Pi says that ${key} belongs to the room: use another Pi`);
    }
    // Without its row, the first rule would apply to all rooms again.
    changes.push(key === `setting/${FIRST_RULE_KEY}` ? { key, value: { value: null } } : { key });
  }

  await keepValuesOfLinks(session, changes);
  return changes;
}

async function roomOfKey(session: Session, key: string): Promise<unknown> {
  const [table = "", room] = key.split("/");
  if (OF_ROOM.includes(table)) return room;
  if (table !== "link" && !key.startsWith("setting/advice.")) return undefined;

  const value = mappingOf((await signedValue(session, key)).value);
  const named = table === "link" ? value.room : mappingOf(value.value).room;
  return typeof named === "string" ? roomKey(named) : undefined;
}

/** Like `settingChanges`. The fields of a rule that the patch leaves out are the signed ones. */
export async function settingEdits(
  session: Session,
  listed: SettingsDocument & { readonly seen?: Values },
  patch: Values,
  newName: string,
): Promise<Change[]> {
  const signed = new Map<string, unknown>();
  const versions = new Map<string, number>();
  for (const key of mergedKeys(listed.values, patch)) {
    const { value, builtOn } = await signedValue(session, `setting/${key}`);
    const isDefault = key === FIRST_RULE_KEY && value === undefined;
    signed.set(key, isDefault ? READY_RULES.stuffy : mappingOf(value).value);
    versions.set(`setting/${key}`, builtOn);
  }

  return settingChanges({ ...listed, signed }, patch, newName).map((change) => {
    const builtOn = versions.get(change.key);
    return builtOn === undefined ? change : { ...change, builtOn };
  });
}

function unsigned(key: string): AccessError {
  return new AccessError(`this Pi offers settings for ${key} that nobody signed: use another Pi`);
}
