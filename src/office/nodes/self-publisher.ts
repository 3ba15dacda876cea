// Publishes this node's name, addresses, connections and heartbeat, and announces when it stops.
// `contact.ts` uses these rows to decide which Pis are online. A Pi has one row in each of these
// tables, whose key is `ONLY`.
//
// It also notifies open dashboards when another Pi goes offline. That happens through a timeout, so
// there is no new entry that would update them.

import { equalBytes } from "#base/bytes/bytes";
import type { Service } from "#base/service";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import type { FeatureContext } from "#feature/feature";
import { SELDOM_FLUSH_MS } from "#mesh/persistence";
import { ONLY } from "#mesh/tables/keys";
import type { SettingsHash } from "./agreement.ts";
import { assumeContact, unreachedNodes } from "./contact.ts";
import type { NodeNaming } from "./naming.ts";
import { ALIVE_MS, aliveTable, connectionsTable, nodeTable } from "./tables.ts";

/** How often to check whether this node's own records are still true. */
const CHECK_MS = 2 * SECOND_MS;
/** Changes of connections within this time are handled together. */
const GATHER_MS = 250;
/**
 * After a change of the settings, every Pi publishes a new hash of them, so that the Pis can check
 * that they agree. Each Pi waits this long, times the number of Pis, between such writes. That
 * limits the whole office to 20 hashes per second.
 */
const HASH_PAUSE_MS = 50;
/** After this node starts, recently heard Pis are assumed to be in contact for this long. */
const START_GRACE_MS = 3 * SECOND_MS;
/**
 * Covers two heartbeat intervals, plus the time for which saving heartbeats can be delayed. After a
 * crash, the SD card lacks the heartbeats of that time.
 */
const RECENTLY_HEARD_MS = 2 * ALIVE_MS + SELDOM_FLUSH_MS;

export class SelfPublisher implements Service {
  /** The last row that `writeNode` wrote, as JSON. */
  private writtenNode = "";
  /** Keeps unstable connections from flooding the office: 8 writes, then one in four seconds. */
  private readonly connectionWrites = new TokenBucket(1 / 4, 8);
  /** The wall clock minus the monotonic clock, at the last check. */
  private clockOffsetMs: number | undefined;
  /** The IDs of the Pis that were offline at the last poll, joined with commas. */
  private offline = "";
  private cancelPoll: (() => void) | undefined;
  private isStopped = false;
  private readonly context: FeatureContext;
  private readonly naming: NodeNaming;
  private readonly settingsHash: SettingsHash;

  constructor(context: FeatureContext, naming: NodeNaming, settingsHash: SettingsHash) {
    this.context = context;
    this.naming = naming;
    this.settingsHash = settingsHash;
  }

  start(): void {
    const { mesh, replica, clock } = this.context;
    const nowMs = clock.monotonicMs();
    for (const node of replica.origins()) {
      if (nowMs - node.lastHeardMs < RECENTLY_HEARD_MS)
        assumeContact(replica, node, nowMs + START_GRACE_MS);
    }

    this.writeNode();
    mesh.every(CHECK_MS, () => this.check());
    mesh.onOverlay(() => this.pollSoon());
    mesh.onEntries((entries) => {
      if (entries.some(({ key }) => connectionsTable.has(key))) this.pollSoon();
    });
    replica.onKeyChange([this.settingsHash], () => this.pollSoon());
  }

  stop(): void {
    this.isStopped = true;
    this.cancelPoll?.();
    connectionsTable.set(this.context, ONLY, { active: [], stopped: 1 });
  }

  private check(): void {
    if (this.isStopped) return;
    this.writeNode();
    this.poll();

    // Write a heartbeat after a quiet period, or to show the others that the clock was set.
    const { mesh, clock } = this.context;
    const nowMs = clock.monotonicMs();
    const offsetMs = clock.wallMs() - nowMs;
    const wasClockSet = Math.abs(offsetMs - (this.clockOffsetMs ?? offsetMs)) > MINUTE_MS;
    this.clockOffsetMs = offsetMs;
    if (!wasClockSet && nowMs - mesh.lastWroteMs < ALIVE_MS) return;
    aliveTable.set(this.context, ONLY, { uptimeMs: Math.floor(nowMs) });
  }

  private writeNode(): void {
    const { version, addresses, urls } = this.context;
    const { name, room, isRoomUnchosen } = this.naming;
    const about = {
      name,
      room,
      version,
      addresses: [...addresses()],
      api: [...urls()],
      ...(isRoomUnchosen && { isRoomUnchosen: 1 }),
    };

    const text = JSON.stringify(about);
    if (text === this.writtenNode) return;
    if (nodeTable.set(this.context, ONLY, about).ok) this.writtenNode = text;
  }

  private pollSoon(): void {
    if (this.isStopped) return;
    this.cancelPoll ??= this.context.timers.set(GATHER_MS, () => {
      this.cancelPoll = undefined;
      this.poll();
    });
  }

  /** Publishes the connections, and notifies dashboards if the set of offline Pis has changed. */
  private poll(): void {
    const { mesh, replica, self, clock } = this.context;
    this.writeConnections();

    const unreached = unreachedNodes(replica, self, clock.monotonicMs());
    // An unreached Pi that still counts as online is about to time out, so check again soon.
    if (unreached.some(({ state }) => state === "online")) this.pollSoon();
    const offline = unreached.flatMap(({ id, state }) => (state === "online" ? [] : id)).join();
    if (offline !== this.offline) mesh.notifyOverlay();
    this.offline = offline;
  }

  /**
   * Publishes this node's connections and settings hash when they change.
   *
   * A connection is confirmed if the neighbour's row lists this node too. If none is confirmed, the
   * others would consider this node offline. It then rewrites its row once a second to prove that
   * it is running.
   */
  private writeConnections(): void {
    const { replica, self, clock, overlay } = this.context;
    const nowMs = clock.monotonicMs();
    const active = [...overlay.membership.views.active.keys()].sort();
    const ownRow = connectionsTable.row(replica, self, ONLY);
    const published = ownRow?.value.active ?? [];

    const isConfirmed = published.some((id) =>
      connectionsTable.get(replica, id, ONLY)?.active.includes(self),
    );
    const mayLookOffline = active.length > 0 && !isConfirmed;
    if (mayLookOffline) this.pollSoon();

    const ageMs = nowMs - (ownRow?.heardMs ?? -Infinity);
    const mustProveAlive = mayLookOffline && ageMs >= SECOND_MS;
    const settings = this.settingsHash.now();
    const isHashOld = !equalBytes(ownRow?.value.settings ?? settings, settings);
    const isHashDue = isHashOld && ageMs >= HASH_PAUSE_MS * [...replica.origins()].length;
    if (isHashOld && !isHashDue) this.pollSoon();

    const haveConnectionsChanged = active.join() !== published.join();
    if (
      mustProveAlive ||
      isHashDue ||
      (haveConnectionsChanged && this.connectionWrites.take(1, nowMs))
    ) {
      connectionsTable.set(this.context, ONLY, { active, settings });
    }
  }
}
