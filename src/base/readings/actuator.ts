// The kinds, states and modes of actuators, shared by the drivers and the office's features.

/** Actuators by their effect on the room. `switch` is any other device. */
export const ACTUATOR_KINDS = ["heating", "cooling", "ventilation", "light", "switch"] as const;
export type ActuatorKind = (typeof ACTUATOR_KINDS)[number];

export type Switched = "on" | "off";

/** The modes of an air conditioner, with the names that Home Assistant uses. */
export const UNIT_MODES = ["off", "cool", "heat", "auto", "heat_cool", "dry", "fan_only"] as const;
