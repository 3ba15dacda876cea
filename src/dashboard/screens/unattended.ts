// The wall screen and the door sign run for months without a person.

import { useEffect, useRef } from "preact/hooks";
import { readTime } from "../browser/node-clock.ts";
import { loadChoices } from "../browser/preferences.ts";
import { useInterval } from "../browser/use-now.ts";
import { credential } from "../connection/credential.ts";
import type { LiveConnection } from "../connection/live.ts";
import type { LiveOffice } from "../connection/office.ts";
import { piFetch } from "../connection/serving-pi.ts";

/** How often to ask for the page itself. A restart of a Pi takes less. */
const CHECK_MS = 180_000;

export interface ScreenProps {
  readonly office: LiveOffice;
  readonly connection: LiveConnection;
}

/** Keeps the screen on, its clock right, and its address working. */
export function useUnattended(connection: LiveConnection): void {
  useWorkingAddress(connection);
  useInterval(CHECK_MS, wakeUp);
  // A tablet that has slept connects again. It has lost its wake lock, and its clock stood still.
  useEffect(() => void wakeUp(), [connection.state === "live"]);
}

let wakeLock: WakeLockSentinel | undefined;

/** Browsers have wake locks only with HTTPS, and refuse them while a page is hidden. */
async function wakeUp(): Promise<void> {
  piFetch("/v1/health", { method: "HEAD", cache: "no-store" }).then(readTime, () => {});
  if (wakeLock?.released === false) return;
  wakeLock = await navigator.wakeLock?.request("screen").catch(() => undefined);
}

/**
 * A page at the address of a Pi that stays away moves to the Pi that sends the data, so that a
 * reload works again. A page with a token stays, because the other Pi's page would not have it.
 */
function useWorkingAddress(connection: LiveConnection): void {
  const via = useRef<string | undefined>(undefined);
  if (connection.state === "live") via.current = connection.via;
  if (connection.state === "lost") via.current = undefined;
  useEffect(() => {
    let misses = 0;
    const check = async () => {
      const reply = await fetch("/", { method: "HEAD", cache: "no-store" }).catch(() => undefined);
      misses = reply === undefined ? misses + 1 : 0;
      if (misses > 1 && via.current !== undefined && credential.value === undefined) {
        // The page of another Pi has no access to the stored choices.
        const query = new URLSearchParams(location.search);
        for (const [name, value] of Object.entries(loadChoices())) query.set(name, value);
        location.replace(`${via.current}${location.pathname}?${query}`);
      }
    };
    void check();
    const timer = setInterval(() => void check(), CHECK_MS);
    return () => clearInterval(timer);
  }, []);
}
