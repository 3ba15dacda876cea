import { equalBytes } from "#base/bytes/bytes";
import { shortId } from "#base/id";
import { SECOND_MS } from "#base/time/time";
import { compareDots, NO_DOT } from "#mesh/protocol/replica/entry";
import { type MeshRule, type MeshStep, received, sent, sentTo } from "./step.ts";

const SOURCE = "Demers and others, section 1.3; docs/internals/protocol.md, anti-entropy";
/** A node may wait this long after one VECTOR before it sends the next. */
const VECTOR_PAUSE_MS = 500;

/** Whether the node sends a VECTOR now, or sent one a moment ago. */
function isAsking(step: MeshStep): boolean {
  const lastMs = step.history.doneMs.get("vector") ?? Number.NEGATIVE_INFINITY;
  return sent(step, "vector").length > 0 || step.nowMs < lastMs + VECTOR_PAUSE_MS;
}

/** How a node finds and gets what it missed. */
export const EXCHANGE_RULES: readonly MeshRule[] = [
  {
    name: "a node compares its state with each new neighbour, and regularly with one of them",
    source: SOURCE,
    broken: (step) => {
      const { event, before, after, history, nowMs, parameters } = step;
      for (const id of after.active === before.active ? [] : after.active) {
        const isTold = before.active.has(id) || sentTo(step, "digest", id) !== undefined;
        if (!isTold) return `${shortId(id)} is new and got no DIGEST`;
      }
      if (event.type !== "wake" || after.active.size === 0) return undefined;
      if (sent(step, "digest").length > 0) return undefined;
      const { doneMs } = history;
      const spanMs = history.since(nowMs, doneMs.get("digest"), doneMs.get("no neighbour"));
      const seconds = Math.round(spanMs / SECOND_MS);
      return spanMs > 2 * parameters.syncMs ? `no DIGEST for ${seconds} s` : undefined;
    },
  },
  {
    name: "a DIGEST is answered with a VECTOR if the states differ, else with nothing",
    source: SOURCE,
    on: ["digest"],
    broken: (step) => {
      const digest = received(step, "digest");
      if (digest === undefined) return undefined;
      const isEqual = equalBytes(digest.message.digest, step.replica.digest());
      const answer = sentTo(step, "vector", digest.from);
      if (isEqual) return answer === undefined ? undefined : "the states are equal";
      step.history.owedVectors.set(digest.from, "both-ways");
      const isFine = answer === undefined ? isAsking(step) : answer.exchange === "both-ways";
      return isFine ? undefined : "no VECTOR for both ways";
    },
  },
  {
    name: "a VECTOR is answered with all that the peer lacks",
    source: SOURCE,
    on: ["vector"],
    broken: (step) => {
      const vector = received(step, "vector");
      if (vector === undefined) return undefined;
      const theirs = new Map(vector.message.rows.map((row) => [row.origin, row.position]));
      const deltas = sent(step, "delta").map(({ message }) => message);
      if (deltas.at(-1)?.rest === "more") return undefined;
      for (const state of step.replica.origins()) {
        const from = theirs.get(state.origin) ?? NO_DOT;
        if (compareDots(state.position(), from) <= 0) continue;
        const entries = deltas.filter(({ origin }) => origin === state.origin);
        if (entries.length === 0) return `nothing of ${shortId(state.origin)}`;
      }
      return undefined;
    },
  },
  {
    name: "a node asks back if the sender of a VECTOR has more",
    source: SOURCE,
    on: ["vector"],
    broken: (step) => {
      const vector = received(step, "vector");
      if (vector?.message.exchange !== "both-ways") return undefined;
      const { replica } = step;
      const more = vector.message.rows.find(({ origin, position }) => {
        const own = replica.state(origin)?.position() ?? NO_DOT;
        return !replica.isRetired(origin) && compareDots(position, own) > 0;
      });
      if (more === undefined) return undefined;
      const { owedVectors } = step.history;
      if (!owedVectors.has(vector.from)) owedVectors.set(vector.from, "one-way");
      return isAsking(step) ? undefined : `about ${shortId(more.origin)}`;
    },
  },
  {
    name: "a VECTOR that had to wait is sent after the pause",
    source: SOURCE,
    on: ["wake"],
    broken: (step) => {
      const [peer] = step.history.owedVectors.keys();
      return peer === undefined || isAsking(step) ? undefined : `${shortId(peer)} still waits`;
    },
  },
];
