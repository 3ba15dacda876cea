// Node.js loads this file before a `SavedPi`'s program. It moves the wall clock by CLOCK_OFFSET_MS.
// After the signal SIGUSR2, both clocks and all new timers run faster.

const FAST_SPEED = 10;

const offsetMs = Number(process.env.CLOCK_OFFSET_MS);
const real = {
  wallMs: Date.now,
  monotonicMs: performance.now.bind(performance),
  setTimeout: globalThis.setTimeout,
};
let fastSinceMs;

function gainedMs() {
  if (fastSinceMs === undefined) return 0;
  return (real.monotonicMs() - fastSinceMs) * (FAST_SPEED - 1);
}

Date.now = () => real.wallMs() + offsetMs + Math.floor(gainedMs());
performance.now = () => real.monotonicMs() + gainedMs();

process.once("SIGUSR2", () => {
  fastSinceMs = real.monotonicMs();
  globalThis.setTimeout = (run, afterMs = 0, ...args) =>
    real.setTimeout(run, afterMs / FAST_SPEED, ...args);
});
