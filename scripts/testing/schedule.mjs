// Decides which test files share a process, in which order they start, and which run at the same
// time. Most slow tests wait, so more processes run than the machine has cores. The table after a
// full run shows what each one costs.
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname } from "node:path";

const AT_ONCE = Number(process.env.TESTS_AT_ONCE ?? Math.min(availableParallelism() + 2, 8));
/** The name of the mission test's job. Its steps are printed even when it passes. */
export const TOUR = "a tour of a real mesh (test/mission.test.ts)";
/**
 * Loading the program takes longer than most quick tests, so they share these processes. A file
 * belongs to the first group that matches. The large groups take about the same time.
 */
const QUICK_GROUPS = {
  [TOUR]: /^test\/mission\./,
  "quick tests of devices, control and the API":
    /^test\/(api|office\/(devices|control|thermostats|rooms))\//,
  "quick tests of other features": /^test\/(office|integrations|mcp)\//,
  "quick tests of everything else": /./,
};
/** Slow files share a process with others of their top folder, up to this number. */
const SLOW_FILES_MAX = 8;
/** Hooks at the top of a file would apply to all files of its process. */
const TOP_LEVEL_HOOK = /^(before|after)(Each)?\(/m;
/** These measure the memory or the time of their process, or take as long as a whole group. */
const ALONE = /fuzz\.slow|schemathesis\.slow|every-page\.slow/;
/** These check how fast real nodes are. Only simulations run beside them. */
const TIMED = /^test\/(mesh|dashboard)\/mesh\.slow/;
/** These only compute, on virtual time. They get the processor time that the others leave. */
const SIMULATED = /^test\/(simulator|office\/thermostats\/winter)\/.*\.slow/;
const SIMULATED_NICENESS = 10;
/** A browser needs a whole core, so only one runs at a time while there is other work. */
const BROWSER = /^test\/dashboard\/.*\.slow/;
/** Files that mostly wait start first, and computing fills the gaps until the end. */
const FIRST = /^test\/(mesh|integrations|system|trust|daemon|api)\/.*\.slow/;

/**
 * Groups test files into jobs. A job is one process: it has a `name`, its `files`, and a `niceness`
 * from 0 to 19.
 */
export function jobsOf(files) {
  const groups = new Map();
  for (const file of files) {
    const group = groupOf(file);
    groups.set(group, [...(groups.get(group) ?? []), file]);
  }

  return [...groups].flatMap(([group, members]) => {
    if (Object.hasOwn(QUICK_GROUPS, group)) return [{ name: group, files: members, niceness: 0 }];
    return equalParts(members).map(slowJob);
  });
}

function groupOf(file) {
  if (!file.endsWith(".slow.test.ts")) {
    return Object.keys(QUICK_GROUPS).find((name) => QUICK_GROUPS[name].test(file));
  }

  const hasHooks = TOP_LEVEL_HOOK.test(readFileSync(file, "utf8"));
  if (hasHooks || ALONE.test(file) || TIMED.test(file)) return file;
  if (SIMULATED.test(file)) return `simulations in ${dirname(file)}`;
  return file.split("/", 2).join("/");
}

function equalParts(files) {
  const size = Math.ceil(files.length / Math.ceil(files.length / SLOW_FILES_MAX));
  const parts = [];
  for (let at = 0; at < files.length; at += size) parts.push(files.slice(at, at + size));
  return parts;
}

function slowJob(files) {
  const [first, ...others] = files;
  return {
    name: others.length === 0 ? first : `${first} and ${others.length} more`,
    files,
    niceness: SIMULATED.test(first) ? SIMULATED_NICENESS : 0,
  };
}

/** Calls `run(job)` for each job, and resolves when all have ended. */
export async function schedule(jobs, run) {
  const waiting = [...jobs];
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
    await work((name) => FIRST.test(name));
    await work((name) => !BROWSER.test(name) && !isSimulated(name));
    await work(isSimulated);
    if (worker === 1) await work((name) => BROWSER.test(name));
  });
  await Promise.all([simulations, ...workers]);
}
