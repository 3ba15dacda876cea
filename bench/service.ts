// Starts Pis with the environment of the systemd unit.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { PROGRAM } from "#test/support/cli-harness";
import { type NodePlan, NodeProcess } from "#test/support/node-process";
import type { RealOffice } from "#test/support/real-office";
import { RUNTIME_ENV } from "#test/support/service-unit";
import { ROOT } from "../test/support/repository.ts";
import { until } from "./measuring.ts";

export const MINT = join(ROOT, "dist/app/mint-certificate.js");

export const SERVICE_ENV: NodeJS.ProcessEnv = { ...process.env, ...RUNTIME_ENV };

export class Pi extends NodeProcess {
  /** More options for Node.js at the next start. */
  flags: readonly string[] = [];
  readonly program;

  constructor(plan: NodePlan, program = PROGRAM) {
    super(plan);
    this.program = program;
  }

  override start(config = this.prepare()): void {
    const { prefix = [] } = this.plan;
    const [command = "", ...args] = [...prefix, process.execPath, ...this.flags, this.program];
    args.push("up", "--config", config);
    const child = spawn(command, args, { stdio: ["ignore", "ignore", "pipe"], env: SERVICE_ENV });
    this.watch(child);
    child.once("close", () => {
      if (!child.killed) throw new Error(`${this.plan.name} has ended: ${this.log.slice(-500)}`);
    });
  }

  /** Reads a second time, because a Pi can close an idle connection just as a request arrives. */
  override async ask(...request: Parameters<NodeProcess["ask"]>) {
    const [, { method = "GET" } = {}] = request;
    const reply = await super.ask(...request);
    return reply === undefined && method === "GET" ? super.ask(...request) : reply;
  }

  /** Starts it, and returns at its first answer. */
  override async up(): Promise<void> {
    this.start();
    const answers = async () => (await this.status("/v1/nodes/self/status")) === 200;
    await until(`${this.plan.name} answers`, answers, 2);
  }
}

type PiSpecs = Parameters<RealOffice["plan"]>[0];

/** Adds Pis to an office without starting them. By default, they run this checkout's program. */
export async function addPis<const Specs extends PiSpecs>(
  office: RealOffice,
  specs: Specs,
  program?: string,
) {
  const pis = (await office.plan(specs)).map((plan) => new Pi(plan, program));
  office.nodes.push(...pis);
  return pis as { -readonly [At in keyof Specs]: Pi };
}

/** Adds Pis to an office, and starts them. */
export async function startPis<const Specs extends PiSpecs>(office: RealOffice, specs: Specs) {
  const pis = await addPis(office, specs);
  await Promise.all(pis.map((pi) => pi.up()));
  return pis;
}
