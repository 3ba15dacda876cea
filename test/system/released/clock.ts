// Node.js loads this file before a `SavedPi`'s program. It moves the wall clock by CLOCK_OFFSET_MS.
// After the signal SIGUSR2, both clocks and all new timers run faster. While the Pi waits for a plug
// or a webhook, they run at their normal speed, so that a busy machine can still answer in time.

import { subscribe } from "node:diagnostics_channel";

const FAST_SPEED = 10;
const TICK_MS = 10;
/** How often a timer looks at the faster clock. */
const CHECK_MS = 50;

const offsetMs = Number(process.env.CLOCK_OFFSET_MS);
const real = {
  wallMs: Date.now,
  monotonicMs: performance.now.bind(performance),
  setTimeout: globalThis.setTimeout,
};
let gainedMs = 0;

Date.now = () => real.wallMs() + offsetMs + gainedMs;
performance.now = () => real.monotonicMs() + gainedMs;

const openRequests = new Set<unknown>();
const requestOf = (message: unknown) => (message as { request: unknown }).request;
subscribe("undici:request:create", (message) => openRequests.add(requestOf(message)));
subscribe("undici:request:trailers", (message) => openRequests.delete(requestOf(message)));
subscribe("undici:request:error", (message) => openRequests.delete(requestOf(message)));

/** Sets a timer that fires once the faster clock has advanced by `afterMs`. */
function setFastTimeout(run: (...args: unknown[]) => void, afterMs = 0, ...args: unknown[]) {
  let startMs = performance.now();
  const check = (): unknown =>
    performance.now() - startMs >= afterMs ? run(...args) : checkAgain();
  const timer = real.setTimeout(check, Math.min(afterMs, CHECK_MS));
  const checkAgain = timer.refresh.bind(timer);

  timer.refresh = () => {
    startMs = performance.now();
    return checkAgain();
  };
  return timer;
}

process.once("SIGUSR2", () => {
  Object.assign(globalThis, { setTimeout: setFastTimeout });
  setInterval(() => {
    if (openRequests.size === 0) gainedMs += TICK_MS * (FAST_SPEED - 1);
  }, TICK_MS).unref();
});
