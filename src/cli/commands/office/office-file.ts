// The office's settings, rooms and devices as one YAML file, for git or Ansible.

import { isDeepStrictEqual } from "node:util";
import * as v from "valibot";
import { stringify } from "yaml";
import { deviceToEdit, settingEdits } from "#api/client/edits";
import { saveSettings } from "#api/client/leaving";
import type { Change } from "#base/change";
import { EXIT, ExitError } from "#base/exit";
import { parseNodeId } from "#base/id";
import { ok } from "#base/result";
import {
  isMapping,
  itemName,
  mappingOf,
  patchBetween,
  SECRET_NAME,
  type Values,
  valueAt,
  withValue,
} from "#base/settings/values";
import { roomKey } from "#base/text/room-name";
import {
  type ConfigMistake,
  findProblems,
  parseFile,
  removeEmptyKeys,
  type YamlFile,
} from "#config/check";
import { readFile } from "#config/load";
import { officeFileSchema, officeSchema } from "#config/office-schema";
import { deviceSchema } from "#firmware-bridge/catalogue";
import { newKeysSchema, setSchema } from "#office/access/schemas";
import { calendarChange } from "#office/calendars/changes";
import {
  DEVICE_ID_PATTERN,
  deviceChange,
  deviceOfSensor,
  passwordChange,
  removalChanges,
} from "#office/devices/changes";
import type { DeviceSettings } from "#office/devices/schemas";
import { sensorChoice } from "#office/rooms/changes";
import { endingVisitorRights } from "#office/settings/changes";
import { type SettingsDocument, settingsSchema } from "#office/settings/schemas";
import { modeChange } from "#office/thermostats/changes";
import type { Cli } from "../../cli.ts";
import { ApiError } from "../../client.ts";
import { showChanges } from "../../signing.ts";
import { confirmOutOfContact } from "../access/out-of-contact.ts";
import { type Named, piName, pisOf, settingsOf, unknown } from "../devices/named.ts";
import { allThermostats } from "./thermostat.ts";

/** The file may be this many times as large as a Pi's own: enough for 1,000 devices and rules. */
const SCALE = 10;
/** Changes in one request. A Pi Zero checks their signatures within a few seconds. */
const BATCH_SIZE = 100;
const SETTING = "setting/";

export const allSettings = (cli: Cli) => cli.api.get("/v1/settings/all", settingsSchema);

/** The devices, rooms, chosen sensors and thermostats in force, by the keys of their entries. */
async function storedOf(cli: Cli): Promise<ReadonlyMap<string, unknown>> {
  const devices = Object.entries(await settingsOf(cli));
  const signed = await cli.api.get("/v1/changes", v.array(setSchema));
  const changes = [
    // A target alone switches a thermostat on, and the file has no targets.
    ...(await allThermostats(cli)).flatMap(({ room, mode }) =>
      mode === "off" ? [] : modeChange(room, mode),
    ),
    ...((await cli.api.raw("/v1/changes/of-visitors")) as Change[]),
    ...signed.map(({ key, json, deleted }) => ({
      key,
      value: json === undefined ? !deleted && "(set)" : JSON.parse(json),
    })),
  ];
  const rooms = changes.flatMap(({ key, value }) =>
    /^(?:room|chosen-sensor|thermostat|calendar)\//.test(key) && value && !Object(value).deleted
      ? [[key, value] as const]
      : [],
  );
  return new Map([...rooms, ...devices.map(([id, one]) => [`device/${id}`, one] as const)]);
}

