import { type Check, healthCheck, type Service } from "../../base/service.ts";
import { SECOND_MS } from "../../base/time/time.ts";
import type { FeatureContext } from "../../feature/feature.ts";
import { recoveryKeyTable } from "../../feature/writers.ts";
import { INCARNATION_KEY } from "../../mesh/protocol/replica/incarnation-start.ts";
import type { OriginState } from "../../mesh/protocol/replica/origin-state.ts";
import { ONLY } from "../../mesh/tables/keys.ts";
import { contactCheck, offlineNodes } from "./contact.ts";
import { type Attention, type NodeView, nodeName } from "./nodes.ts";
import { DETAIL_LENGTH_MAX, PROBLEMS_MAX, problemsTable } from "./tables.ts";

const OFFLINE = {
  lost: "lost contact: check its power and network",
  stopped: "it was stopped: start it again, or remove it",
};
const UNSAVED = {
  about: "recovery-key",
  detail: "the recovery key is still on this Pi: the owner has to save it and confirm that",
};

/** Adds to each node what needs attention: it is offline or old, or it reported a problem. */
export function withAttention(
  { replica, self, clock }: Pick<FeatureContext, "replica" | "self" | "clock">,
  nodes: readonly NodeView[],
  notesOn: (offline: OriginState) => readonly Attention[],
): readonly NodeView[] {
  const living = nodes.filter(({ state }) => state === "alive");
  const newest = living.map(({ version }) => version).reduce(newerVersion, "");
  const recovery = recoveryKeyTable.row(replica, ONLY);
  const holder = recovery?.value === "saved" ? undefined : recovery?.by;
  return nodes.map((node) => {
    if (node.state !== "alive") {
      const detail = OFFLINE[node.state];
      const state = replica.state(node.id);
      const notes = state === undefined ? [] : notesOn(state);
      return { attention: [{ about: "offline", detail }, ...notes], ...node };
    }
    const detail = `${node.version} is older than ${newest} on other Pis: update it`;
    const isOld = newerVersion(node.version, newest) !== node.version;
    const old = isOld ? [{ about: "version", detail }] : [];
    const problems = problemsTable.get(replica, node.id, ONLY)?.problems ?? [];
    const failed = problems.map(({ check, detail }) => ({ about: check, detail }));
    const contact = node.id === self ? contactCheck(replica, self, clock.monotonicMs()) : undefined;
    if (contact?.state === "degraded") failed.unshift({ about: "contact", detail: contact.detail });
    const reminder = node.id === holder ? [UNSAVED] : [];
    return { attention: [...failed, ...old, ...reminder], ...node };
  });
}

/** The newer one, or the first if they are equal. Compares the numbers, part by part. */
function newerVersion(left: string, right: string): string {
  if (left === right) return left;
  const [ours, theirs] = [left, right].map((version) => version.split(/\D+/).map(Number));
  for (let at = 0; at < Math.max(ours?.length ?? 0, theirs?.length ?? 0); at++) {
    const difference = (ours?.[at] ?? 0) - (theirs?.[at] ?? 0);
    if (difference !== 0) return difference > 0 ? left : right;
  }
  return left;
}

/** How often to look for problems. Short ones are not worth a message to all nodes. */
const CHECK_MS = 15 * SECOND_MS;

/** New settings have failed by then, for example because a broker refuses the password. A guess. */
const AFTER_CHANGE_MS = 2 * SECOND_MS;

/** Tells the other nodes which of this node's health checks fail. */
export class ProblemReport implements Service {
  private written: string | undefined;

  constructor(private readonly context: FeatureContext) {}

  start(): void {
    this.context.mesh.every(CHECK_MS, () => this.write());
  }

  /** Looks for problems sooner than usual, after a change of the settings. */
  checkSoon(): void {
    this.context.mesh.every(AFTER_CHANGE_MS, () => {
      this.write();
      return "stop";
    });
  }

  /** Two builds can have one version number. Data that this one doesn't know tells them apart. */
  private versionCheck(): Check {
    const { replica, self, mesh, clock } = this.context;
    const ignored = [self, ...offlineNodes(replica, self, clock.monotonicMs())];
    const isUnknown = (table: string) => table !== INCARNATION_KEY && !mesh.tables.of(table);
    const newer = [...replica.origins()].find(
      ({ origin, keys }) => !ignored.includes(origin) && keys.names().some(isUnknown),
    );
    const name = newer && nodeName(replica, newer.origin);
    return healthCheck("version", name && `it can't read some data of ${name}: update it`, "");
  }

  private write(): void {
    const failed = [...this.context.health(), this.versionCheck()]
      // The others would read about a lost contact only when it is back.
      // Devices publish their own problems.
      .filter(({ name, state }) => state === "degraded" && !["contact", "devices"].includes(name));
    const names = failed.slice(PROBLEMS_MAX - 1).map(({ name }) => name);
    const more = healthCheck(
      "more",
      `run watercooler status on this Pi for: ${names.join(", ")}`,
      "",
    );
    const problems = (names.length > 1 ? failed.with(PROBLEMS_MAX - 1, more) : failed)
      .slice(0, PROBLEMS_MAX)
      .map(({ name, detail }) => ({ check: name, detail: detail.slice(0, DETAIL_LENGTH_MAX) }));
    // Numbers in a text may change all the time.
    const essence = JSON.stringify(problems).replace(/\d+/g, "0");
    if (essence === this.written) return;
    this.written = essence;
    if (problems.length === 0) problemsTable.delete(this.context, ONLY);
    else problemsTable.set(this.context, ONLY, { problems });
  }
}
