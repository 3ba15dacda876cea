import { shortId } from "#base/id";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { Peer } from "#mesh/protocol/overlay/messages";
import { LATE_MS } from "./history.ts";
import { type CheckedStep, type Rule, received, sent, sentTo } from "./step.ts";

const SHUFFLE = "HyParView, passive view (shuffle)";
const KEEP_ALIVE = "docs/internals/protocol.md, keep-alive";

/** Timers vary by up to a fifth, so that nodes do not act at the same time. */
const VARIED = 1.2;

const seconds = (spanMs: Millis) => `${(spanMs / SECOND_MS).toFixed(1)} s`;

/** The last of these peers must be in a view: each new one may replace an older one. */
function forgotten({ self, after }: CheckedStep, peers: readonly { readonly id: typeof self }[]) {
  const last = peers.filter(({ id }) => id !== self).at(-1)?.id;
  return last && !after.active.has(last) && !after.passive.has(last) ? last : undefined;
}

/**
 * The peers that left the reserve for others, although one of those that the other node got instead
 * is still there. Peers that this message names again do not count.
 */
function lostTooEarly(
  { before, after }: CheckedStep,
  given: readonly Peer[],
  named: readonly Peer[],
): string | undefined {
  const isNamed = (id: string) => named.some((peer) => peer.id === id);
  const isGiven = (id: string) => given.some((peer) => peer.id === id);
  const spare = given.find(({ id }) => after.passive.has(id) && !isNamed(id));
  if (spare === undefined) return undefined;
  const id = [...before.passive].find(
    (one) => !after.passive.has(one) && !after.active.has(one) && !isGiven(one),
  );
  return id && `${shortId(id)} was replaced instead of ${shortId(spare.id)}`;
}