/** Prints the file. It has no secrets, and the same office always gives the same text. */
export async function exportOffice(cli: Cli): Promise<void> {
  const { values } = await allSettings(cli);
  const pis = await pisOf(cli);
  const devices: Record<string, Values> = {};
  let rooms: Values = {};
  const stored = await storedOf(cli);
  for (const [key, value] of stored) {
    const [table, id = "", kind] = key.split("/");
    const part = table === "thermostat" ? table : "sensors";
    // A room's choice outlives its sensor, and an import would refuse it.
    if (table === "chosen-sensor" && !stored.has(`device/${deviceOfSensor(String(value))}`))
      continue;
    const fields = mappingOf(value);
    if (table === "device") devices[id] = { ...fields, pi: piName(pis, String(fields.pi)) };
    else if (table === "calendar") rooms = withValue(rooms, [id, table], value);
    else if (kind !== undefined) rooms = withValue(rooms, [id, part, kind], value);
    else rooms = { ...rooms, [id]: { ...mappingOf(rooms[id]), ...fields } };
  }
  const empty = Object.fromEntries(Object.keys(officeSchema.entries).map((key) => [key, {}]));
  const file = { ...empty, ...values, rooms, devices };
  // Ansible reads YAML 1.1, in which `off` and `04:00` need quotes.
  if (cli.json) cli.printJson(file);
  else cli.printData(stringify(file, { lineWidth: 0, sortMapEntries: true, compat: "yaml-1.1" }));
}

