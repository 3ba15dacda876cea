// Starts Pis with the environment of the systemd unit.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { PROGRAM } from "#test/support/cli-harness";
import { NodeProcess } from "#test/support/node-process";
import type { RealOffice } from "#test/support/real-office";
import { RUNTIME_ENV } from "#test/support/service-unit";
import { ROOT } from "../test/support/repository.ts";
import { until } from "./measuring.ts";

export const MINT = join(ROOT, "dist/app/mint-certificate.js");

export const SERVICE_ENV: NodeJS.ProcessEnv = { ...process.env, ...RUNTIME_ENV };

export class Pi extends NodeProcess {
  /** More options for Node.js at the next start. */
  flags: readonly string[] = [];

  override start(config = this.prepare()): void {
    const { prefix = [] } = this.plan;
    const [command = "", ...args] = [...prefix, process.execPath, ...this.flags, PROGRAM];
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

/** Adds Pis to an office, and starts them. */
export async function startPis<const Specs extends Parameters<RealOffice["plan"]>[0]>(
  office: RealOffice,
  specs: Specs,
) {
  const pis = (await office.plan(specs)).map((plan) => new Pi(plan));
  office.nodes.push(...pis);
  await Promise.all(pis.map((pi) => pi.up()));
  return pis as { -readonly [At in keyof Specs]: Pi };
}