/** What a node does again and again: shuffles, pings, closing connections. */
export const UPKEEP_RULES: readonly Rule[] = [
  {
    name: "a node shuffles regularly, with a neighbour",
    source: SHUFFLE,
    on: ["wake"],
    broken: (step) => {
      const { before, after, history, nowMs, parameters } = step;
      const [shuffle] = sent(step, "shuffle");
      if (shuffle !== undefined) {
        if (!before.active.has(shuffle.to)) return "the receiver is no neighbour";
        const { ttl, origin, peers } = shuffle.message;
        const most = parameters.shuffleActive + parameters.shufflePassive;
        if (origin.id !== step.self || ttl !== parameters.shuffleTtl) return `TTL ${ttl}`;
        const known = Math.min(after.active.size - 1, parameters.shuffleActive);
        const spare = Math.min(after.passive.size, parameters.shufflePassive);
        const isWhole = peers.length <= most && peers.length >= known + spare;
        return isWhole ? undefined : `it names ${peers.length} peers`;
      }
      if (after.active.size === 0) return undefined;
      const { doneMs } = history;
      const spanMs = history.since(nowMs, doneMs.get("shuffle"), doneMs.get("no neighbour"));
      const isQuiet = (doneMs.get("change") ?? 0) <= (doneMs.get("shuffle") ?? -1);
      // The first pause can be half as long again.
      const pauseMs = isQuiet ? parameters.quietMsMax : 1.5 * parameters.shuffleMs;
      const mostMs = VARIED * pauseMs + LATE_MS;
      return spanMs > mostMs ? `none for ${seconds(spanMs)}` : undefined;
    },
  },
  {
    name: "a SHUFFLE goes one hop further, or its last receiver answers the sender",
    source: SHUFFLE,
    on: ["shuffle"],
    broken: (step) => {
      const walk = received(step, "shuffle");
      if (walk === undefined || walk.message.origin.id === step.self) return undefined;
      const { origin, peers } = walk.message;
      const ttl = Math.min(walk.message.ttl, step.parameters.shuffleTtl) - 1;
      const { active } = step.before;
      const next = [...active].filter((id) => id !== walk.from && id !== origin.id);
      if (ttl > 0 && active.size > 1 && next.length > 0) {
        const hops = sent(step, "shuffle");
        const [hop] = hops;
        const isRight = hop?.message.ttl === ttl && hop.message.origin.id === origin.id;
        return isRight && hops.length === 1 && next.includes(hop.to) ? undefined : "it ended early";
      }
      const { history, effects } = step;
      const isDialled = effects.some((one) => one.type === "dial" && one.peer.id === origin.id);
      const isAnswered = isDialled || sentTo(step, "shuffle-reply", origin.id) !== undefined;
      if (!isAnswered && !history.dialling.has(origin.id)) return "the sender got no answer";
      const id = forgotten(step, [origin, ...peers]);
      return id && `${shortId(id)} did not enter the reserve`;
    },
  },
  {
    name: "the peers of a SHUFFLE reply enter the reserve",
    source: SHUFFLE,
    on: ["shuffle-reply"],
    broken: (step) => {
      const id = forgotten(step, received(step, "shuffle-reply")?.message.peers ?? []);
      return id && `${shortId(id)} did not`;
    },
  },
  {
    name: "a SHUFFLE exchanges as many peers, and they replace each other in a full reserve",
    source: SHUFFLE,
    on: ["shuffle", "shuffle-reply"],
    broken: (step) => {
      const reply = received(step, "shuffle-reply");
      if (reply !== undefined) {
        return lostTooEarly(step, step.history.shuffled, reply.message.peers);
      }
      const shuffle = received(step, "shuffle")?.message;
      const answer = shuffle && sentTo(step, "shuffle-reply", shuffle.origin.id);
      if (shuffle === undefined || answer === undefined) return undefined;
      const most = Math.min(step.before.passive.size, shuffle.peers.length + 1);
      if (answer.peers.length < most) return `the answer names ${answer.peers.length} peers`;
      return lostTooEarly(step, answer.peers, [shuffle.origin, ...shuffle.peers]);
    },
  },
  {
    name: "a PING is answered, and its sender becomes a neighbour or gets a DISCONNECT",
    source: KEEP_ALIVE,
    on: ["ping"],
    broken: (step) => {
      const ping = received(step, "ping");
      if (ping === undefined) return undefined;
      const isTold = sentTo(step, "disconnect", ping.from) !== undefined;
      if (!step.after.active.has(ping.from)) return isTold ? undefined : "the view stays one-sided";
      const isAnswered = sentTo(step, "pong", ping.from)?.nonce === ping.message.nonce;
      return isAnswered ? undefined : "no PONG with its number";
    },
  },
  {
    name: "a quiet neighbour is pinged, and each one now and then",
    source: KEEP_ALIVE,
    on: ["wake"],
    broken: ({ before, after, history, nowMs, parameters }) => {
      const { pingMs, pingAnywayMs } = parameters;
      for (const id of after.active) {
        if (!before.active.has(id)) continue;
        const { heardMs, pingedMs } = history;
        const quietMs = history.since(nowMs, heardMs.get(id), pingedMs.get(id));
        const spanMs = history.since(nowMs, pingedMs.get(id));
        const mostMs = pingAnywayMs + 3 * VARIED * pingMs + LATE_MS;
        if (quietMs > 2 * VARIED * pingMs + LATE_MS || spanMs > mostMs) {
          return `${shortId(id)} got none for ${seconds(spanMs)}`;
        }
      }
      return undefined;
    },
  },
  {
    name: "a silent neighbour is dropped and its connection closed, one that speaks is not",
    source: KEEP_ALIVE,
    on: ["wake"],
    broken: ({ before, after, effects, history, nowMs, parameters }) => {
      const { silentMs, pingMs } = parameters;
      const mostMs = silentMs + VARIED * pingMs + LATE_MS;
      for (const id of before.active) {
        const quietMs = history.since(nowMs, history.heardMs.get(id));
        if (after.active.has(id)) {
          if (quietMs > mostMs) return `${shortId(id)} was silent for ${seconds(quietMs)}`;
          continue;
        }
        if (!history.isSilent(id, silentMs, nowMs)) return `${shortId(id)} was not silent`;
        const isClosed = effects.some((one) => one.type === "close" && one.peer === id);
        if (!isClosed) return `the connection to ${shortId(id)} stays open`;
      }
      return undefined;
    },
  },
  {
    name: "a connection that is not needed is closed, the connection of a neighbour stays",
    source: "docs/internals/protocol.md",
    broken: ({ event, after, effects, history, nowMs, parameters }) => {
      const isBanned = effects.some((one) => one.type === "misbehaved" && one.fault === "banned");
      const closed = effects.find((one) => one.type === "close" && after.active.has(one.peer));
      if (closed !== undefined && !isBanned) return "the connection of a neighbour was closed";
      if (event.type !== "wake") return undefined;
      const isClosed = (id: string) =>
        effects.some((one) => one.type === "close" && one.peer === id);
      const mostMs = parameters.idleConnectionMs + parameters.requestMs + 2 * LATE_MS;
      for (const id of history.connections) {
        if (after.active.has(id) || isClosed(id)) continue;
        const idleMs = history.since(nowMs, history.usedMs.get(id));
        if (idleMs > mostMs) return `a connection was idle for ${seconds(idleMs)}`;
      }
      return undefined;
    },
  },
];