/** Checks a file as a whole, and then stores what differs from the office. */
export async function importOffice(
  cli: Cli,
  path: string,
  { dryRun, prune }: { readonly dryRun?: true; readonly prune?: true },
): Promise<void> {
  const file = await readOfficeFile(cli, path);
  const { rooms, devices, ...values } = file.values;
  const now = await allSettings(cli);
  const stored = await storedOf(cli);
  const problems: ConfigMistake[] = [];
  const storedIds = [...stored.keys()].flatMap((key) => key.split(/^device\//)[1] ?? []);
  const ids = [...Object.keys(mappingOf(devices)), ...(prune && devices ? [] : storedIds)];
  const wanted = [
    ...deviceChanges(mappingOf(devices), await pisOf(cli), problems),
    ...roomChanges(mappingOf(rooms), ids, problems),
  ];
  refuse(file, [...file.problems, ...problems]);
  const listed = new Set(wanted.map(({ key }) => key));
  const removals = [...stored.keys()].flatMap((key) => {
    const [table, id = ""] = key.split("/");
    // Without its mode, a thermostat that is off would start.
    if (table === "thermostat" && key.endsWith("/mode")) return [];
    if (!prune || listed.has(key) || !(table === "device" ? devices : rooms)) return [];
    return table === "device" ? removalChanges(id) : [{ key }];
  });
  // A rule or an announcement in the file is whole, so fields that it lacks are removed.
  const before = prune
    ? within(now.values, values)
    : {
        advice: within(now.values.advice, values.advice),
        announce: within(now.values.announce, values.announce),
      };
  const edits = await editsOf(cli, now, patchBetween(before, values) ?? {});
  // A Pi could list a setting under a name with dots, so that the file seems to lack it.
  const isInFile = (key: string) => valueAt(values, key.slice(SETTING.length).split(".")) != null;
  const settings = edits.filter(({ key, value }) => value !== undefined || !isInFile(key));
  const differing = await differingFrom(cli, stored, wanted);
  const isNew = await checkOnPi(cli, file, [...settings, ...removals, ...differing]);
  const first = settings.filter(isNew);
  const rest = [...removals, ...differing].filter(isNew);
  if (!dryRun) {
    showChanges(cli, rest.filter(isBuiltOn));
    await changeSettings(cli, first, now);
    for (let at = 0; at < rest.length; at += BATCH_SIZE) {
      if (at > 0) cli.stderr(`Stored ${at} of ${rest.length} changes\n`);
      await cli.api.change(rest.slice(at, at + BATCH_SIZE));
    }
  }
  const changes = [...first, ...rest].map(({ key, value }) => ({
    key,
    action: value === undefined ? "remove" : "set",
  }));
  const lines = changes.map(({ action, key }) => `${dryRun ? "would " : ""}${action} ${key}\n`);
  cli.report({ changed: changes.length > 0, changes }, lines.join("") || "Nothing has changed.\n");
}

/** Also adopts a sensor that a Pi uses by itself, because only then can a room choose it. */
async function differingFrom(
  cli: Cli,
  stored: ReadonlyMap<string, unknown>,
  wanted: readonly Change[],
): Promise<Change[]> {
  const changes = new Map<string, Change>();
  for (const change of wanted) {
    const { key, value } = change;
    if (isDeepStrictEqual(stored.get(key), value)) continue;

    const id = key.startsWith("chosen") ? deviceOfSensor(String(value)) : "";
    const chosen = `device/${id}`;
    if (id !== "" && stored.has(chosen) && !changes.has(chosen)) {
      const inFile = wanted.find((one) => one.key === chosen);
      changes.set(chosen, inFile ?? (await adoption(cli, id, stored.get(chosen))));
    }
    changes.set(key, change);
  }
  return [...changes.values()];
}

async function adoption(cli: Cli, id: string, listed: unknown): Promise<Change> {
  const session = await cli.api.session();
  const { value, builtOn } = await deviceToEdit(session, id, listed as DeviceSettings);
  return { ...deviceChange(id, value), builtOn };
}

/** The changes that apply a JSON Merge Patch to the settings. */
export async function editsOf(cli: Cli, now: SettingsDocument, patch: Values): Promise<Change[]> {
  return settingEdits(await cli.api.session(), now, patch, itemName(Date.now(), Math.random()));
}

const isBuiltOn = ({ builtOn }: Change) => builtOn !== undefined;

/** Stores changes of settings in one request, because they can depend on each other. */
export async function changeSettings(cli: Cli, changes: readonly Change[], now: SettingsDocument) {
  if (changes.length === 0) return;
  if (endingVisitorRights(changes, now.values).length > 0) await confirmOutOfContact(cli);

  const secrets = changes.flatMap(({ key, value }) => {
    const { host } = mappingOf(value);
    return host === undefined ? [] : { key, value: { value: "(set)", host } };
  });
  showChanges(cli, [...secrets, ...changes.filter(isBuiltOn)]);
  await saveSettings(await cli.api.session(), changes, now.values, (values) =>
    showChanges(cli, values),
  );
}

/** The part of a mapping whose keys another one has too. */
function within(all: unknown, keys: unknown): Values {
  return Object.fromEntries(
    Object.entries(mappingOf(all)).filter(([key]) => key in mappingOf(keys)),
  );
}

/** Reads a file and the secrets that it names. Throws an ExitError if it is not YAML. */
export async function readOfficeFile(cli: Cli, path: string) {
  const text = readFile(path, SCALE);
  if (!text.ok) throw new ExitError(EXIT.badConfiguration, `${path}: ${text.error}`);
  const file = await parseFile(path, text.value);
  if (!file.ok) throw new ExitError(EXIT.badConfiguration, file.error.join("\n"));
  const problems: ConfigMistake[] = [];
  const values = withSecretsRead(file.value.value, [], cli.env, problems);
  const empty = file.value.explain(removeEmptyKeys(officeFileSchema, values));
  for (const line of [...file.value.warnings, ...empty]) cli.stderr(`warning: ${line}\n`);
  // Only a Pi can check a connection, because the file can leave out its secrets.
  const isLeftToPi = ({ keys, isUnknownKey }: ConfigMistake) =>
    /^(?:announce|chat|influx|mqtt)$/.test(String(keys[0])) && !isUnknownKey;
  problems.push(...findProblems(officeFileSchema, values).filter((one) => !isLeftToPi(one)));
  return { ...file.value, values: mappingOf(values), problems };
}

export function refuse(file: YamlFile, problems: readonly ConfigMistake[]): void {
  if (problems.length === 0) return;
  throw new ExitError(EXIT.badConfiguration, file.explain(problems).join("\n"));
}

/** Replaces keys such as `password_file` and `token_env` by what they name on this machine. */
function withSecretsRead(
  value: unknown,
  keys: unknown[],
  env: Cli["env"],
  problems: ConfigMistake[],
): unknown {
  const inside = (inner: unknown, key: unknown) =>
    withSecretsRead(inner, [...keys, key], env, problems);
  if (Array.isArray(value)) return value.map(inside);
  if (!isMapping(value)) return value;
  const fields = Object.entries(value).map(([key, source]) => {
    const [, name = "", from] = /^(.+)_(file|env)$/.exec(key) ?? [];
    if (!(SECRET_NAME.test(name) || name === "ca" || name === "calendar"))
      return [key, inside(source, key)];
    const read = from === "file" ? readFile(String(source)) : ok(env[String(source)] ?? "");
    const secret = read.ok ? read.value.trim() : "";
    const message = read.ok ? `${source} is empty: put the secret there` : read.error;
    if (secret === "") problems.push({ keys: [...keys, key], message });
    return [name, secret || undefined];
  });
  return Object.fromEntries(fields);
}

function deviceChanges(
  devices: Values,
  pis: readonly Named[],
  problems: ConfigMistake[],
): Change[] {
  const idsByName = new Map(pis.map(({ id }) => [piName(pis, id), id]));
  return Object.entries(devices).flatMap(([id, entry]) => {
    const { password, ...given } = mappingOf(entry);
    const add = (keys: readonly unknown[], message: string) =>
      problems.push({ keys: ["devices", id, ...keys], message });
    if (!DEVICE_ID_PATTERN.test(id)) add([], 'an id has up to 40 of a-z, 0-9, "-" and "_"');
    if (typeof (password ?? "") !== "string") add(["password"], "it must be text in quotes");
    const wanted = String(given.pi ?? "");
    const pi = idsByName.get(wanted) ?? parseNodeId(wanted);
    if (pi === undefined) add(["pi"], unknown("Pi", wanted, [...idsByName.keys()]));
    const settings: Record<string, unknown> = { name: id, ...given, pi: pi ?? pis[0]?.id };
    removeEmptyKeys(deviceSchema, settings);
    for (const { keys, message } of findProblems(deviceSchema, settings)) add(keys, message);
    if (typeof settings.room === "string") settings.room = roomKey(settings.room);
    const change = deviceChange(id, settings as DeviceSettings);
    return typeof password === "string" ? [change, passwordChange(id, password)] : [change];
  });
}

function roomChanges(rooms: Values, ids: readonly string[], problems: ConfigMistake[]): Change[] {
  return Object.entries(rooms).flatMap(([room, entry]) => {
    const { sensors, thermostat, calendar, ...place } = mappingOf(entry);
    const choices = Object.entries(mappingOf(sensors)).map(([kind, sensor]) => {
      const id = deviceOfSensor(String(sensor));
      const keys = ["rooms", room, "sensors", kind];
      if (!ids.includes(id)) problems.push({ keys, message: unknown("device", id, ids) });
      return sensorChoice(room, kind, String(sensor));
    });
    for (const [field, value] of Object.entries(mappingOf(thermostat))) {
      choices.push({ key: `thermostat/${room}/${field}`, value });
    }
    if (typeof calendar === "string") choices.push(calendarChange(room, calendar));
    const fields = Object.entries(place).map(([key, value]) => [
      key,
      key === "bookable" ? value : String(value),
    ]);
    const change = { key: `room/${room}`, value: Object.fromEntries(fields) };
    // A room that has nothing else is there by this change.
    return fields.length > 0 || choices.length === 0 ? [change, ...choices] : choices;
  });
}

/** Lets the Pi check all changes together. The result tells those that are not in force yet. */
async function checkOnPi(cli: Cli, file: YamlFile, changes: readonly Change[]) {
  const body = { changes: changes.map(({ key, value }) => ({ key, value })) };
  try {
    const { keys } = await cli.api.post("/v1/changes/check", body, newKeysSchema);
    return ({ key }: Change) => keys.includes(key);
  } catch (error) {
    if (!(error instanceof ApiError) || (error.status !== 422 && error.status !== 409)) throw error;
    const { errors, message } = error;
    const placed = errors.map(({ place, detail }) => ({
      keys: keysInFile(place),
      message: detail,
    }));
    const problems = placed.length > 0 ? placed : [{ keys: [], message }];
    throw new ExitError(EXIT.badConfiguration, file.explain(problems).join("\n"));
  }
}

/** The keys of the file for a place in a change. */
function keysInFile(place: readonly string[]): readonly string[] {
  const [table, id = "", ...rest] = place;
  switch (table) {
    case "setting":
      return [...id.split("."), ...rest];
    case "device":
      return ["devices", id, ...rest];
    case "device-password":
      return ["devices", id, "password"];
    case "room":
      return ["rooms", id, ...rest];
    case "chosen-sensor":
      return ["rooms", id, "sensors", ...rest];
    case "calendar":
    case "thermostat":
      return ["rooms", id, table, ...rest];
    default:
      return place;
  }
}
