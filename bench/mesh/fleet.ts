import { type ChildProcess, fork } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePorts } from "#test/support/node-process";
import { until } from "../measuring.ts";
import type { Order, Plan, Report } from "./orders.ts";
import type { System } from "./systems.ts";
import { Tally } from "./tally.ts";

/** mosquitto uses it for TCP, Hyperswarm for UDP. */
const HUB_PORT = 4_000;
const HELLO_MS = 1_000;

/** All processes of a system. */
export class Fleet {
  readonly tally = new Tally();
  /** The living members, by their index. */
  readonly children = new Map<number, ChildProcess>();
  private readonly seqs = new Map<number, number>();
  private open = 0;
  readonly system: System;

  constructor(system: System) {
    this.system = system;
  }

  get members(): number[] {
    return [...this.children.keys()];
  }

  /** Starts the members, and waits until each has received something from each other. */
  async start(count: number): Promise<void> {
    const { system, tally } = this;
    const folder = mkdtempSync(join(tmpdir(), "fleet-"));
    const address = process.env.BENCH_ADDRESS ?? "127.0.0.1";
    const ports = await freePorts(count);
    const hub = (await system.prepare?.({ folder, address, port: HUB_PORT, count })) ?? "";
    const addresses = ports.map((port) => `${address}:${port}`);
    for (const [index, port] of ports.entries()) {
      this.startMember({ index, count, port, hub, folder, address, addresses });
    }
    await until(`${system.title} has started`, () => this.open === count);
    // Members repeat their first write, because not every system stores it for late members.
    const haveMet = () => {
      const unheard = this.members.filter((index) => !tally.isHeard(index, this.members));
      for (const index of unheard) this.write(index);
      return unheard.length === 0;
    };
    await until(`the members of ${system.title} have met`, haveMet, HELLO_MS);
  }

  private startMember(plan: Plan): void {
    const { title, program, env = process.env } = this.system;
    const child = fork(program, [JSON.stringify(plan)], { env, execArgv: [] });
    this.children.set(plan.index, child);
    child.on("message", (report: Report) => {
      if (report.type === "open") this.open += 1;
      if (report.type !== "seen") return;
      this.tally.wrote(report.wrote);
      this.tally.heard(plan.index, report.heard);
    });
    child.once("exit", (code) => {
      if (!this.children.has(plan.index)) return;
      throw new Error(`A member of ${title} ended unexpectedly with code ${code}.`);
    });
  }

  /** Makes a member write its next reading. */
  write(index: number): void {
    const seq = (this.seqs.get(index) ?? 0) + 1;
    this.seqs.set(index, seq);
    this.children.get(index)?.send({ seq } satisfies Order);
  }

  kill(victims: readonly number[]): void {
    for (const index of victims) {
      this.children.get(index)?.kill("SIGKILL");
      this.children.delete(index);
    }
  }
}
