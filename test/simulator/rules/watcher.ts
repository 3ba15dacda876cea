import type { NodeId } from "#base/id";
import type { Millis } from "#base/time/time";
import type { Views } from "#hyparview/views";
import type { OverlayEffect } from "#mesh/protocol/overlay/effects";
import type { OverlayParameters } from "#mesh/protocol/overlay/parameters";
import type { Replica } from "#mesh/protocol/replica/replica";
import { EntryHistory } from "./entry-history.ts";
import { EXCHANGE_RULES } from "./exchange-rules.ts";
import { NodeHistory } from "./history.ts";
import { NEIGHBOUR_RULES } from "./neighbour-rules.ts";
import type { ViewsNow } from "./node-step.ts";
import {
  type CheckedStep,
  causeOf,
  type MeshStep,
  type RuleSource,
  type StepCause,
} from "./step.ts";
import { TREE_RULES } from "./tree-rules.ts";
import { UPKEEP_RULES } from "./upkeep-rules.ts";

/** The parts of a node that the rules look at. */
export interface Watched {
  readonly self: NodeId;
  readonly parameters: OverlayParameters;
  readonly views: Pick<Views, "active" | "passive">;
  /** Missing in tests of HyParView alone. */
  readonly mesh?: {
    readonly tree: { readonly eager: ReadonlySet<NodeId>; readonly lazy: ReadonlySet<NodeId> };
    readonly replica: Replica;
    isThrottled(origin: NodeId): boolean;
  };
}

const viewRules = rulesByCause([...NEIGHBOUR_RULES, ...UPKEEP_RULES]);
const entryRules = rulesByCause([...TREE_RULES, ...EXCHANGE_RULES]);
const NOBODY: ReadonlySet<NodeId> = new Set();

/**
 * Sees each event that goes into a node and the effects that come out, and checks the rules
 * between them. So a broken rule is found where it is broken, even if the mesh repairs the result.
 */
export class Watcher {
  private readonly history = new NodeHistory();
  private readonly entries: EntryHistory | undefined;
  private before: ViewsNow = { active: NOBODY, passive: NOBODY, eager: NOBODY, lazy: NOBODY };
  private readonly node: Watched;
  private readonly report: (rule: RuleSource, detail: string) => void;

  constructor(node: Watched, report: (rule: RuleSource, detail: string) => void) {
    this.node = node;
    this.report = report;
    this.before = this.views();
    this.entries = node.mesh && new EntryHistory(node.mesh.replica);
  }

  /** Runs one step of the node and checks it. */
  watch(
    event: CheckedStep["event"],
    nowMs: Millis,
    run: () => readonly OverlayEffect[],
  ): readonly OverlayEffect[] {
    const { history, before, entries } = this;
    const { self, parameters, mesh } = this.node;
    entries?.expect(event, before, nowMs);
    const effects = run();
    const after = this.views();
    history.begin(nowMs);
    const step: CheckedStep = { self, event, effects, nowMs, before, after, parameters, history };
    const cause = causeOf(step);
    for (const rule of viewRules(cause)) this.check(rule, rule.broken(step));
    // A node that stops no longer looks after the tree.
    if (mesh !== undefined && entries !== undefined && event.type !== "stop") {
      const { replica, isThrottled } = mesh;
      // No spread: it takes a tenth of the time of a simulation.
      const whole: MeshStep = {
        self,
        event,
        effects,
        nowMs,
        before,
        after,
        parameters,
        history,
        replica,
        isThrottled,
        entries,
      };
      for (const rule of entryRules(cause)) this.check(rule, rule.broken(whole));
      entries.add(step);
    }
    history.add(step);
    this.before = after;
    return effects;
  }

  private check(rule: RuleSource, detail: string | undefined): void {
    if (detail !== undefined) this.report(rule, detail);
  }

  private views(): ViewsNow {
    const { views, mesh } = this.node;
    const { before } = this;
    return {
      active: unchanged(before.active, views.active) ?? new Set(views.active.keys()),
      passive: unchanged(before.passive, views.passive) ?? new Set(views.passive.keys()),
      eager: unchanged(before.eager, mesh?.tree.eager ?? NOBODY) ?? new Set(mesh?.tree.eager),
      lazy: unchanged(before.lazy, mesh?.tree.lazy ?? NOBODY) ?? new Set(mesh?.tree.lazy),
    };
  }
}

/** The rules that a step with each cause can break. Checking all at each step takes far longer. */
function rulesByCause<R extends { readonly on?: readonly StepCause[] }>(
  rules: readonly R[],
): (cause: StepCause) => readonly R[] {
  const known = new Map<StepCause, readonly R[]>();
  return (cause) => {
    const found = known.get(cause) ?? rules.filter(({ on }) => on?.includes(cause) ?? true);
    known.set(cause, found);
    return found;
  };
}

/** The earlier copy, if it still has exactly these nodes. Saves most copies. */
function unchanged(
  copy: ReadonlySet<NodeId>,
  now: Pick<ReadonlyMap<NodeId, unknown>, "size" | "keys" | "has">,
): ReadonlySet<NodeId> | undefined {
  if (copy.size !== now.size) return undefined;
  for (const id of copy) if (!now.has(id)) return undefined;
  return copy;
}
