// The order of the test files, and which of them run at the same time. Most slow tests wait, so
// more files run than the machine has cores. The table after a full run shows what each one costs.
import { availableParallelism } from "node:os";

const AT_ONCE = Number(process.env.TESTS_AT_ONCE ?? Math.min(availableParallelism() + 2, 8));
/** These check how fast real nodes are. Only simulations run beside them. */
const TIMED = /^(mesh|dashboard)\/mesh\.slow/;
/** These only compute, on virtual time. They get the processor time that the others leave. */
const SIMULATED =
  /^simulator\/.*\.slow|^office\/thermostats\/winter\/.*\.slow/;
const SIMULATED_NICENESS = 10;
/** A browser needs a whole core, so only one runs at a time. */
const BROWSER = /^dashboard\/.*\.slow/;
/** The longest files start first, so that no core is idle at the end. */
const LONGEST = [
  "simulator/tests/scenarios",
  "simulator/tests/swarm",
  "mesh/discovery/",
  "api/schemathesis",
  "trust/joining/",
  "integrations/",
  "system/",
  "office/rooms/",
  "office/",
  "cli/",
  "mesh/clone",
  "api/live",
];

/** Slow files before quick ones, and both in the order of LONGEST. */
function rank(name) {
  const isSlow = name.endsWith(".slow");
  const at = LONGEST.findIndex((start) => name.startsWith(start));
  return (at < 0 ? LONGEST.length : at) + (isSlow ? 0 : LONGEST.length + 1);
}

/** Calls `run(name, niceness)` for each file. A name is a path such as `cli/demo.slow`. */
export async function schedule(names, run) {
  const waiting = names.toSorted((one, other) => rank(one) - rank(other));
  const work = async (fits) => {
    for (let at = waiting.findIndex(fits); at >= 0; at = waiting.findIndex(fits)) {
      const [name] = waiting.splice(at, 1);
      await run(name, SIMULATED.test(name) ? SIMULATED_NICENESS : 0);
    }
  };
  const isSimulated = (name) => SIMULATED.test(name);
  const simulations = work(isSimulated);
  await work((name) => TIMED.test(name));
  const workers = Array.from({ length: AT_ONCE }, async (_, worker) => {
    if (worker === 0) await work((name) => BROWSER.test(name));
    await work((name) => !BROWSER.test(name) && !isSimulated(name));
    await work(isSimulated);
  });
  // Without a second one, the last simulation would run alone at the end.
  await Promise.all([simulations, work(isSimulated), ...workers]);
}
