// Decides which test files share a process, in which order they start, and which run at the same
// time. Most slow tests wait, so more processes run than the machine has cores. The table after a
// full run shows what each one costs.
import { availableParallelism } from "node:os";

const AT_ONCE = Number(process.env.TESTS_AT_ONCE ?? Math.min(availableParallelism() + 2, 8));
/**
 * Loading the program takes longer than most quick tests, so they share these processes. A file
 * belongs to the first group that matches. The groups take about the same time.
 */
const QUICK_GROUPS = {
  "quick tests of the office": /^test\/office\//,
  "quick tests of the mesh and the drivers": /^test\/(mesh|simulator|firmware-bridge|system)\//,
  "other quick tests": /./,
};
/** These check how fast real nodes are. Only simulations run beside them. */
const TIMED = /^test\/(mesh|dashboard)\/mesh\.slow/;
/** These only compute, on virtual time. They get the processor time that the others leave. */
const SIMULATED = /^test\/(simulator|office\/thermostats\/winter)\/.*\.slow/;
const SIMULATED_NICENESS = 10;
/** A browser needs a whole core, so only one runs at a time. */
const BROWSER = /^test\/dashboard\/.*\.slow/;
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

/**
 * Groups test files into jobs. A job is one process: it has a `name`, its `files`, and a `niceness`
 * from 0 to 19.
 */
export function jobsOf(files) {
  const jobs = new Map();
  for (const file of files) {
    const name = file.endsWith(".slow.test.ts") ? file : quickGroupOf(file);
    const niceness = SIMULATED.test(file) ? SIMULATED_NICENESS : 0;
    if (!jobs.has(name)) jobs.set(name, { name, files: [], niceness });
    jobs.get(name).files.push(file);
  }
  return [...jobs.values()];
}

function quickGroupOf(file) {
  return Object.keys(QUICK_GROUPS).find((name) => QUICK_GROUPS[name].test(file));
}

function rank({ name }) {
  if (Object.hasOwn(QUICK_GROUPS, name)) return -1;
  const at = LONGEST.findIndex((start) => name.startsWith(`test/${start}`));
  return at < 0 ? LONGEST.length : at;
}

/** Calls `run(job)` for each job, and resolves when all have ended. */
export async function schedule(jobs, run) {
  const waiting = jobs.toSorted((one, other) => rank(one) - rank(other));
  const work = async (fits) => {
    const next = () => waiting.findIndex(({ name }) => fits(name));
    for (let at = next(); at >= 0; at = next()) {
      const [job] = waiting.splice(at, 1);
      await run(job);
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
