import { describeFault } from "./fault.ts";
import type { SimOptions, SimPorts } from "./ports.ts";
import { randomPlan, type SimPlan } from "./random-plan.ts";
import { planRandom, runPlan } from "./run-plan.ts";
import { SCENARIOS } from "./scenarios/all.ts";
import type { Scenario } from "./scenarios/scenario.ts";
import { keepFaults } from "./shrink.ts";
import { officeDayStudy } from "./studies/office-day.ts";
import type { Study } from "./studies/study.ts";
import { runSwarm } from "./swarm.ts";
import { Violation } from "./violation.ts";

const STUDIES: readonly Study[] = [officeDayStudy];

/** Runs the simulator. Returns the exit code: 0 if all passed, 1 if not, 2 for an unknown name. */
export async function simulate(options: SimOptions, ports: SimPorts): Promise<number> {
  if (options.scenario === "list") return list(options, ports);
  if (options.scenario !== undefined) return runNamed(options.scenario, options, ports);
  if (options.seeds === 1) return replay(options, ports);
  return runSwarm(options, ports);
}

function list({ output }: SimOptions, { stdout }: SimPorts): number {
  const describe = ({ name, about }: Study | Scenario) => ({ name, about });
  if (output === "json") {
    const all = [...STUDIES, ...SCENARIOS].map(describe);
    stdout(`${JSON.stringify(all, undefined, 2)}\n`);
    return 0;
  }
  const lines = (all: readonly (Study | Scenario)[]) =>
    all.map(({ name, about }) => `  ${name.padEnd(30)} ${about}\n`).join("");
  stdout(`Scenarios, some seconds each:\n${lines(SCENARIOS)}`);
  stdout(`\nStudies, up to some minutes each:\n${lines(STUDIES)}`);
  return 0;
}

function runNamed(name: string, options: SimOptions, ports: SimPorts): number | Promise<number> {
  const study = STUDIES.find((one) => one.name === name);
  if (study !== undefined) return study.run(options, ports);
  const scenario = SCENARIOS.find((one) => one.name === name);
  if (scenario === undefined) {
    ports.stderr(`Unknown scenario "${name}". To list them: npm run sim -- --scenario list\n`);
    return 2;
  }
  const print = options.log === "events" ? { print: lineTo(ports) } : {};
  try {
    const figures = scenario.run({ seed: options.seed, ...print });
    if (options.output === "json") ports.stdout(`${JSON.stringify({ name, ok: true, figures })}\n`);
    else ports.stdout(`${name} passed: ${scenario.about}\n${figuresText(figures)}`);
    return 0;
  } catch (error) {
    if (!(error instanceof Violation)) throw error;
    if (options.output === "json") {
      ports.stdout(`${JSON.stringify({ name, ok: false, violation: error.message })}\n`);
    } else ports.stdout(`${name} FAILED: ${error.message}\n`);
    const line = `npm run sim -- --scenario ${name} --seed ${options.seed} --log`;
    ports.stderr(`To replay it with all events: ${line}\n`);
    return 1;
  }
}

function figuresText(figures: Readonly<Record<string, number | string>>): string {
  return Object.entries(figures)
    .map(([what, value]) => {
      const shown = typeof value === "number" ? Math.round(value * 100) / 100 : value;
      return `  ${what}: ${shown}\n`;
    })
    .join("");
}

/** Runs one seed and prints it in detail. */
function replay(options: SimOptions, ports: SimPorts): number {
  const full = randomPlan(planRandom(options.seed), options.seed, options.nodes);
  const plan = options.only === undefined ? full : keepFaults(full, options.only);
  if (options.output === "text") ports.stdout(planText(plan));
  const result = runPlan(plan, options.log === "events" ? lineTo(ports) : undefined);
  const { violation, hash, events, settledMs, atMs } = result;
  if (options.output === "json") {
    ports.stdout(`${JSON.stringify({ plan, violation, hash, events, settledMs })}\n`);
    return violation === undefined ? 0 : 1;
  }
  if (violation === undefined) {
    const settledS = (settledMs / 1_000).toFixed(1);
    ports.stdout(`Passed. The mesh settled ${settledS} s after the last fault.\n`);
  } else {
    const afterS = (atMs / 1_000).toFixed(1);
    ports.stdout(`FAILED after ${afterS} simulated seconds:\n  ${violation.detail}\n`);
    if (options.log === "quiet") ports.stdout("To see all events, add --log.\n");
  }
  ports.stdout(`${events} events; hash of the event log: ${hash}\n`);
  return violation === undefined ? 0 : 1;
}

function planText({ seed, hosts, spanMs, mode, faults }: SimPlan): string {
  const end = mode === "safety" ? "all nodes recover" : "only three nodes recover";
  const lines = faults.map((fault) => `  ${describeFault(fault)}\n`).join("");
  return (
    `Seed ${seed}: ${hosts} nodes, ${spanMs / 60_000} simulated minutes; at the end ${end}.\n` +
    `${faults.length} faults, with their start and details:\n${lines}`
  );
}

function lineTo({ stdout }: SimPorts): (line: string) => void {
  return (line) => stdout(`${line}\n`);
}
