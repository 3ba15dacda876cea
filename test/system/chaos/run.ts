import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BOX } from "../../support/devices.ts";
import { Lan } from "../../support/lan.ts";
import { mountTmpfs } from "../../support/small-disks.ts";
import {
  agree,
  alarms,
  cloneAlarm,
  equivocation,
  missing,
  slotsOf,
  viewsOf,
  within,
} from "./checks.ts";
import { Dots } from "./dots.ts";
import { begin, type Office } from "./faults.ts";
import { Ledger } from "./ledger.ts";
import { Pi } from "./pi.ts";
import { type Fault, isAbrupt, isClocked, isFreezable, planRound, type RoundPlan } from "./plan.ts";
import { changeVersion, isLater } from "./versions.ts";
import { performAll } from "./workload.ts";

/** The goal is 10 s. Twelve times that, for busy machines. */
const CONVERGED_MS_MAX = 120_000;
const START_MS_MAX = 120_000;
/** A store must recover 30 s after its disk. Twice that, for busy machines. */
const RECOVERED_MS_MAX = 60_000;
/** Most memory that a node may use, twice the budget of a small office. */
const RSS_MIB_MAX = 250;
/** The later version runs from its sources, which takes this much more than the bundle. */
const SOURCES_MIB = 100;
const FDS_MAX = 200;
/** Difference between the test readings of two rounds, so that each round has a new value. */
const FRESH_STEP = 0.5;

export interface ChaosPlan {
  readonly seed: number;
  readonly nodes: number;
  readonly kinds: readonly Fault["kind"][];
  /** The folder for the logs of a round with a violation. */
  readonly logs: string;
}

export interface RoundReport {
  readonly round: number;
  readonly kinds: readonly Fault["kind"][];
  readonly lengthMs: number;
  /** From the end of the last fault until all nodes agree. */
  readonly convergedMs: number;
  /** From the start with a damaged card until all nodes agree. */
  readonly undamagedMs: number | undefined;
  readonly acknowledged: number;
  readonly rssMib: number;
  readonly fds: number;
}

/** A failed check. The message names the folder with the logs. */
export class Violation extends Error {}

/** A mesh of real nodes that goes through rounds of faults. */
export class Chaos {
  private readonly lan: Lan;
  private readonly office: Office;
  private readonly ledger = new Ledger();
  private readonly dots = new Dots();
  /** Nodes whose card was damaged in any round. They may find the damage much later. */
  private readonly damaged = new Set<number>();
  private fresh = 0;
  private readonly plan: ChaosPlan;

  constructor(plan: ChaosPlan) {
    this.plan = plan;
    mountTmpfs("/run/netns", "1m");
    mountTmpfs("/dev/shm", "16m");
    // The last host is the extra one, for a cloned card or an attacker.
    const more = { log: { format: "json" } };
    this.lan = new Lan(
      Array.from({ length: plan.nodes + 1 }, () => undefined),
      more,
    );
    const { folder, hosts } = this.lan;
    const pis = hosts.map((host) => {
      const { number } = host;
      const isVisitor = number === plan.nodes;
      return new Pi(host, folder, {
        disk: isFreezable(number) && !isVisitor ? "freezable" : "memory",
        clock: isClocked(number) && !isVisitor ? "ours" : "true",
      });
    });
    const [visitor] = pis.splice(plan.nodes);
    if (visitor === undefined) throw new Error("the extra host is missing");
    visitor.host.membership = "own";
    const secretFile = join(folder, "root.pem");
    writeFileSync(secretFile, this.lan.office.root.privateKeyPem, { mode: 0o600 });
    this.office = { pis, visitor, secretFile, dots: this.dots };
  }

  get dotCount(): number {
    return this.dots.size;
  }

  async start(): Promise<void> {
    for (const pi of this.office.pis) {
      pi.startAgent();
      pi.host.start();
    }
    const tookMs = await within(START_MS_MAX, () => agree(this.office.pis));
    if (tookMs === undefined)
      await this.fail(-1, undefined, ["the nodes did not agree after the start"]);
    for (const { host } of this.office.pis) await host.change(host.devices(BOX));

    const { token } = await (this.office.pis[0] as Pi).host.createToken();
    for (const pi of [...this.office.pis, this.office.visitor]) pi.token = token;
    if ((await within(START_MS_MAX, () => agree(this.office.pis))) === undefined) {
      await this.fail(-1, undefined, ["the nodes did not agree after the token was created"]);
    }
  }

