import * as v from "valibot";
import { EXIT, ExitError } from "#base/exit";
import { groupBy } from "#base/group-by";
import { type Degrees, differenceIn, differenceToCelsius } from "#base/language/degrees";
import { WEEKDAYS, type WrittenHours } from "#base/time/week";
import { PRESETS, THERMOSTAT_MODES } from "#config/shared/thermostat-modes";
import { targetValue } from "#office/rooms/shared/target-value";
import {
  type ThermostatDocument,
  type ThermostatUpdate,
  thermostatSchema,
} from "#office/thermostats/schemas";
import { explainThermostat } from "#office/thermostats/shared/states";
import type { Cli } from "../../cli.ts";
import {
  forShell,
  isAsThePiWrites,
  nextChangeLine,
  quantity,
  terminalFormats,
} from "../../format.ts";
import { roomNames } from "../../room-names.ts";

type Setter = (text: string, degrees: Degrees) => ThermostatUpdate;

/** The request for each setting of a thermostat, from its value as a person writes it. */
export const SETTERS: Readonly<Record<string, Setter>> = {
  mode: (text) => ({ mode: oneOf(THERMOSTAT_MODES, text) }),
  comfort: (text, degrees) => ({ comfort: degC(text, degrees) }),
  "comfort-cooling": (text, degrees) => ({ comfort_cooling: degC(text, degrees) }),
  standby: (text, degrees) => ({ standby_offset: parseOffset(text, degrees) }),
  preset: (text) => ({ preset: oneOf([...PRESETS, "schedule"], text) }),
  hours: (text) => ({ hours: text === "office" ? null : parseDays(text) }),
};

function oneOf<const Word extends string>(words: readonly Word[], text: string): Word {
  if (words.includes(text as Word)) return text as Word;
  throw new ExitError(
    EXIT.usage,
    `"${text}" is not a valid value. Use one of these: ${words.join(", ")}.`,
  );
}

/** A temperature such as "21" or "70F" in °C. Throws an ExitError. */
export function degC(text: string, degrees: Degrees): number {
  const value = targetValue("temperature", text, degrees);
  if (!value.ok) throw new ExitError(EXIT.failed, value.error.detail);
  return value.value;
}

/** Converts "off" or a difference such as "4F" to °C. A plain number is in the office's unit. */
function parseOffset(text: string, degrees: Degrees): number {
  if (text === "off") return 0;

  const [, amount, unit = degrees] = /^(\d+(?:\.\d+)?) ?°?([CF])?$/.exec(text.toUpperCase()) ?? [];
  if (amount === undefined) {
    throw new ExitError(EXIT.usage, "For standby, use off or a number of degrees, such as 2C.");
  }
  return differenceToCelsius(Number(amount), unit as Degrees);
}

/** Returns the days that a text such as "mon-fri 09:00-17:00" names. The Pi checks the hours. */
function parseDays(text: string): Partial<WrittenHours> {
  const [, first, last = first, hours] = /^([a-z]{3,})(?:-([a-z]{3,}))? (\S+)$/i.exec(text) ?? [];
  const place = (name = "?") => WEEKDAYS.findIndex((day) => day.startsWith(name.toLowerCase()));
  if (place(first) < 0 || place(last) < place(first)) {
    const examples = '"mon-fri 09:00-17:00" or "sat closed", or use "office" for the office hours';
    throw new ExitError(EXIT.usage, `Write the hours like ${examples}.`);
  }
  const days = WEEKDAYS.slice(place(first), place(last) + 1);
  return Object.fromEntries(days.map((day) => [day, hours]));
}

export const allThermostats = (cli: Cli) =>
  cli.api.get("/v1/thermostats", v.array(thermostatSchema));

export const thermostatIn = (cli: Cli, room: string) =>
  cli.api.get(`/v1/thermostats/${encodeURIComponent(room)}`, thermostatSchema);

export async function listThermostats(cli: Cli): Promise<void> {
  const all = await allThermostats(cli);
  const degrees = await cli.degrees();
  const shown = (value: number | null) => (value === null ? "-" : quantity(value, "degC", degrees));
  const titleOf = await roomNames(cli);
  const table = cli.table(all, [
    { title: "ROOM", cell: (one) => titleOf(one.room) },
    { title: "MODE", cell: (one) => one.mode },
    { title: "NOW", cell: (one) => shown(one.temperature) },
    { title: "TARGET", cell: (one) => shown(one.target) },
    { title: "ACTION", cell: (one) => one.action },
    { title: "WHY", cell: (one) => explanation(one, degrees), dropRank: 1 },
  ]);
  const none =
    "There are no thermostats yet. To create one, add a heater or an air conditioner with " +
    '"watercooler device add".\n';
  cli.report(all, all.length === 0 ? none : table);
}

export async function showThermostat(cli: Cli, room: string): Promise<void> {
  const one = await thermostatIn(cli, room);
  const degrees = await cli.degrees();
  const title = (await roomNames(cli))(one.room);
  const days = [...groupBy(WEEKDAYS, (day) => one.hours[day])].map(
    ([hours, same]) =>
      `${same.map((day) => day.slice(0, 3)).join(", ")} ${terminalFormats("LC_TIME").hours(hours)}`,
  );
  const shown = (value: number) => quantity(value, "degC", degrees);
  const { comfort, comfort_cooling = comfort } = one;
  const cooling = comfort_cooling === comfort ? "" : ` (${shown(comfort_cooling)} when cooling)`;
  const offset = terminalFormats("LC_NUMERIC").number(differenceIn(one.standby_offset, degrees), 1);
  const standby = one.standby_offset > 0 ? ` Standby offset: ${offset} °${degrees}.` : "";
  const settings =
    `Mode: ${one.mode}. Comfort temperature: ${shown(comfort)}${cooling}. Eco temperature: ` +
    `${shown(one.eco)}.${standby}\n` +
    `${one.own_hours ? "This room's" : "The office's"} hours (${one.time_zone}): ` +
    `${days.join("; ")}\n`;
  const next = nextChangeLine(one.next, degrees);
  cli.report(one, thermostatText(one, degrees, title) + next + settings);
}

/** For example "Thermostat in lab: idle. Saving until Monday 6:30." */
export function thermostatText(one: ThermostatDocument, degrees: Degrees, title: string): string {
  const { mode, modes, action } = one;
  const doing = one.state === "off" || one.state === "unknown" ? "" : `${action}. `;
  const command = `sudo watercooler target ${forShell(title)} mode ${modes.at(-1)}`;
  const hint = `To turn it on, run: ${command}\n`;
  const text = `Thermostat in ${title}: ${doing}${explanation(one, degrees)}\n`;
  return mode === "off" ? text + hint : text;
}

/** What a thermostat does, with its setpoint in the office's unit. */
function explanation(one: ThermostatDocument, degrees: Degrees): string {
  if (isAsThePiWrites(degrees)) return one.because;
  const shown = (value: number) => quantity(value, "degC", degrees);
  return explainThermostat(one, terminalFormats("LC_TIME"), { nowMs: Date.now(), degrees: shown });
}
