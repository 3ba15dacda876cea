import { isAirConditioner } from "#firmware-bridge/outputs/catalogue";
import type { Replica } from "#mesh/protocol/replica/replica";
import { settingsTable } from "../../settings/tables.ts";
import type { Equipment } from "./equipment.ts";
import { thermostatTable } from "./tables.ts";

/**
 * The usual temperatures of a room in °C: its own, or else those of the office.
 *
 * Version 0.3.0 had one for both, and only coolers that are switched. If a person has set that one,
 * such a cooler keeps it until somebody sets one for cooling.
 */
export function usualTemperatures(
  replica: Replica,
  office: { readonly usual: number; readonly usualCooling: number },
  room: string,
  equipment: Equipment,
): Readonly<Record<keyof Equipment, number>> {
  const own = (field: "usual" | "usual_cooling") =>
    thermostatTable.get(replica, { room, field }) as number | undefined;
  const isSet = (key: string) => settingsTable.get(replica, `thermostat.${key}`) !== undefined;
  const heating = own("usual") ?? office.usual;

  const isSwitched = equipment.cooling.some(({ config }) => !isAirConditioner(config.platform));
  const isForBoth =
    own("usual") === undefined
      ? isSwitched && isSet("usual") && !isSet("usual_cooling")
      : isSwitched || equipment.heating.length === 0;
  return { heating, cooling: own("usual_cooling") ?? (isForBoth ? heating : office.usualCooling) };
}