  async stop(): Promise<void> {
    const all = [...this.office.pis, this.office.visitor];
    for (const pi of all) pi.thaw();
    await Promise.all(all.map(({ host }) => host.kill("SIGKILL")));
    for (const pi of all) pi.stop();
    await this.lan.remove();
  }

  /** Runs one round and all checks. Throws a Violation. */
  async round(round: number, isOver: () => boolean): Promise<RoundReport | undefined> {
    const { pis } = this.office;
    const plan = planRound(this.plan.seed, round, this.plan);
    for (const { host } of pis) host.log = "";
    if (!(await this.settleVersions(plan))) {
      await this.fail(round, plan, ["no agreement after a node properly changed its version"]);
    }
    const undamagedMs = await this.damageCards(plan);
    const healed = this.applyFaults(plan, isOver).then(() => performance.now());
    const written = performAll(plan, pis, this.ledger, isOver);
    const [healedMs] = await Promise.all([healed, written]);
    if (isOver()) return undefined;
    if ((await within(CONVERGED_MS_MAX, () => agree(pis))) === undefined) {
      await this.fail(round, plan, [
        `no agreement ${CONVERGED_MS_MAX / 1_000} s after the end of all faults`,
      ]);
    }
    const convergedMs = performance.now() - healedMs;
    const before = this.ledger.acknowledged;
    await this.check(round, plan);
    const footprints = pis.map((pi) => pi.footprint());
    return {
      round,
      kinds: plan.faults.map(({ kind }) => kind),
      lengthMs: plan.lengthMs,
      convergedMs,
      undamagedMs,
      acknowledged: before,
      rssMib: Math.max(...footprints.map((one) => one?.rssMib ?? 0)),
      fds: Math.max(...footprints.map((one) => one?.fds ?? 0)),
    };
  }

  /**
   * Changes versions for the round: one newer node or none. Stops nodes properly, to lose nothing.
   */
  private async settleVersions({ later }: RoundPlan): Promise<boolean> {
    const { pis } = this.office;
    const changing = pis.filter((pi, node) => isLater(pi) !== (node === later));
    await Promise.all(changing.map((pi) => changeVersion(pi, "SIGTERM", this.dots)));
    if (changing.length === 0) return true;
    return (await within(CONVERGED_MS_MAX, () => agree(pis))) !== undefined;
  }

  /**
   * Damages cards at the start of the round, while the other nodes have all acknowledged writes,
   * and waits until all agree. Otherwise a node that lost its data could accept a write before it
   * has the old value back, and the old value could win.
   */
  private async damageCards({ faults }: RoundPlan): Promise<number | undefined> {
    const damages = faults.filter(({ kind }) => kind === "corrupt");
    for (const { node } of damages) this.damaged.add(node);
    await Promise.all(damages.map((fault) => begin(fault, this.office)));
    if (damages.length === 0) return undefined;
    return within(CONVERGED_MS_MAX, () => agree(this.office.pis));
  }

  /** Starts and ends each fault at its time. */
  private async applyFaults({ faults, lengthMs }: RoundPlan, isOver: () => boolean): Promise<void> {
    const startMs = performance.now();
    const reach = (ms: number) =>
      within(ms + 1, () => isOver() || performance.now() - startMs >= ms);
    await Promise.all(
      faults
        .filter(({ kind }) => kind !== "corrupt")
        .map(async (fault) => {
          await reach(fault.beginMs);
          if (isOver()) return;
          const active = await begin(fault, this.office);
          await reach(fault.endMs);
          await active.end();
        }),
    );
    // Until then the last write is sent.
    await reach(lengthMs);
  }

