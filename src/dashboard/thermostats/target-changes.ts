// Holds the targets that the user has chosen, until the live data shows them. They belong to the
// page rather than to a control, so a change is still sent when the user opens another view.

import type { Preset } from "#config/shared/thermostat-modes";
import { Shared } from "../browser/shared.ts";
import { credential } from "../connection/credential.ts";
import { type FailedRequest, send, type WriteResult } from "../connection/requests.ts";
import { askedOrigin, officeAt } from "../connection/serving-pi.ts";

/** A new target is sent when no button was pressed for this long. */
const SEND_DELAY_MS = 700;
/** If the live data hasn't shown a saved target by then, someone else has replaced it. */
const CONFIRM_MS_MAX = 3_000;

/** A temperature in °C, a thermostat's preset, or null for no target. */
export type TargetChoice = number | Preset | null;

type TargetChange =
  | { readonly state: "waiting"; readonly value: TargetChoice; readonly timer: number }
  | { readonly state: "sending" | "saved"; readonly value: TargetChoice }
  | { readonly state: "failed"; readonly failure: FailedRequest };

/** The latest change of each room, by the room's key. */
export const targetChanges = new Shared<ReadonlyMap<string, TargetChange>>(new Map());
/** The rooms that have a target control on the page. Only such a control can show a failure. */
export const roomsWithControl = new Shared<readonly string[]>([]);

/** The latest request of each room, until it has ended. */
const openRequests = new Map<string, Promise<unknown>>();

// This is the last event that a page reliably gets before its tab is closed or its phone is locked.
document.addEventListener("visibilitychange", sendWaitingTargets);

/** Saves the targets that are waiting for further presses now. */
export function sendWaitingTargets(): void {
  for (const [room, change] of targetChanges.value) {
    if (change.state === "waiting") void sendTarget(room, change.value);
  }
}

/**
 * Waits until a room's chosen target is saved. Call this before another change to its thermostat,
 * which that target would otherwise overwrite.
 */
export async function finishTarget(room: string): Promise<void> {
  await openRequests.get(room);
  sendWaitingTargets();
  await openRequests.get(room);

  // The live data may skip this target, so the control must not wait for it.
  const change = targetChanges.value.get(room);
  if (change?.state === "saved") forgetChange(room, change);
}

/** Saves a target shortly, so that several presses of a button become one change. */
export function chooseTarget(room: string, value: TargetChoice): void {
  const timer = window.setTimeout(() => saveTarget(room, value), SEND_DELAY_MS);
  replaceChange(room, { state: "waiting", value, timer });
  // A token is only sent after this check, for which a closing page would have no time.
  if (credential.value) void officeAt(askedOrigin(), SEND_DELAY_MS);
}

/** Saves a target as soon as possible, in place of any change that is still waiting. */
export function saveTarget(room: string, value: TargetChoice): void {
  // On a slow network, this request could overtake the earlier one, which would then win.
  if (openRequests.has(room)) chooseTarget(room, value);
  else void sendTarget(room, value);
}

/** Returns the temperature that a control shows for a change, if it has one. */
export function shownValue(change: TargetChange | undefined): number | undefined {
  if (change === undefined || change.state === "failed") return undefined;
  return typeof change.value === "number" ? change.value : undefined;
}

async function sendTarget(room: string, value: TargetChoice): Promise<void> {
  const sending: TargetChange = { state: "sending", value };
  replaceChange(room, sending);

  const request = requestTarget(room, value);
  openRequests.set(room, request);
  const result = await request;
  if (openRequests.get(room) === request) openRequests.delete(room);

  // The user may have chosen another target in the meantime.
  if (targetChanges.value.get(room) !== sending) return;
  if (!result.ok) return replaceChange(room, { state: "failed", failure: result });

  const saved: TargetChange = { state: "saved", value };
  replaceChange(room, saved);
  setTimeout(forgetChange, CONFIRM_MS_MAX, room, saved);
}

function requestTarget(room: string, value: TargetChoice): Promise<WriteResult> {
  if (typeof value === "string") return send("PATCH", `/v1/thermostats/${room}`, { preset: value });

  const path = `/v1/targets/${room}/temperature`;
  return value === null ? send("DELETE", path) : send("PUT", path, { value });
}

/** Notes that a room's control is on the page. Returns a function to call when it goes away. */
export function addControl(room: string): () => void {
  roomsWithControl.set([...roomsWithControl.value, room]);
  return () => {
    const change = targetChanges.value.get(room);
    // The control has already shown this failure.
    if (change?.state === "failed") forgetChange(room, change);
    roomsWithControl.set(roomsWithControl.value.filter((key) => key !== room));
  };
}

/** Forgets a change, unless a later one has replaced it. */
export function forgetChange(room: string, change: TargetChange): void {
  if (targetChanges.value.get(room) !== change) return;
  targetChanges.set(new Map([...targetChanges.value].filter(([key]) => key !== room)));
}

function replaceChange(room: string, change: TargetChange): void {
  const previous = targetChanges.value.get(room);
  if (previous?.state === "waiting") clearTimeout(previous.timer);
  targetChanges.set(new Map(targetChanges.value).set(room, change));
}
