// The part of a thermostat that cards and the wall show too. The rest is loaded with the room.

import type { RoomDocument } from "#office/rooms/schemas";
import type { ThermostatDocument } from "#office/thermostats/schemas";
import { Icon } from "../parts/icon.tsx";
import { useTexts } from "../texts/locale.ts";

/** A room's target in °C. Undefined if nothing follows it, or its thermostat aims at another. */
export function appliedTarget(room: RoomDocument, thermostat?: ThermostatDocument) {
  const target = room.followed_targets.includes("temperature") && room.targets.temperature?.value;
  if (thermostat === undefined) return typeof target === "number" ? target : undefined;
  const { setpoint, state } = thermostat;
  return setpoint === null || state === "frost" || savingOf(thermostat) ? undefined : setpoint;
}

/** Returns the way in which a thermostat is currently saving energy, if any. */
export function savingOf({ state, preset }: ThermostatDocument): "standby" | "eco" | undefined {
  if (state === "standby") return state;
  return preset === "eco" ? preset : undefined;
}

const ICONS = {
  off: "switch",
  frost: "heating",
  window: "window",
  heating: "heating",
  cooling: "cooling",
  eco: "eco",
  standby: "eco",
} as const;

/** An icon and a word for what a thermostat does. Nothing while the room just has its target. */
export function ThermostatBadge({ thermostat }: { readonly thermostat: ThermostatDocument }) {
  const t = useTexts("common");
  const { state, action } = thermostat;
  const saving = savingOf(thermostat);
  const work = action === "heating" || action === "cooling" ? action : undefined;
  const usual = work ?? saving;
  const badge = state === "off" || state === "frost" || state === "window" ? state : usual;
  if (badge === undefined || state === "unknown") return null;
  return (
    <p class={`thermostat-badge ${badge}`}>
      <Icon name={ICONS[badge]} />{" "}
      <span>
        {t(`thermostatBadges.${badge}`)}
        {badge === work && saving && ` · ${t(`thermostatBadges.${saving}`)}`}
      </span>
    </p>
  );
}
