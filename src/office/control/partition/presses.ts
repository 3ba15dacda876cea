// Reconciles button presses after a network partition. During a partition, a Pi can't always tell a
// press from a competing controller's command, so it marks the override as doubtful. The other Pi's
// row settles the question once it arrives.

import { oncePer } from "#base/once-per";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import type { Entry } from "#mesh/protocol/replica/entry";
import { rowsOf } from "../../devices/actuators/tables.ts";
import type { ActuatorDevice } from "../../devices/devices.ts";
import { pressIn, restoreMemory } from "../actuator-publisher.ts";
import type { ActuatorControl } from "../machine/control.ts";
import { overrideMs } from "../machine/core.ts";
import { OwnValve } from "../own-valve.ts";

/** A row is considered recent for this long after it arrives. */
const RECENT_MS = 30 * SECOND_MS;

/** Each handover row is only applied once, so that an override that has ended doesn't come back. */
const comparedRows = oncePer((_: ActuatorControl) => new WeakSet<Entry>());

/**
 * Compares a device's button presses with the rows of Pis that were unreachable.
 *
 * A doubtful press is cancelled if a Pi turns out to have switched the device. An "off" press that
 * only the other side saw is adopted here. `heardWallMs` identifies the last request that this Pi
 * has received.
 */
export function comparePresses(
  { replica, self, clock }: FeatureContext,
  device: ActuatorDevice,
  control: ActuatorControl,
  heardWallMs: Millis | undefined,
): void {
  const rows = rowsOf(replica, device);
  const compared = comparedRows(control);
  const nowMs = clock.monotonicMs();
  const { maxRunTimeMs } = device.config;

  // First, while the device is off, adopt an "off" press from a handover row. That is the last row
  // that a Pi writes when it stops serving the device.
  const candidates = control.state === "off" ? rows : [];
  for (const row of candidates) {
    const { isHandover, heard, request } = row.value;
    if (isHandover !== 1 || compared.has(row.entry)) continue;
    compared.add(row.entry);

    const isRecent = row.origin !== self && nowMs - row.heardMs < RECENT_MS;
    if (!isRecent || pressIn(row.value) !== "off" || heard?.wallMs !== heardWallMs) continue;

    // The other side can't distinguish our command to an air conditioner from the remote control.
    const isOwnOff = control instanceof OwnValve && control.unit && control.sent === "off";
    if (isOwnOff && request?.isDoubtful === 1) continue;
    if (control.request !== undefined) continue;
    control.handle({ type: "override-changed", request: restoreMemory(row, clock).request });
  }

  // Second, cancel a doubtful press if a row shows that it was really a Pi's command.
  const { request } = control;
  if (!request?.isDoubtful) return;

  const pressedMs = request.untilMs - overrideMs(request.state, maxRunTimeMs);
  const isExplained = rows.some(({ origin, heardMs, value }) => {
    const isLater = origin !== self && heardMs > pressedMs;
    if (control instanceof OwnValve && control.unit) {
      // Another Pi has recorded the same setting of the air conditioner, and not as a press.
      const isSame = value.valve?.unit?.setting === control.unit.setting;
      return isLater && isSame && pressIn(value) === undefined;
    }

    // Every Pi that serves a valve sends it a setpoint, so any later row explains the change.
    if (value.valve !== undefined) return isLater;
    const isOwn = origin === self && value.isHandover !== 1;
    // `switchedApart` is the state to which the row's Pi switched the device during the partition.
    return value.switchedApart === request.state && (isLater || isOwn);
  });
  if (isExplained) control.handle({ type: "override-changed", request: undefined });
}
