// The command that sets a room's target, and that shows or changes its thermostat.

import { EXIT, ExitError } from "#base/exit";
import { isRoomKind, ROOM_KINDS } from "#base/readings/kind";
import { ok } from "#base/result";
import { asSentence } from "#base/text/as-sentence";
import { isRoomName, roomKey } from "#base/text/room-name";
import { roomSchema, roomTargetSchema } from "#office/rooms/schemas";
import { parseTarget } from "#office/rooms/shared/target-value";
import type { Cli } from "../../cli.ts";
import { ApiError } from "../../client.ts";
import { forShell, quantity, roomTitle } from "../../format.ts";
import { apiCommand, type CommandFile } from "../../options.ts";
import { displayRoomName, resolveTypedRoom } from "../../room-names.ts";
import {
  fetchThermostat,
  fetchThermostats,
  listThermostats,
  SETTERS,
  showThermostat,
  thermostatText,
} from "./thermostat.ts";

export const commands = {
  target(command, run) {
    apiCommand(command, { example: "watercooler target meeting-room temperature 21" })
      .argument("[room]", "the name of the room (default: list all thermostats)")
      .argument(
        "[kind]",
        "a kind of reading, such as temperature (the default) or humidity, or a thermostat " +
          "setting: mode, preset, comfort, comfort-cooling, standby or hours",
      )
      .argument(
        "[value...]",
        "the new value, such as 21.5, 21C or 72F. For motion and contact, use yes or no. For " +
          "mode, use off, heat, cool or auto. For preset, use comfort, eco or schedule. Write " +
          "hours as mon-fri 09:00-17:00 or sat closed, or use office to follow the office's " +
          "hours. For standby, use off or a number of degrees, such as 2C or 4F",
      )
      .option("--clear", "clear the target, so that the thermostat follows its schedule again")
      .option("--create", "set the target even if the room doesn't exist yet")
      .action(run(target));
  },
} satisfies CommandFile;

interface TargetOptions {
  readonly clear?: true;
  /** Allows setting a target for a room that doesn't exist yet. */
  readonly create?: true;
}

/** Shows thermostats, or changes a target or a thermostat. */
async function target(
  cli: Cli,
  room: string | undefined,
  first: string | undefined,
  others: readonly string[],
  options: TargetOptions,
): Promise<void> {
  if (first === undefined && options.clear) {
    throw new ExitError(
      EXIT.usage,
      "Specify the room and the kind of target to clear, " +
        'as in "watercooler target lab temperature --clear".',
    );
  }
  if (room === undefined) return listThermostats(cli);
  if (first === undefined) return showThermostat(cli, await resolveTypedRoom(cli, room));

  // The kind is optional. No kind starts with a digit, so such a word must be a temperature.
  const [kind, ...words] = /^\d/.test(first)
    ? ["temperature", first, ...others]
    : [first, ...others];
  const value = words.length === 0 ? undefined : words.join(" ");

  const setter = Object.hasOwn(SETTERS, kind) ? SETTERS[kind] : undefined;
  if (setter !== undefined) {
    if (value === undefined || options.clear) {
      throw new ExitError(
        EXIT.usage,
        `Specify a value for ${kind}. For the possible values, see "watercooler target --help".`,
      );
    }

    const thermostat = await fetchThermostat(cli, await resolveTypedRoom(cli, room));
    const update = setter(value, await cli.degrees());
    await cli.api.send("PATCH", `/v1/thermostats/${thermostat.room}`, update);
    return showThermostat(cli, thermostat.room);
  }

  if (value === undefined && !options.clear) {
    throw new ExitError(EXIT.usage, "Specify a value for the target, or add --clear to remove it.");
  }
  if (value !== undefined && options.clear) {
    throw new ExitError(EXIT.usage, `Use either --clear or the value ${value}, not both.`);
  }
  return setTarget(cli, await resolveTypedRoom(cli, room), kind, value, options);
}

/**
 * Sets a target from a value as the user wrote it, such as "72F". Without a value, it clears it.
 */
export async function setTarget(
  cli: Cli,
  roomName: string,
  kind: string,
  written: string | undefined,
  { create }: TargetOptions = {},
): Promise<void> {
  if (!isRoomKind(kind)) {
    const kinds = [...ROOM_KINDS, ...Object.keys(SETTERS)];
    throw new ExitError(
      EXIT.failed,
      `You can't set that kind of target. Use one of these: ${kinds.join(", ")}.`,
    );
  }

  const degrees = await cli.degrees();
  const value = written === undefined ? ok(null) : parseTarget(kind, written, degrees);
  if (!value.ok) throw new ExitError(EXIT.failed, value.error.detail);

  const path = `/v1/rooms/${encodeURIComponent(roomName)}`;
  const existing = await cli.api.get(path, roomSchema).catch((error: unknown) => {
    if (!(error instanceof ApiError) || error.status !== 404) throw error;
    if (create && isRoomName(roomName)) return undefined;
    throw new ExitError(
      EXIT.failed,
      `${asSentence(error.message)} To create the room, add --create.`,
    );
  });

  const room = existing?.room ?? roomKey(roomName);
  const name = displayRoomName(roomName, existing);
  const targetPath = `/v1/targets/${encodeURIComponent(existing?.room ?? roomName)}/${kind}`;
  if (value.value !== null) {
    await cli.api.send("PUT", existing ? targetPath : `${targetPath}?create=yes`, {
      value: value.value,
    });
  } else if (existing) await cli.api.send("DELETE", targetPath);

  const thermostats = kind === "temperature" ? await fetchThermostats(cli) : [];
  const thermostat = thermostats.find((candidate) => candidate.room === existing?.room);
  const note = thermostat
    ? thermostatText(thermostat, degrees, roomTitle(existing ?? { room, name: "" }))
    : "";
  if (value.value === null) {
    const cleared = `Cleared the ${kind} target for ${name}.\n`;
    return cli.report({ room, kind, value: null }, cleared + note);
  }

  const stored = await cli.api.get(targetPath, roomTargetSchema);
  const amount = quantity(stored.value, stored.unit, degrees);
  const shown = `Set the ${kind} target for ${name} to ${amount}`;
  const roomArgument = roomKey(name) === room ? room : forShell(name);
  const comfort =
    `To make this the comfort temperature, run: sudo watercooler target ${roomArgument} comfort ` +
    `${written}`;
  const lasts = thermostat ? ` until midnight. ${comfort}` : ".";
  // Skip the warning if there is a thermostat. If it is off, `note` already says so, and explains
  // how to turn it on.
  if (stored.warning !== undefined && !thermostat) cli.stderr(`warning: ${stored.warning}\n`);
  cli.report(stored, `${shown}${lasts}\n${thermostat?.state === "today" ? "" : note}`);
}
