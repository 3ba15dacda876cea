// Adapts an ESPHome climate entity to the interface that `actuators/air-conditioner.ts` expects.

import {
  ClimateAction,
  ClimateMode,
  type ClimateEntity as Described,
  entityId,
  TemperatureUnit,
} from "esphome-client";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";
import type { ClimateEntity, UnitCommand } from "../actuators/air-conditioner.ts";
import { type SetpointScale, toCelsius } from "../actuators/setpoint-scale.ts";
import { rounded } from "../sensors/filters/filter-stages.ts";
import type { Board } from "./esphome-board.ts";

/**
 * The names of the setpoint fields. An air conditioner has either one setpoint, or a "range" with
 * separate setpoints for cooling and heating.
 */
const RANGE_FIELDS = { cooling: "targetTemperatureHigh", heating: "targetTemperatureLow" } as const;
const SINGLE_FIELDS = { cooling: "targetTemperature", heating: "targetTemperature" } as const;

/** Returns the board's climate entities that can cool. */
export function airConditionersOf(board: Board): readonly Described[] {
  return board.entities
    .filter((entity) => entity.type === "climate")
    .filter(({ supportedModes }) => supportedModes?.includes(ClimateMode.COOL));
}

/** Returns an air conditioner's current state. Throws if the board has none with this id. */
export function climateEntityOf(board: Board, objectId: string): ClimateEntity {
  const described = airConditionersOf(board).find((entity) => entity.objectId === objectId);
  if (described === undefined) {
    throw new DiagnosisError(diagnose("esphome-no-climate", { name: objectId }));
  }

  const id = entityId("climate", objectId);
  const state = board.client.latest(id);
  const scale = scaleOf(described);
  const hasRange = Boolean(
    described.supportsTwoPointTargetTemperature || described.requiresTwoPointTargetTemperature,
  );
  const fields = hasRange ? RANGE_FIELDS : SINGLE_FIELDS;
  const degC = (value: number | string | undefined) =>
    Number.isFinite(Number(value)) ? rounded(toCelsius(scale, Number(value)), 2) : undefined;

  return {
    modes: described.supportedModes?.map((mode) => enumName(ClimateMode, mode)) ?? [],
    scale,
    hasRange,
    mode: state ? enumName(ClimateMode, state.mode) : undefined,
    action: state && described.supportsAction ? enumName(ClimateAction, state.action) : undefined,
    setpoints: { cooling: degC(state?.[fields.cooling]), heating: degC(state?.[fields.heating]) },
    status: { temperature: degC(state?.currentTemperature), isByProgram: false },
    async send({ setpoints, ...mode }: UnitCommand) {
      const targets = Object.fromEntries(setpoints.map(([job, value]) => [fields[job], value]));
      board.client.command(id, { ...mode, ...targets });
      // Give the board up to a second to report its new state.
      await board.waitFor(() => board.client.latest(id) !== state);
    },
  };
}

function scaleOf(described: Described): SetpointScale {
  return {
    unit: described.temperatureUnit === TemperatureUnit.FAHRENHEIT ? "F" : "C",
    min: described.visualMinTemperature,
    max: described.visualMaxTemperature,
    step: described.visualTargetTemperatureStep,
  };
}

/** Returns Home Assistant's name for an enum value. The protocol omits a value of 0. */
function enumName(constants: Readonly<Record<string, number>>, value = 0): string {
  const name = Object.keys(constants).find((key) => constants[key] === value);
  return name?.toLowerCase() ?? String(value);
}
