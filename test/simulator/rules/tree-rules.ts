import { type NodeId, shortId } from "#base/id";
import { SECOND_MS } from "#base/time/time";
import { nameOf } from "./entry-history.ts";
import { LATE_MS } from "./history.ts";
import { type MeshRule, type MeshStep, received, sent, sentTo } from "./step.ts";

const EAGER = "Plumtree, eager push";
const LAZY = "Plumtree, lazy push and repair";
const OURS = "docs/internals/papers.md, differences from Plumtree";

/** An announced entry is waited for at most this long before it is asked for. */
const WAIT_MS_MAX = 1.5 * SECOND_MS;
const ROUND_MAX = 255;

/** The names of the entries that the node sent to each peer in this step. */
function pushed(step: MeshStep): ReadonlyMap<NodeId, ReadonlySet<string>> {
  const all = new Map<NodeId, Set<string>>();
  for (const { to, message } of sent(step, "gossip")) {
    const names = message.broadcasts.map(({ entry }) => nameOf(entry));
    all.set(to, new Set([...(all.get(to) ?? []), ...names]));
  }
  return all;
}

/** How a new entry reaches all nodes. */
export const TREE_RULES: readonly MeshRule[] = [
  {
    name: "each neighbour is either eager or lazy, and a new one is eager",
    source: EAGER,
    broken: ({ before, after: { active, eager, lazy } }) => {
      for (const id of active) {
        if (eager.has(id) === lazy.has(id)) return `${shortId(id)} is both or neither`;
        if (!before.active.has(id) && lazy.has(id)) return `${shortId(id)} is new and lazy`;
      }
      return eager.size + lazy.size > active.size
        ? "the tree has a connection to nobody"
        : undefined;
    },
  },
  {
    name: "a new entry goes to all eager neighbours at the end of the turn",
    source: EAGER,
    on: ["wake", "flush"],
    broken: (step) => {
      const { event, entries, nowMs, history } = step;
      if (event.type === "wake" && entries.written.length > 0 && entries.eager.size > 0) {
        const isLate = history.since(nowMs, entries.writtenMs) > LATE_MS;
        return isLate ? "an own entry was not sent" : undefined;
      }
      if (event.type !== "flush") return undefined;
      const all = pushed(step);
      for (const { entry, from } of entries.delivered(step)) {
        for (const id of entries.eager) {
          if (from.has(id) || all.get(id)?.has(nameOf(entry))) continue;
          return `${shortId(id)} did not get ${entry.key} of ${shortId(entry.origin)}`;
        }
      }
      return undefined;
    },
  },
  {
    name: "an entry goes neither back to its sender nor to lazy neighbours, and counts its hops",
    source: EAGER,
    on: ["flush"],
    broken: (step) => {
      const { entries } = step;
      for (const { to, message } of sent(step, "gossip")) {
        for (const { entry, round } of message.broadcasts) {
          const name = nameOf(entry);
          const seen = entries.seen.get(name);
          if (seen === undefined || entries.grafted.get(to)?.has(name)) continue;
          if (entries.lazy.has(to)) return `${shortId(to)} is lazy and got ${entry.key}`;
          if (seen.from.has(to) && seen.from.size === 1) return `${entry.key} went back`;
          const isRight = [...seen.rounds].some((one) => Math.min(one + 1, ROUND_MAX) === round);
          if (!isRight) return `${entry.key} is sent with hop ${round}`;
        }
      }
      return undefined;
    },
  },
  {
    name: "a new entry is announced to all lazy neighbours",
    source: LAZY,
    on: ["wake"],
    broken: ({ entries, parameters, nowMs, history }) => {
      const mostMs = 1.25 * parameters.ihaveSettledMs + LATE_MS;
      for (const [id, names] of entries.owed) {
        const [oldestMs] = names.values();
        if (oldestMs !== undefined && history.since(nowMs, oldestMs) > mostMs) {
          return `${shortId(id)} got no IHAVE`;
        }
      }
      return undefined;
    },
  },
  {
    name: "an announced entry that does not come is asked for with GRAFT",
    source: LAZY,
    on: ["wake"],
    broken: ({ after, entries, replica, nowMs, history, isThrottled }) => {
      for (const missing of entries.missing.values()) {
        const { announcement, by, atMs, isDone } = missing;
        if (history.since(nowMs, atMs) <= WAIT_MS_MAX + LATE_MS) return undefined;
        if (isDone) continue;
        missing.isDone = true;
        const { origin, dot } = announcement;
        const isHere = replica.state(origin)?.knows(dot) === true || replica.isRetired(origin);
        if (isHere || isThrottled(origin) || ![...by].some((id) => after.active.has(id))) continue;
        return `nobody was asked for number ${dot.seq} of ${shortId(origin)}`;
      }
      return undefined;
    },
  },
  {
    name: "a GRAFT makes the connection eager, and its sender gets what it wants",
    source: LAZY,
    on: ["graft", "flush"],
    broken: (step) => {
      const { before, after, entries, event, replica } = step;
      const from = received(step, "graft")?.from;
      if (from !== undefined && before.active.has(from) && !after.eager.has(from)) {
        return `the connection to ${shortId(from)} stays lazy`;
      }
      if (event.type !== "flush") return undefined;
      const all = pushed(step);
      for (const [id, names] of entries.grafted) {
        for (const name of after.active.has(id) ? names : []) {
          const entry = entries.announced.has(name) ? entries.seen.get(name)?.entry : undefined;
          if (entry === undefined || all.get(id)?.has(name)) continue;
          const isHeld = replica.state(entry.origin)?.heldAt(entry.key, entry.dot) !== undefined;
          if (isHeld) return `${shortId(id)} did not get ${entry.key}`;
        }
      }
      return undefined;
    },
  },
  {
    name: "a PRUNE makes the connection lazy, except the last eager one",
    source: `Plumtree, PRUNE; ${OURS}`,
    on: ["prune"],
    broken: (step) => {
      const from = received(step, "prune")?.from;
      if (from === undefined || !step.before.eager.has(from)) return undefined;
      if (step.before.eager.size > 1)
        return step.after.lazy.has(from) ? undefined : "it stays eager";
      const isRestored = sentTo(step, "graft", from) !== undefined && step.after.eager.has(from);
      return isRestored ? undefined : "no eager connection is left";
    },
  },
  {
    name: "a PRUNE is sent after several duplicates, rarely, and not over the last eager connection",
    source: OURS,
    broken: (step) => {
      const { event, after, entries, nowMs, parameters, history } = step;
      for (const { to } of sent(step, "prune")) {
        // The tree counts the known entries of one origin in a message once. So there are at least
        // as many entries.
        const most = entries.pushed.get(to) ?? 0;
        if (most < parameters.pruneAfter) return `after at most ${most} duplicates`;
        if (after.eager.size === 0) return "no eager connection is left";
        if (nowMs - entries.prunedMs < 0.5 * parameters.pruneMs) return "two in a short time";
      }
      if (event.type !== "wake") return undefined;
      const [sinceMs] = entries.uselessMs.values();
      const isMissing = sinceMs !== undefined && history.since(nowMs, sinceMs) > LATE_MS;
      return isMissing ? "none after many duplicates" : undefined;
    },
  },
  {
    name: "when an eager connection breaks, all lazy connections become eager at once",
    source: OURS,
    broken: (step) => {
      const { before, after } = step;
      if (before.active === after.active) return undefined;
      const isBroken = [...before.eager].some((id) => !after.active.has(id));
      if (!isBroken) return undefined;
      const id = [...before.lazy].find(
        (one) => after.active.has(one) && !(after.eager.has(one) && sentTo(step, "graft", one)),
      );
      return id && `the connection to ${shortId(id)} stays lazy`;
    },
  },
];
