// Looks up what people have chosen for a room's thermostat: its mode, its comfort temperatures and
// today's target. None of this depends on sensor readings.

import { refusal, refusedWrite } from "#base/problems/refusals";
import type { Kind } from "#base/readings/kind";
import { err, ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { CLOCK_SET_S, DAY_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { endOfDay } from "#base/time/week";
import type { Preset, ThermostatMode } from "#config/shared/thermostat-modes";
import type { FeatureContext } from "#feature/feature";
import type { OfficeTime } from "../../nodes/office-clock.ts";
import { settingsFeature } from "../../settings/feature.ts";
import { officeWeek } from "../../settings/week.ts";
import { type Equipment, equipmentByRoom, resolveMode } from "./equipment.ts";
import { storedTemperature } from "./stored-targets.ts";
import { thermostatTable } from "./tables.ts";

/** The uncertainty of the office's shared time. */
const CLOCK_ERROR_MS = 2 * MINUTE_MS;

export class ThermostatChoices {
  readonly context: FeatureContext;
  readonly time: OfficeTime;

  constructor(context: FeatureContext, time: OfficeTime) {
    this.context = context;
    this.time = time;
  }

  /**
   * Returns a room's mode and its comfort temperatures in °C. `comfort` is the temperature that the
   * thermostat shows in that mode. Pass `trialMode` to use it instead of the stored mode.
   */
  of(room: string, equipment: Equipment, trialMode?: ThermostatMode) {
    const { replica, use } = this.context;
    const chosen = thermostatTable.get(replica, { room, field: "mode" });
    const mode = trialMode ?? resolveMode(chosen, equipment);

    const settings = use(settingsFeature).now.thermostat;
    const roomSetting = (field: "comfort" | "comfort_cooling") =>
      thermostatTable.get(replica, { room, field }) as number | undefined;
    const heating = roomSetting("comfort") ?? settings.comfort;
    const cooling = roomSetting("comfort_cooling") ?? settings.comfortCooling;

    const comfort = mode === "cool" || equipment.heating.length === 0 ? cooling : heating;
    return { mode, comfort, heating, cooling };
  }

  /** Returns the target or preset that someone has set today, or undefined if there is none. */
  todayOf(room: string): number | Preset | undefined {
    const target = storedTemperature(this.context.replica, room);
    if (target === undefined || !this.isToday(Date.parse(target.at))) return undefined;
    return target.value === null ? target.preset : Number(target.value);
  }

  /**
   * Whether a target that was set at `setMs` still applies. A time up to a day in the future is
   * accepted, because clocks can go back after a power cut. While no Pi knows the time, the last
   * known day is assumed to continue.
   */
  isToday(setMs: Millis): boolean {
    const { replica } = this.context;
    const nowMs = this.time.nowMs();
    const endMs = endOfDay(officeWeek(replica).zone, setMs);
    const isTimeUnknown = nowMs < CLOCK_SET_S * SECOND_MS;
    // The replica's clock has the latest timestamp that this Pi has seen in the office's data.
    if (isTimeUnknown) return replica.clock.latest.wallMs < endMs;
    return setMs < nowMs + DAY_MS && nowMs < endMs;
  }

  /**
   * Applies `checkClock` if a target ends at midnight. That is only true for the temperature of a
   * room with heating or cooling.
   */
  checkDate({ room, kind }: { room: string; kind: Kind }): Result<void, WriteRefusal> {
    const isForToday = kind === "temperature" && equipmentByRoom(this.context.replica).has(room);
    return isForToday ? this.checkClock() : ok(undefined);
  }

  /** Refuses a target for today if this Pi's clock would give it a date other than the office's. */
  checkClock(): Result<void, WriteRefusal> {
    const { replica, clock } = this.context;
    const ownMs = clock.wallMs();
    const nowMs = this.time.nowMs();
    // `isToday` accepts times up to a day in the future, so check separately for a clock that is
    // ahead.
    const isAhead = ownMs > endOfDay(officeWeek(replica).zone, nowMs) + CLOCK_ERROR_MS;
    const isTimeUnknown = nowMs < CLOCK_SET_S * SECOND_MS;
    const isRight = isTimeUnknown || (this.isToday(ownMs) && !isAhead);
    if (isRight) return ok(undefined);

    const why = refusal("clock-wrong");
    return err(refusedWrite(503, why));
  }

  /** Whether a mode has been chosen for a room, even if that mode is "off". */
  hasMode(room: string): boolean {
    return thermostatTable.get(this.context.replica, { room, field: "mode" }) !== undefined;
  }
}
