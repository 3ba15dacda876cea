// The modes and presets of a thermostat, shared by the node and the dashboard.

export const THERMOSTAT_MODES = ["off", "heat", "cool", "auto"] as const;
export type ThermostatMode = (typeof THERMOSTAT_MODES)[number];

/** A preset selects the room's comfort temperature or its eco temperature. */
export const PRESETS = ["comfort", "eco"] as const;
export type Preset = (typeof PRESETS)[number];
