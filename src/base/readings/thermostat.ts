// The words of a thermostat, and the sentence that says what it does and until when.

import { DAY_MS, type Millis } from "../time/time.ts";
import { localDate, localTime } from "../time/week.ts";

export const THERMOSTAT_MODES = ["off", "heat", "cool", "auto"] as const;
export type ThermostatMode = (typeof THERMOSTAT_MODES)[number];

/** One of a room's two temperatures. */
export const PRESETS = ["usual", "saving"] as const;
export type Preset = (typeof PRESETS)[number];

/** The reasons for a setpoint. The first one that applies counts. */
export const THERMOSTAT_STATES = [
  "frost",
  "off",
  "window",
  "today",
  "working",
  "occupied",
  "no-clock",
  "early",
  "saving",
] as const;
export type ThermostatState = (typeof THERMOSTAT_STATES)[number];

/** The reasons for which a room's devices don't do what its thermostat asks. */
export const THERMOSTAT_OVERRIDES = ["on-by-hand", "off-by-hand", "tripped", "limited"] as const;
export type ThermostatOverride = (typeof THERMOSTAT_OVERRIDES)[number];

/** The parts in braces are replaced. `{until}` is empty if no end is known. */
const ENGLISH = {
  frost: "Heating to {setpoint}, to protect the room from frost.",
  off: "Off. It heats only against frost.",
  window: "Paused while a window is open.",
  today: "{setpoint} until midnight, then back to the schedule.",
  working: "{setpoint} for working hours{until}.",
  occupied: "{setpoint} while somebody is in the room.",
  "no-clock": "Saving, because no Pi knows the time of day.",
  early: "Getting to {setpoint} for the start of work{at}.",
  saving: "Saving{until}.",
  "working-booking": "{setpoint} for a booking{until}.",
  "early-booking": "Getting to {setpoint} for a booking{at}.",
  "off-cooling": "Off.",
  "today-saving": "Saving until midnight, then back to the schedule.",
  "no-value": "Paused: the room has no fresh temperature.",
  "heating-by-hand": "Heating, because somebody switched it on by hand.",
  "cooling-by-hand": "Cooling, because somebody switched it on by hand.",
  "off-by-hand": "Paused: somebody switched the device off by hand.",
  tripped: "Paused: the protection of the device has switched it off.",
  limited: "Heating to {setpoint} only part of the time, because the room got no warmer.",
  "still-heating": "It asks for no heat, but the heating is still on.",
  "still-cooling": "It asks for no cooling, but the cooling is still on.",
  until: " until",
  at: " at",
  days: "Monday Tuesday Wednesday Thursday Friday Saturday Sunday",
};

const PORTUGUESE: typeof ENGLISH = {
  frost: "A aquecer até {setpoint}, para proteger a sala do gelo.",
  off: "Desligado. Só aquece para evitar gelo.",
  window: "Em pausa enquanto houver uma janela aberta.",
  today: "{setpoint} até à meia-noite, depois volta ao horário.",
  working: "{setpoint} no horário de trabalho{until}.",
  occupied: "{setpoint} enquanto estiver alguém na sala.",
  "no-clock": "A poupar, porque nenhum Pi sabe as horas.",
  early: "A preparar {setpoint} para o início do trabalho{at}.",
  saving: "A poupar{until}.",
  "working-booking": "{setpoint} para uma reserva{until}.",
  "early-booking": "A preparar {setpoint} para uma reserva{at}.",
  "off-cooling": "Desligado.",
  "today-saving": "A poupar até à meia-noite, depois volta ao horário.",
  "no-value": "Em pausa: a sala não tem uma temperatura recente.",
  "heating-by-hand": "A aquecer, porque alguém ligou o aparelho à mão.",
  "cooling-by-hand": "A arrefecer, porque alguém ligou o aparelho à mão.",
  "off-by-hand": "Em pausa: alguém desligou o aparelho à mão.",
  tripped: "Em pausa: a proteção do aparelho disparou.",
  limited: "A aquecer até {setpoint} só parte do tempo, porque a sala não aqueceu.",
  "still-heating": "Não pede calor, mas o aquecimento ainda está ligado.",
  "still-cooling": "Não pede frio, mas o arrefecimento ainda está ligado.",
  until: " até",
  at: ", às",
  days: "segunda-feira terça-feira quarta-feira quinta-feira sexta-feira sábado domingo",
};
const LANGUAGES = { en: ENGLISH, pt: PORTUGUESE };

/** The fields of a thermostat's document that its sentence depends on. */
interface Explained {
  readonly state: ThermostatState;
  readonly modes: readonly ThermostatMode[];
  readonly preset: Preset | null;
  readonly temperature: number | null;
  readonly setpoint: number | null;
  readonly until: string | null;
  readonly time_zone: string;
  readonly action: "heating" | "cooling" | "idle" | "off";
  readonly override?: ThermostatOverride;
  readonly has_valve?: boolean;
  readonly for_booking?: boolean;
}

/** Says in one sentence what a thermostat does, and until when. Times are those of the office. */
export function explainThermostat(
  thermostat: Explained,
  language: keyof typeof LANGUAGES,
  { nowMs, degrees }: { readonly nowMs: Millis; degrees(degC: number): string },
): string {
  const { setpoint, until, time_zone: zone } = thermostat;
  const words = LANGUAGES[language];
  const time = until && timeText(zone, Date.parse(until), nowMs, words.days.split(" "));
  return words[sentenceOf(thermostat)]
    .replace("{setpoint}", degrees(setpoint ?? 0))
    .replace("{until}", time ? `${words.until} ${time}` : "")
    .replace("{at}", time ? `${words.at} ${time.split(" ").at(-1)}` : "");
}

function sentenceOf(thermostat: Explained): keyof typeof ENGLISH {
  const { state, modes, preset, temperature, has_valve, for_booking, action, override } =
    thermostat;
  if (override === "on-by-hand") return `${action === "cooling" ? action : "heating"}-by-hand`;

  const isBlind = temperature === null && !has_valve;
  const isResting = state === "off" || state === "window" || isBlind;
  if (isResting && (action === "heating" || action === "cooling")) return `still-${action}`;
  if (state === "off") return modes.includes("heat") ? state : "off-cooling";
  if (state === "window") return state;
  if (isBlind) return "no-value";

  if (override !== undefined) return override;
  if (for_booking && (state === "working" || state === "early")) return `${state}-booking`;
  return state === "today" && preset === "saving" ? "today-saving" : state;
}

/** `18:00` today, `Monday 6:30` within a week, and later `2027-01-04 6:30`. */
function timeText(zone: string, atMs: Millis, nowMs: Millis, days: readonly string[]): string {
  const { date, weekday } = localTime(zone, atMs);
  const time = localDate(zone, atMs).toISOString().slice(11, 16).replace(/^0/, "");
  if (date === localTime(zone, nowMs).date) return time;
  return `${atMs - nowMs < 6 * DAY_MS ? days[weekday] : date} ${time}`;
}
