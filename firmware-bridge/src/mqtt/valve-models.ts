// Says in which mode a model of Zigbee valve holds a set temperature, for valves that offer both
// "heat" and "auto". A discovery message doesn't tell, and a wrong guess could open a valve fully.
//
// The names are Zigbee2MQTT's, which has one for each brand that sells a model. `npm run tool --
// test-zigbee-models` checks them against its converters.

export const VALVE_MODELS = {
  /** In "auto", these valves follow their own schedule. */
  heat: [
    // Sonoff
    "TRVZB",
    "TRV-ZBT",
    // Saswell, Siterwell and Woox
    "SEA801-Zigbee/SEA802-Zigbee",
    "GS361A-H04",
    "HT CZ 01",
    "R7067",
  ],
  /** In "heat", these valves stay fully open. */
  auto: [
    // Eurotronic
    "SPZB0001",
    "COZB0001",
    "CoZB_dha",
    // Tuya, each model followed by its other names
    ...["TS0601_thermostat", "07732L", "P5630S", "HY368"],
    ...["TS0601_thermostat_1", "GTZ06", "TRV07"],
    ...["TRV601", "SBDV-00185", "TRV801_1"],
    ...["TRV602", "TRV801"],
    ...["TRV602Z", "TRV801Z"],
  ],
};

/** Returns the mode in which a model holds a set temperature, or undefined if we don't know it. */
export function regulatingModeOf(model: string): string | undefined {
  return Object.entries(VALVE_MODELS).find(([, models]) => models.includes(model))?.[0];
}
