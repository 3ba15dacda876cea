// Keeps the minimum off time intact after a network partition, by taking into account when a
// competing controller last switched the device off.
//
// A "pause" is a period in which the device is off.

import type { FeatureContext } from "#feature/feature";
import { rowsOf } from "../../devices/actuators/tables.ts";
import type { ActuatorDevice } from "../../devices/devices.ts";
import type { ActuatorControl } from "../machine/control.ts";
import type { Competitors } from "./missing-pis.ts";

/**
 * Restarts the pause from the moment at which a competing controller switched the device off. A run
 * of a few seconds fits between two reads, so that Pi's row may be the only evidence of it.
 */
export function continuePause(
  { replica, self, clock }: FeatureContext,
  device: ActuatorDevice,
  control: ActuatorControl,
  competitors: Competitors,
): void {
  if (control.state !== "off" || !competitors.maySwitchSince(control.sinceMs)) return;

  for (const { origin, heardMs, value } of rowsOf(replica, device)) {
    // Only use the rows of other Pis that switched the device off during the partition.
    if (origin === self || value.state !== "off" || value.switchedApart !== "off") continue;

    // The row was delayed until the partition ended. Only the wall clocks reveal for how long.
    const byClocksMs = clock.monotonicMs() - (clock.wallMs() - value.wallMs);
    const beganMs = Math.min(byClocksMs, heardMs - value.ageMs);
    control.handle({ type: "pause-learned", sinceMs: beganMs });
  }
}
