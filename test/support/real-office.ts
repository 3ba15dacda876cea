// An office of real processes on loopback:
//
//   const office = await RealOffice.start(context);          // three Pis that agree
//   const [first, second] = office.nodes;
//   await first.write("PUT", "/v1/targets/pi-0/temperature", { value: 21 });
//   await first.end("SIGKILL");
//   await second.cli("rooms", "show", "pi-0");
//
// `RealOffice.empty(context).add(...)` gives each Pi its own configuration. `lan.ts` puts the Pis
// of an office into network namespaces. All of them become members through `admit`.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TestContext } from "node:test";
import type { Change } from "#base/change";
import type { MeshDocument } from "#office/nodes/schemas";
import type { Identity } from "#trust/keys/identity";
import { newOfficeKey } from "#trust/keys/office-key";
import { enrol } from "#trust/members/enrol";
import { OLIVIA, type TokenHolder, type TokenRequest } from "./administrator.ts";
import { freePorts, type NodePlan, NodeProcess } from "./node-process.ts";
import { until } from "./until.ts";

/**
 * A Pi's name, and how it differs from a member with the push sensor `box` that knows all others.
 */
type NodeSpec = Pick<NodePlan, "name"> & Partial<NodePlan>;

export class RealOffice {
  /** A temporary folder with each Pi's data and configuration. */
  readonly folder = mkdtempSync(join(tmpdir(), "watercooler-office-"));
  readonly nodes: NodeProcess[] = [];
  private admitted = 0;
  private sharedAdminToken: Promise<TokenHolder> | undefined;
  readonly root: Identity;

  /** Call `remove` at the end, or use `empty` or `start`. `root` is the key of the office. */
  constructor(root: Identity = newOfficeKey()) {
    this.root = root;
  }

  /** An office without Pis. It is removed when the test ends. */
  static empty(context: TestContext, root?: Identity): RealOffice {
    const office = new RealOffice(root);
    context.after(() => office.remove());
    return office;
  }

  /** Starts Pis and waits until they agree. `more` has more keys for each configuration. */
  static async start(
    context: TestContext,
    names: readonly string[] = ["pi-0", "pi-1", "pi-2"],
    more: object = {},
  ): Promise<RealOffice> {
    const office = RealOffice.empty(context);
    for (const node of await office.add(...names.map((name) => ({ name, more })))) node.start();
    await office.agreed();
    return office;
  }

  /** Makes a data folder a member of this office, with the name and rooms that it joins with. */
  admit(data: string, names: readonly string[] = []): void {
    enrol(data, this.root, names, this.admitted++);
  }

  /** Makes changes as root on a Pi, by default on the first that runs. Throws if it refuses. */
  change(changes: readonly Change[], pi = this.runningPi()): Promise<void> {
    return pi.change(changes);
  }

  /** An admin token that all running Pis accept. The first call creates it. */
  adminToken(): Promise<TokenHolder> {
    this.sharedAdminToken ??= this.createToken();
    return this.sharedAdminToken;
  }

  /** Creates an API token, and waits until all running Pis accept it. */
  async createToken(wanted?: TokenRequest): Promise<TokenHolder> {
    return this.onceAccepted(await this.runningPi().createToken(wanted));
  }

  /** Adds an administrator, signs them in, and waits until all running Pis accept the session. */
  async addAdministrator(account = OLIVIA): Promise<TokenHolder> {
    return this.onceAccepted(await this.runningPi().addAdministrator(account));
  }

  private async onceAccepted(holder: TokenHolder): Promise<TokenHolder> {
    for (const pi of this.nodes.filter(({ isRunning }) => isRunning)) {
      await until(`${pi.plan.name} accepts the token`, async () => {
        const reply = await pi.ask("/v1/access", { headers: holder.headers });
        await reply?.text();
        return reply?.ok === true;
      });
    }
    return holder;
  }

  private runningPi(): NodeProcess {
    return this.nodes.find(({ isRunning }) => isRunning) ?? assert.fail("no Pi is running");
  }

  /** Adds Pis without starting them. */
  async add<const Specs extends readonly NodeSpec[]>(...specs: Specs) {
    const nodes = (await this.plan(specs)).map((plan) => new NodeProcess(plan));
    this.nodes.push(...nodes);
    return nodes as { -readonly [At in keyof Specs]: NodeProcess };
  }

  /** Gives each Pi a folder, a port and peers. */
  async plan(specs: readonly NodeSpec[]): Promise<NodePlan[]> {
    const ports = await freePorts(specs.length);
    const all = [...this.nodes.map(({ plan }) => plan.meshPort), ...ports];
    return specs.map((spec, at) => ({
      office: this,
      data: join(this.folder, spec.name),
      meshPort: ports[at] ?? 0,
      peerPorts: all.filter((port) => port !== ports[at]),
      sensors: [{ platform: "push", name: "box" }],
      ...spec,
    }));
  }

  /** Waits until the running Pis know all Pis and have the same data. */
  agreed(): Promise<number> {
    return until("all nodes have the same data", async () => {
      const running = this.nodes.filter(({ isRunning }) => isRunning);
      const meshes = await Promise.all(running.map((node) => node.get<MeshDocument>("/v1/mesh")));
      const digest = meshes[0]?.digest;
      return meshes.every((one) => one?.nodes === this.nodes.length && one.digest === digest);
    });
  }

  /** Kills all Pis and deletes the folder. */
  async remove(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.end("SIGKILL")));
    rmSync(this.folder, { recursive: true, force: true });
  }
}
