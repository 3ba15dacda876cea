// Decides this node's name and room. An administrator's choice overrides the configuration.
//
// Another running node may have had the configured name first, for example if several SD cards were
// written from one image. This node then appends four characters of its ID. It keeps that name
// until someone renames it, so that its history stays together.

import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { refusal } from "#base/problems/refusals";
import type { Service } from "#base/service";
import { SECOND_MS } from "#base/time/time";
import { Refused } from "#feature/operation";
import type { NodeContext } from "#mesh/node-context";
import { ONLY } from "#mesh/tables/keys";
import { unreachedNodes } from "./contact.ts";
import { type Arrivals, nodeName } from "./node-views.ts";
import { distinctName } from "./shared/distinct-name.ts";
import { nodeTable, piTable } from "./tables.ts";

/** How often to look for another node with the same name. */
const POLL_MS = SECOND_MS;

const RENAME_ADVICE = "To rename it, use the dashboard or set node.name in its configuration file.";

/** A node's name and room. */
export interface NodeNaming {
  readonly name: string;
  readonly room: string;
  readonly isRoomUnchosen?: boolean;
}

export interface NamingParts {
  readonly configured: NodeNaming;
  /** "name" means that no room is configured, so the room is named after the node. */
  readonly roomSource: "configured" | "name";
  /** The node is neither installed nor configured by a file. */
  readonly isAdHoc?: boolean;
  /** Returns the Pis that claim each name, in the order in which they joined the office. */
  arrivals(): Arrivals;
}

export class Naming implements NodeNaming, Service {
  /** Whether another node had the configured name first. */
  private isTaken = false;
  private configured: NodeNaming;
  private readonly context: NodeContext;
  private readonly parts: NamingParts;

  constructor(context: NodeContext, parts: NamingParts) {
    this.context = context;
    this.parts = parts;
    this.configured = parts.configured;
  }

  get name(): string {
    return this.assigned?.name ?? this.defaultNaming().name;
  }

  get room(): string {
    return this.assigned?.room ?? this.defaultNaming().room;
  }

  /** Whether this node runs on someone's own computer, and hasn't been assigned to a room. */
  get isRoomUnchosen(): boolean {
    return this.parts.isAdHoc === true && this.assigned?.room === undefined;
  }

  /** Restores the suffix that this node had before, and starts watching for a name conflict. */
  start(): void {
    const { replica, self, mesh } = this.context;
    const { name } = this.parts.configured;
    // `distinctName` adds the suffix. If we published that name before the restart, keep it.
    this.isTaken = nodeTable.get(replica, self, ONLY)?.name === distinctName(name, self);
    mesh.every(POLL_MS, () => this.renameIfTaken());
  }

  /** Sets the key of the configured room, once the `rooms` feature has looked it up. */
  setConfiguredRoom(room: string): void {
    this.configured = { name: this.configured.name, room };
  }

  /** Throws `Refused` if a change would give a Pi the name of another running Pi. */
  checkChanges(changes: readonly Change[]): void {
    for (const { key: node, value } of piTable.writtenBy(changes)) {
      const name = value?.name;
      if (name === undefined || this.findReachableNamesakes(name, node).length === 0) continue;
      throw new Refused(409, refusal("pi-name-taken", { name }));
    }
  }

  /** The name and room that an administrator has given this node, if any. */
  private get assigned() {
    return piTable.get(this.context.replica, this.context.self);
  }

  private defaultNaming(): NodeNaming {
    if (!this.isTaken) return this.configured;

    const { configured } = this;
    const { roomSource } = this.parts;
    const name = distinctName(configured.name, this.context.self);
    const { room } = configured;
    return { name, room: roomSource === "name" ? distinctName(room, this.context.self) : room };
  }

  private renameIfTaken(): void {
    if (this.isTaken || this.assigned?.name !== undefined) return;

    const { self, log } = this.context;
    const { name } = this.parts.configured;
    const others = this.findReachableNamesakes(name, self);
    if (others.length === 0) return;

    // The Pi that joined first keeps the name. A Pi that isn't in the list ranks last.
    const order = this.parts.arrivals().get(name) ?? [];
    const ranksBeforeUs = (id: NodeId) =>
      order.includes(id) && (!order.includes(self) || order.indexOf(id) < order.indexOf(self));
    if (!others.some(ranksBeforeUs)) return;

    this.isTaken = true;
    const renamed = `Another Pi is already called ${name}, so this Pi is now called ${this.name}.`;
    log.write("warn", `${renamed} ${RENAME_ADVICE}`);
  }

  /**
   * Returns the reachable nodes that have this name. Unreachable nodes don't count, so that a Pi
   * with a new SD card doesn't lose its name to the node that ran from its old card.
   */
  private findReachableNamesakes(name: string, except: NodeId): readonly NodeId[] {
    const { replica, self, clock } = this.context;
    const named = [...replica.origins()]
      .map(({ origin }) => origin)
      .filter((id) => id !== except && nodeName(replica, id) === name);
    if (named.length === 0) return [];

    const unreached = unreachedNodes(replica, self, clock.monotonicMs());
    return named.filter((id) => !unreached.some((node) => node.id === id));
  }
}
