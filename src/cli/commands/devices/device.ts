import * as v from "valibot";
import { deviceToAdopt } from "#api/client/edits";
import type { Change } from "#base/change";
import { EXIT, ExitError } from "#base/exit";
import { mappingOf, type Values, withValue } from "#base/settings/values";
import { roomKey } from "#base/text/room-name";
import { findProblems } from "#config/check";
import { parseText } from "#config/yaml-text";
import { deviceSchema } from "#firmware-bridge/catalogue";
import { deviceChange, newDeviceId, passwordChange, removalChanges } from "#office/devices/changes";
import type { DeviceSettings } from "#office/devices/schemas";
import { newRoomChanges } from "#office/rooms/changes";
import { roomSchema } from "#office/rooms/schemas";
import { selfSchema } from "#office/status/schemas";
import type { Cli } from "../../cli.ts";
import { anyNumber, apiAction, type CommandFile } from "../../options.ts";
import { readLine } from "../../prompt.ts";
import { roomTitles } from "../../room-names.ts";
import { showChanges } from "../../signing.ts";
import { deviceOf, devicesOf, named, piName, pisOf } from "./named.ts";
import { calibrate, choose, chooseChannel, found, foundOf, show } from "./readings.ts";

export const commands = {
  device(command, run) {
    command.addHelpText("after", "\nPlatforms and their settings: docs/device-settings.md");
    const action = apiAction(command);
    action("list", "show all devices with their values").action(run((cli) => show(cli)));
    action("show <device>", "show a device, by its id or name", "heater").action(run(show));
    action("found", "show the new devices that the Pis reach")
      .option("--wait <seconds>", "how long they look", anyNumber, 5)
      .action(run(found));
    const editing = (usage: string, description: string, example: string) =>
      action(`${usage} [settings...]`, `${description}. Settings are KEY=VALUE`, example)
        .option("--name <name>", "its name for people")
        .option("--room <room>", "its room (at first: that of its Pi)")
        .option("--pi <pi>", "the Pi that it is connected to (at first: the Pi that you ask)")
        .option("--password", "ask for it, or read the input or $WATERCOOLER_DEVICE_PASSWORD");
    editing("adopt <id>", "use a new device", "w1-28-0316a2795f3c --room lab").action(run(adopt));
    editing("add <platform>", "add any other device", "gpio pin=17 kind=motion").action(run(add));
    editing("set <device>", "change a device", "heater longest_run=2h").action(run(set));
    action("rename <device> <name>", "give a device another name", "climate Window").action(
      run((cli, device: string, name: string) => set(cli, device, [], { name })),
    );
    action("move <device> <room>", "put a device into another room", "climate kitchen").action(
      run((cli, device: string, room: string) => set(cli, device, [], { room })),
    );
    action("calibrate <device>", "correct a sensor", "climate --reference 21.4")
      .requiredOption(
        "--reference <value>",
        "the right value (21.4, 70.5F), or a sensor next to it",
      )
      .option("--kind <kind>", "what to correct", "temperature")
      .option("--for <seconds>", "how long to measure", anyNumber, 30)
      .action(run(calibrate));
    action("choose <device> <kind>", "let a room show only this sensor", "climate temperature")
      .option("--clear", "use all sensors of its room again")
      .action(run(choose));
    action(
      "channel <device> <kind> <name>",
      "choose which of its values of one kind counts",
      "board temperature room",
    ).action(run(chooseChannel));
    action("remove <device>", "remove a device. Its history stays", "heater").action(run(remove));
  },
} satisfies CommandFile;

interface Edits {
  readonly name?: string;
  readonly room?: string;
  readonly pi?: string;
  readonly password?: boolean;
}

async function adopt(cli: Cli, wanted: string, pairs: string[], edits: Edits): Promise<void> {
  const all = (await foundOf(cli)).map((one) => ({ ...one, name: one.id }));
  const { id, pi, settings, what, needs_password } = named(all, wanted, "new device");
  if (settings === null) throw new ExitError(EXIT.failed, `${id} can't be used yet: ${what}`);
  const { value, builtOn } = await deviceToAdopt(await cli.api.session(), { id, pi, settings });
  await save(cli, { id, settings: value, builtOn }, pairs, { password: needs_password, ...edits });
}

