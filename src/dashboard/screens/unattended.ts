// Lets the wall screen and the door sign run for months without anyone looking after them.

import { useEffect, useRef } from "preact/hooks";
import { syncNodeClock } from "../browser/node-clock.ts";
import { loadChoices } from "../browser/preferences.ts";
import { useInterval } from "../browser/timers.ts";
import { credential } from "../connection/credential.ts";
import type { LiveConnection } from "../connection/live.ts";
import type { LiveOffice } from "../connection/office.ts";
import { piFetch } from "../connection/serving-pi.ts";

/** How often to check that the page can still be loaded. This is longer than a Pi's restart. */
const CHECK_MS = 180_000;
/** The page only moves to another Pi after this many failed checks in a row. */
const FAILED_CHECKS_MIN = 2;

export interface ScreenProps {
  readonly office: LiveOffice;
  readonly connection: LiveConnection;
}

/** Keeps the display awake, the clock correct, and the page at a URL that works. */
export function useUnattended(connection: LiveConnection): void {
  useWorkingAddress(connection);
  useInterval(CHECK_MS, syncClockAndStayAwake);
  // Also run after each reconnection. A tablet that has been asleep has lost its wake lock, and its
  // clock has stood still.
  useEffect(() => void syncClockAndStayAwake(), [connection.state === "live"]);
}

let wakeLock: WakeLockSentinel | undefined;

/**
 * Fetches the Pi's time, and requests a wake lock if we have none. Browsers only offer wake locks
 * over HTTPS, and refuse them while the page is hidden.
 */
async function syncClockAndStayAwake(): Promise<void> {
  piFetch("/v1/health", { method: "HEAD", cache: "no-store" }).then(syncNodeClock, () => {});
  if (wakeLock?.released === false) return;
  wakeLock = await navigator.wakeLock?.request("screen").catch(() => undefined);
}

/**
 * If the Pi that served this page stays offline, this redirects to the Pi that now sends the data,
 * so that reloading works again. A page that uses a token isn't redirected, because the token
 * wouldn't be available at the other address.
 */
function useWorkingAddress(connection: LiveConnection): void {
  // This is the origin of the Pi that sends the live data, if that isn't the page's own origin.
  const otherOrigin = useRef<string | undefined>(undefined);
  if (connection.state === "live") otherOrigin.current = connection.via;
  if (connection.state === "lost") otherOrigin.current = undefined;

  useEffect(() => {
    let failedChecks = 0;
    const check = async () => {
      const reply = await fetch("/", { method: "HEAD", cache: "no-store" }).catch(() => undefined);
      failedChecks = reply === undefined ? failedChecks + 1 : 0;
      if (
        failedChecks >= FAILED_CHECKS_MIN &&
        otherOrigin.current !== undefined &&
        credential.value === undefined
      ) {
        // Pass the user's preferences in the URL, because another origin can't read our storage.
        const query = new URLSearchParams(location.search);
        for (const [name, value] of Object.entries(loadChoices())) query.set(name, value);
        location.replace(`${otherOrigin.current}${location.pathname}?${query}`);
      }
    };

    void check();
    const timer = setInterval(() => void check(), CHECK_MS);
    return () => clearInterval(timer);
  }, []);
}
