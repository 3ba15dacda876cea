// The stages that a reading passes between its driver and the office, for each type of sensor. They
// check the reading, decide how long it stays valid, and then filter and calibrate it.

import type { CreateStage } from "../channel.ts";
import { calibrate } from "./calibration.ts";
import { applyFilters, applyFiltersOrDeadband, applyFiltersOrLimitRepeats } from "./filters.ts";
import { expireOnSchedule } from "./freshness.ts";
import { keepInOrder } from "./order.ts";
import { refuseImpossible, refuseReportedFailure } from "./plausibility.ts";
import { expireScriptValue } from "./script-freshness.ts";
import { holdScriptSpikes, holdWirelessSpikes } from "./sender-spikes.ts";
import { holdChipSpikes } from "./spikes.ts";
import { refuseStuck } from "./stuck.ts";
import { expireWirelessValue } from "./wireless-freshness.ts";

/** For a chip that the Pi reads, such as a BME280. */
export const CHIP_STAGES: readonly CreateStage[] = [
  refuseImpossible,
  holdChipSpikes,
  refuseStuck,
  expireOnSchedule,
  applyFiltersOrDeadband,
  calibrate,
];

/** For a GPIO pin or a simulated sensor, whose value can jump. */
export const PIN_STAGES: readonly CreateStage[] = [
  refuseImpossible,
  refuseStuck,
  expireOnSchedule,
  applyFiltersOrDeadband,
  calibrate,
];

/** For a serial board. */
export const BOARD_STAGES: readonly CreateStage[] = [
  keepInOrder,
  refuseImpossible,
  holdScriptSpikes,
  refuseStuck,
  expireScriptValue,
  applyFiltersOrLimitRepeats,
  calibrate,
];

/** For a script, which may not measure at all, and so can repeat any value on purpose. */
export const SCRIPT_STAGES = BOARD_STAGES.filter((stage) => stage !== refuseStuck);

/** For a Bluetooth, MQTT or Wi-Fi device, which several Pis may listen to. */
export const WIRELESS_STAGES: readonly CreateStage[] = [
  keepInOrder,
  refuseReportedFailure,
  refuseImpossible,
  holdWirelessSpikes,
  refuseStuck,
  expireWirelessValue,
  applyFilters,
  calibrate,
];