async function add(cli: Cli, platform: string, pairs: string[], edits: Edits): Promise<void> {
  const { name = platform } = edits;
  const taken = (await devicesOf(cli)).map(({ id }) => id);
  const { id: pi } = await cli.api.get("/v1/node", selfSchema);
  await save(cli, { id: newDeviceId(name, taken), settings: { platform, name, pi } }, pairs, edits);
}

async function set(cli: Cli, wanted: string, pairs: string[], edits: Edits): Promise<void> {
  // Settings such as bounds get a new version, so that no edit of an older value can displace them.
  await save(cli, { ...(await deviceOf(cli, wanted)), isShown: pairs.length > 0 }, pairs, edits);
}

async function remove(cli: Cli, wanted: string): Promise<void> {
  const { id, name } = await deviceOf(cli, wanted);
  await cli.api.change(removalChanges(id));
  cli.report({ id, name }, `Removed "${name}". Its history stays.\n`);
}

interface Before extends Pick<Change, "builtOn" | "isShown"> {
  readonly id: string;
  readonly settings: Values;
}

/** Checks and stores a device with the changes from the command line. */
async function save(
  cli: Cli,
  { id, settings: before, ...basis }: Before,
  pairs: readonly string[],
  edits: Edits,
): Promise<void> {
  const pis = await pisOf(cli);
  const rooms = await cli.api.get("/v1/rooms", v.array(roomSchema));
  const given = pairs.reduce(withPair, before);
  const { name = given.name, pi = given.pi, room: text = given.room } = edits;
  // The Pi says which room has a name, so it has no say in a room that stays.
  const stays = text === undefined || text === before.room;
  const place = stays ? undefined : roomKey(String(text));
  const known = rooms.find((one) => one.room === place || roomKey(one.name) === place);
  const settings = {
    ...given,
    name,
    pi: pi === before.pi ? pi : named(pis, String(pi), "Pi").id,
    ...(place !== undefined && { room: known?.room ?? place }),
  } as DeviceSettings;
  const problems = findProblems(deviceSchema, structuredClone(settings));
  const lines = problems.map(({ keys, message }) => `${keys.join(".")}: ${message}`);
  if (lines.length > 0) throw new ExitError(EXIT.usage, lines.join("\n"));
  // A room without values is not listed yet.
  const isNewRoom = place && !known && !(await devicesOf(cli)).some(({ room }) => room === place);
  const change = { ...basis, ...deviceChange(id, settings) };
  const changes = [...(isNewRoom ? newRoomChanges(String(text)) : []), change];
  showChanges(cli, changes);
  if (edits.password) {
    const password = cli.env.WATERCOOLER_DEVICE_PASSWORD ?? (await readLine(QUESTION, "hidden"));
    changes.push(passwordChange(id, password || undefined));
  }
  await cli.api.change(changes);
  const { room, warning } = named(await devicesOf(cli), id, "device");
  const title = (await roomTitles(cli))(room);
  const where = `on ${piName(pis, settings.pi)}, in ${isNewRoom ? "the new room " : ""}${title}`;
  cli.report({ id, settings, warning }, `Saved "${name}" (${id}) ${where}.\n`);
  if (warning !== undefined) cli.stderr(`warning: ${warning}\n`);
}

const QUESTION = "Password of the device";

/** Applies `KEY=VALUE`. The value is YAML, and the key can be a path with dots. */
function withPair(settings: Values, pair: string): Values {
  const [, key, value] = /^([\w.]+)=(.*)$/s.exec(pair) ?? [];
  if (key === undefined) throw new ExitError(EXIT.usage, "write settings as KEY=VALUE: pin=17");
  if (key === "password") {
    throw new ExitError(EXIT.usage, "other users can read a command line: use --password");
  }
  const parsed = parseText(`${key}: ${value}`);
  if (!parsed.ok) throw new ExitError(EXIT.usage, `${key}: ${parsed.error[0]?.message}`);
  return withValue(settings, key.split("."), mappingOf(parsed.value.value)[key] ?? undefined);
}
