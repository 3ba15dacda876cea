// Builds a mesh node from its parts. This is a good place to start reading `src/mesh`.
//
// The mesh keeps a key-value store in sync across all nodes (Pis), without a server. Each node
// holds a full copy of the data, called its replica (`protocol/replica`). Nodes find each other
// through `discovery`, talk over `connections`, and pass changes from neighbour to neighbour, which
// is known as gossip (`protocol/overlay`). `store` saves the replica on disk, and `tables` gives
// the rest of the program a typed API for it. `driver.ts` ties these parts together.
//
// For an overview of the design, see docs/internals/protocol.md.

import { Counters } from "#base/counters";
import type { Address, NodeId } from "#base/id";
import type { Runtime } from "#base/runtime";
import type { ConnectionTransport } from "./connections/port.ts";
import type { Discovery } from "./discovery/discovery-port.ts";
import { MeshDriver } from "./driver.ts";
import { type KeyRules, portsWith } from "./key-rules.ts";
import { Persistence } from "./persistence.ts";
import type { FrameCodec } from "./protocol/overlay/codec.ts";
import { Overlay } from "./protocol/overlay/overlay.ts";
import type { OverlayParameters } from "./protocol/overlay/parameters.ts";
import type { EntryCodec } from "./protocol/replica/entry-codec.ts";
import { Replica, type ReplicaPorts } from "./protocol/replica/replica.ts";
import { EntryWriter } from "./protocol/replica/writer.ts";
import type { Snapshot, Store } from "./store/port.ts";

/** The identity of a running process. The mesh never sees the private key, only `sign`. */
export interface ProcessIdentity {
  readonly self: NodeId;
  /** A random ID that is generated each time the process starts. */
  readonly boot: string;
  readonly credential: Uint8Array;
  /** The ID of the node's mesh. Stored data that belongs to another mesh is deleted. */
  readonly mesh?: NodeId;
  /** Identifies this machine, so that we can detect an SD card that was moved to another Pi. */
  readonly machine: string;
  sign(body: Uint8Array): Uint8Array;
}

export interface AssemblyOptions extends Runtime {
  readonly identity: ProcessIdentity;
  readonly trust: ReplicaPorts;
  readonly rules: KeyRules;
  readonly parameters: OverlayParameters;
  readonly addresses: () => readonly Address[];
  readonly entryCodec: EntryCodec;
  readonly frameCodec: FrameCodec;
  readonly store: Store;
  readonly transport: ConnectionTransport;
  readonly discovery: Discovery;
  /** Called with the empty replica, before the stored data is loaded into it. */
  readonly prepare?: (replica: Replica) => void;
}

export interface AssembledNode {
  readonly node: MeshDriver;
  readonly replica: Replica;
  readonly overlay: Overlay;
  readonly writer: EntryWriter;
  readonly counters: Counters;
  readonly persistence: Persistence;
}

/**
 * Creates a node and restores its stored data. The daemon and the simulator both use this function,
 * so the simulator tests the real wiring. The node doesn't use the network until you call
 * `node.start()`.
 */
export function assembleNode(parts: AssemblyOptions): AssembledNode {
  const { identity, rules, clock, random, store, log, parameters, addresses } = parts;
  const { self, boot } = identity;

  const replica = new Replica({ ...portsWith(parts.trust, rules.tables), self });
  parts.prepare?.(replica);
  const persistence = new Persistence(store, replica, self, clock, rules.tables);
  const snapshot = loadForMesh(store, identity.mesh);
  persistence.restore(snapshot, parts.entryCodec);
  // The stored data may still contain private values that have since been erased, and entries of
  // nodes that have been removed from the mesh.
  replica.dropObsolete();
  replica.applyRemovals();

  // Detect whether the data folder was created on another machine.
  const { machine } = snapshot.meta;
  if (machine === undefined) store.commit({ meta: { machine: identity.machine } }, "durable");
  const moved = machine !== undefined && machine !== identity.machine;

  const writer = new EntryWriter(replica, {
    ...identity,
    moved,
    random,
    codec: parts.entryCodec,
    // When the writer has to write a value again, as after a restart, the value's table can convert
    // or drop it (`carryOver`), and update any age in it (`aged`).
    carryOver: (key, value) => rules.tables.carryOver(key, value),
    aged: (key, value, ageMs) => rules.tables.aged(key, value, ageMs),
    mergeForks: (entries) => rules.tables.mergeForks(entries),
    // An incarnation is one numbered series of this node's writes. Its number is saved before its
    // first entry exists, so that it can't be reused after a crash.
    reserved: Number(snapshot.meta.incarnation ?? 0),
    reserve: (incarnation) => {
      store.commit({ meta: { incarnation: String(incarnation) } }, "durable");
    },
  });

  const silentNodes = (nowMs: number) => rules.silentNodes(replica, self, nowMs);
  const overlay = new Overlay({ self, addresses, replica, parameters, random, clock, silentNodes });

  // Suggest the peers that we were connected to before the restart.
  for (const { id, addresses: known } of snapshot.remembered) {
    overlay.handle({ type: "hint", peer: { id, addresses: known } }, clock.monotonicMs());
  }

  const counters = new Counters(log, clock);
  const node = new MeshDriver({
    ...parts,
    self,
    boot,
    moved,
    replica,
    writer,
    overlay,
    codec: parts.frameCodec,
    persistence,
    counters,
  });
  return { node, replica, overlay, writer, counters, persistence };
}

/** Loads the stored data. If the data belongs to another mesh, it is deleted instead. */
function loadForMesh(store: Store, mesh: NodeId | undefined): Snapshot {
  const snapshot = store.load();
  const { mesh: stored } = snapshot.meta;
  if (mesh === undefined || stored === mesh) return snapshot;
  if (stored === undefined) {
    store.commit({ meta: { mesh } }, "durable");
    return snapshot;
  }

  const forget = snapshot.origins.map(({ origin }) => origin);
  store.commit({ forget, meta: { mesh } }, "durable");
  return { ...snapshot, origins: [], remembered: [] };
}