  private async check(round: number, plan: RoundPlan): Promise<void> {
    const { pis } = this.office;
    const found: string[] = [];
    const mayLose = (node: number) =>
      plan.faults.some((fault) => fault.node === node && isAbrupt(fault)) &&
      this.ledger.lastProcess(`reading/${node}`) !== pis[node]?.host.pid;
    const excused = new Set([...pis.keys()].filter(mayLose));
    let settled: ReadonlyMap<string, number> | undefined;
    for (const pi of pis) {
      const held = await this.slots(pi);
      if (held === undefined) found.push(`${pi.name} does not answer`);
      else found.push(...missing(pi.name, held, this.ledger, excused));
      settled ??= held;
    }
    this.ledger.settle((key) => settled?.get(key));
    const alarmed = async () => (await Promise.all(pis.map(cloneAlarm))).filter(Boolean);
    const noAlarmMs = await within(CONVERGED_MS_MAX, async () => (await alarmed()).length === 0);
    if (noAlarmMs === undefined) found.push(...(await alarmed()).map(String));
    if (!plan.faults.some(({ kind }) => kind === "clone")) found.push(...alarms(pis, "a clone"));
    found.push(
      ...alarms(
        pis.filter((_, node) => !this.damaged.has(node)),
        "damage",
      ),
    );
    found.push(...(await Promise.all(pis.map(equivocation))).filter((one) => one !== undefined));
    found.push(...this.dots.violations);
    for (const pi of pis) {
      if (!pi.host.isRunning) found.push(`${pi.name} ended unexpectedly`);
      const { rssMib, fds } = pi.footprint() ?? { rssMib: 0, fds: 0 };
      const limitMib = RSS_MIB_MAX + (isLater(pi) ? SOURCES_MIB : 0);
      if (rssMib > limitMib) found.push(`${pi.name} uses ${Math.round(rssMib)} MiB`);
      if (fds > FDS_MAX) found.push(`${pi.name} has ${fds} files open`);
    }
    found.push(...(await this.stillWorks()));
    if (found.length > 0) await this.fail(round, plan, found);
  }

  private async slots(pi: Pi): Promise<ReadonlyMap<string, number> | undefined> {
    let held: ReadonlyMap<string, number> | undefined;
    await within(START_MS_MAX, async () => {
      held = await slotsOf(pi);
      return held !== undefined;
    });
    return held;
  }

  /** Checks that each node accepts a reading and all nodes receive it. */
  private async stillWorks(): Promise<readonly string[]> {
    const { pis } = this.office;
    this.fresh = (this.fresh + 1) % 20;
    const value = 18 + this.fresh * FRESH_STEP;
    const reading = { sensor: "box", kind: "temperature", value };
    for (const pi of pis) {
      let answer = "";
      const tookMs = await within(RECOVERED_MS_MAX, async () => {
        const { status, text } = await pi.ask("POST", "/v1/readings", reading);
        answer = `${status} ${text}`;
        return status === 202;
      });
      if (tookMs === undefined) return [`${pi.name} refuses a reading after the round: ${answer}`];
    }
    const isEverywhere = async () => {
      const held = await Promise.all(pis.map(slotsOf));
      return held.every((one) => pis.every((_, at) => one?.get(`reading/${at}`) === value));
    };
    const spread = await within(CONVERGED_MS_MAX, isEverywhere);
    if (spread === undefined) return [`the reading ${value} did not reach all nodes`];
    const agreed = await within(CONVERGED_MS_MAX, () => agree(pis));
    if (agreed === undefined) return ["no agreement after the round's last readings"];
    for (const node of pis.keys()) {
      const operation = { does: "reading", slot: node, node, value, atMs: 0 } as const;
      this.ledger.note({ operation, outcome: "acknowledged" });
    }
    this.ledger.settle(() => value);
    return [];
  }

  private async fail(
    round: number,
    plan: RoundPlan | undefined,
    found: readonly string[],
  ): Promise<never> {
    const { pis, visitor } = this.office;
    const name = `watercooler-chaos-${this.plan.seed}-${round}-`;
    const folder = mkdtempSync(join(this.plan.logs, name));
    for (const { name, host } of [...pis, visitor]) {
      writeFileSync(join(folder, `${name}.log`), host.log);
    }
    const shown = [...found, ...(await viewsOf(pis)), JSON.stringify(plan, undefined, 2)];
    writeFileSync(join(folder, "what.txt"), `${shown.join("\n")}\n`);
    const faults = plan?.faults.map(({ kind, node }) => `${kind} pi-${node}`).join(", ");
    throw new Violation(
      [`round ${round} (${faults}):`, ...found, `The logs are in ${folder}`].join("\n  "),
    );
  }
}
