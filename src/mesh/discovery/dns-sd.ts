// One of two ways in which nodes find each other on a LAN. Each node advertises itself with
// DNS-Based Service Discovery (DNS-SD), just as a network printer does, and listens for the others.
// This file manages the sockets. `mdns-querier.ts` asks the questions, `mdns-responder.ts` answers
// them, and `shared-host.ts` answers for the office's host name.
//
// A segment is one address of a network interface, and a scan lists the current segments. A hint
// tells the mesh where to dial a node. A mesh tag is the short ID of an office.

import { Counters } from "#base/counters";
import { splitAddress } from "#base/id";
import { deleteWhere } from "#base/maps";
import type { Diagnosis } from "#base/problems/diagnosis";
import { jittered } from "#base/random";
import type { Runtime } from "#base/runtime";
import { pause } from "#base/time/deadline";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { DiscoveryCache } from "./discovery-cache.ts";
import type {
  AnnouncedServer,
  Discovery,
  DiscoveryState,
  Hint,
  NameConflict,
  OfficeHost,
  OtherMesh,
  ServerQuery,
  ServiceAnnouncement,
} from "./discovery-port.ts";
import { type InterfaceAddress, scanSegments } from "./interfaces.ts";
import { explainMdnsProblem } from "./mdns-problem.ts";
import { Querier } from "./mdns-querier.ts";
import { Responder, type SegmentParts } from "./mdns-responder.ts";
import {
  type CreateMdns,
  type IncomingPacket,
  MdnsSocket,
  type OneShotSource,
  type OutgoingPacket,
  PacketBudget,
} from "./mdns-socket.ts";
import {
  advertisedNodesIn,
  fingerprintOf,
  instanceOf,
  officeHostNames,
  recordsOf,
  serversIn,
} from "./records.ts";
import { hostAddresses, SharedHost } from "./shared-host.ts";

/**
 * The interval at which we poll the network interfaces. It grows as long as nothing changes and the
 * node has a neighbour.
 */
const SCAN_MS = { first: 2 * SECOND_MS, step: SECOND_MS / 2, last: 15 * SECOND_MS };
/** The minimum gap between two refreshes. It doubles each time, up to REFRESH_MS_LAST. */
const REFRESH_MS_FIRST = 5 * SECOND_MS;
const REFRESH_MS_LAST = MINUTE_MS;
/**
 * `refresh` is only called while the node has no neighbours. After a gap of this length we assume
 * that it had neighbours in the meantime, and reset the backoff.
 */
const REFRESH_RESET_MS = MINUTE_MS;
/** We forget another mesh after this much silence, because its nodes would answer every query. */
const OTHER_MS_MAX = 5 * MINUTE_MS;
/** The maximum number of other meshes that we remember. */
const OTHERS_MAX = 4;
/** The time limit for sending the goodbye packet. */
const GOODBYE_MS_MAX = 1 * SECOND_MS;
/** How long we wait for servers to answer. Devices on Wi-Fi can be asleep for a second. */
const SERVERS_MS = 2 * SECOND_MS;
const SERVERS_MAX = 1_024;

export interface DnsSdOptions extends Runtime {
  readonly announcement: ServiceAnnouncement;
  /** The names of the interfaces to use. By default, we use all interfaces except loopback. */
  readonly interfaces?: readonly string[];
  /** Whether the node is an installed service, for which having no network is a problem. */
  readonly isInstalled?: boolean;
}

interface SegmentSocket {
  readonly segment: InterfaceAddress;
  readonly socket: MdnsSocket;
  readonly querier: Querier;
  /** Callbacks that receive the servers in each response while `findServers` is waiting. */
  readonly serverListeners: Set<(server: AnnouncedServer) => void>;
  readonly responder: Responder;
  readonly sharedHost: SharedHost | undefined;
  /** Why the last packet couldn't be sent, or undefined if it was sent. */
  sendError: string | undefined;
}

/**
 * Implements DNS-SD (RFC 6763) over multicast DNS (RFC 6762). Each interface and address family has
 * its own socket, so discovery also works without a default route, on IPv6-only networks, and after
 * an interface has been recreated.
 */
export class DnsSd implements Discovery {
  private readonly sockets = new Map<string, SegmentSocket>();
  /** The segments of the last scan, by the same keys. One whose socket failed has no socket. */
  private segments: ReadonlyMap<string, InterfaceAddress> = new Map();
  private readonly cache = new DiscoveryCache();
  private readonly others = new Map<string, OtherMesh & { readonly heardMs: Millis }>();
  private readonly counters: Counters;
  private emit: (hint: Hint) => void = () => {};
  private cancelScan: () => void = () => {};
  private scanMs: Millis = SCAN_MS.first;
  private refreshedMs: Millis = Number.NEGATIVE_INFINITY;
  private refreshRequestedMs: Millis = Number.NEGATIVE_INFINITY;
  private refreshGapMs: Millis = REFRESH_MS_FIRST;
  private stopped = false;
  /** Why the last socket failed or could not be opened. */
  private socketError = "";
  private createMdns: CreateMdns | undefined;
  /** The office's shared host name. If this isn't set, the node only answers for itself. */
  office: OfficeHost | undefined;
  private readonly options: DnsSdOptions;

  constructor(options: DnsSdOptions) {
    this.options = options;
    this.counters = new Counters(options.log, options.clock);
  }

  async start(listener: (hint: Hint) => void): Promise<void> {
    const { default: createMdns } = await import("multicast-dns");
    if (this.stopped) return;
    this.createMdns = createMdns;
    this.emit = listener;
    this.scan();
  }

  /**
   * Emits all cached hints again and sends a new query. Frequent calls are throttled with
   * exponential backoff.
   */
  refresh(): void {
    const { clock, random } = this.options;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.refreshRequestedMs > REFRESH_RESET_MS) this.refreshGapMs = REFRESH_MS_FIRST;
    this.refreshRequestedMs = nowMs;

    // Go back to frequent scans, and scan now if the next one could be a long way off.
    const hasScanSlowedDown = this.scanMs > 2 * SCAN_MS.first;
    this.scanMs = SCAN_MS.first;
    if (hasScanSlowedDown && !this.stopped) this.scan();

    if (this.stopped || nowMs - this.refreshedMs < this.refreshGapMs) return;
    this.refreshedMs = nowMs;
    this.refreshGapMs = Math.min(REFRESH_MS_LAST, jittered(random, this.refreshGapMs * 2, 0.2));
    for (const hint of this.cache.all(nowMs)) this.emit(hint);
    for (const { querier } of this.sockets.values()) querier.start();
  }

  state(): DiscoveryState {
    return { problem: this.problem(), others: this.otherMeshes() };
  }

  /** Returns the office's host names, except those that another machine currently owns. */
  officeHosts(): readonly string[] {
    const taken = [...this.sockets.values()].flatMap(({ sharedHost }) => sharedHost?.taken ?? []);
    return this.hostNames().filter((name) => !taken.includes(name));
  }

  nameConflicts(): readonly NameConflict[] {
    const name = `${this.office?.name}.local`;
    const offices = this.olderOffices().map(({ address = "" }) => {
      return { name, address: splitAddress(address)?.host ?? "an unknown address" };
    });
    const sockets = [...this.sockets.values()];
    return [...offices, ...sockets.flatMap(({ sharedHost }) => sharedHost?.conflicts ?? [])];
  }

  /**
   * Looks for services other than Pis, such as Wi-Fi devices, and collects the answers for
   * `SERVERS_MS`. `shouldAsk` can skip a network on which other nodes see the same servers.
   */
  async findServers({
    types,
    isWanted,
    shouldAsk,
  }: ServerQuery): Promise<readonly AnnouncedServer[]> {
    const { clock, timers } = this.options;
    const found = new Map<string, AnnouncedServer>();
    const listener = (server: AnnouncedServer) => {
      if (found.size < SERVERS_MAX && isWanted(server)) found.set(server.address, server);
    };

    const asked = [...this.sockets.values()].filter(
      ({ segment: { family, key } }) =>
        family === "IPv4" && shouldAsk(this.cache.nodesOn(key, clock.monotonicMs())),
    );
    for (const { querier, serverListeners } of asked) {
      serverListeners.add(listener);
      for (const type of types) querier.askFor(type);
    }

    await pause(timers, SERVERS_MS);
    for (const { serverListeners } of asked) serverListeners.delete(listener);
    return [...found.values()];
  }

  /**
   * Returns the host names that this office answers to. The short name belongs to the oldest office
   * on the LAN that claims it, while the long name is always available.
   */
  private hostNames(): readonly string[] {
    if (this.office === undefined) return [];
    const [short, long] = officeHostNames(this.office.name, this.options.announcement.meshTag);
    return this.olderOffices().length > 0 ? [long] : [short, long];
  }

  /** Returns the other offices that claim the same name and are older than this office. */
  private olderOffices(): readonly OtherMesh[] {
    const { office } = this;
    return this.otherMeshes().filter(({ tag, claim }) => {
      if (office === undefined || claim?.name !== office.name) return false;

      // If both offices were created in the same second, the smaller tag counts as older.
      const olderByS = office.sinceS() - claim.sinceS;
      return olderByS === 0 ? tag < this.options.announcement.meshTag : olderByS > 0;
    });
  }

  private otherMeshes(): readonly OtherMesh[] {
    const nowMs = this.options.clock.monotonicMs();
    deleteWhere(this.others, ({ heardMs }) => nowMs - heardMs > OTHER_MS_MAX);
    return [...this.others.values()].map(({ tag, address, claim }) => ({ tag, address, claim }));
  }

  async stop(): Promise<void> {
    if (this.stopped) return;
    this.stopped = true;
    this.cancelScan();
    await Promise.all([...this.sockets.values()].map((socket) => this.withdraw(socket)));
    this.sockets.clear();
  }

  private problem(): Diagnosis | undefined {
    const isStarting = this.createMdns === undefined;
    if (isStarting) return undefined;

    const states = [...this.segments].map(([key, segment]) => {
      const socket = this.sockets.get(key);
      return { ...segment, error: socket === undefined ? this.socketError : socket.sendError };
    });
    const { announcement, interfaces = [], isInstalled = false } = this.options;
    return explainMdnsProblem(states, { host: announcement.host, interfaces, isInstalled });
  }

  /** Opens a socket for each new segment, closes obsolete sockets, and schedules the next scan. */
  private scan(): void {
    this.cancelScan();
    const found = scanSegments(this.options.interfaces ?? []);
    // A Pi that has just joined only learns the office's age later. The age is part of the key, so
    // that a change reopens the socket and announces the records again.
    const sinceS = this.office?.sinceS();
    const segments = new Map(found.map((segment) => [`${segment.key} ${sinceS}`, segment]));
    this.segments = segments;
    for (const [key, socket] of this.sockets) if (!segments.has(key)) this.drop(key, socket);
    for (const [key, segment] of segments) if (!this.sockets.has(key)) this.open(key, segment);

    this.cancelScan = this.options.timers.set(this.scanMs, () => this.scan());
    this.scanMs = Math.min(this.scanMs + SCAN_MS.step, SCAN_MS.last);
  }

  private open(key: string, segment: InterfaceAddress): void {
    if (this.createMdns === undefined) return;
    this.scanMs = SCAN_MS.first;

    let opened: SegmentSocket | undefined;
    try {
      const socket: MdnsSocket = new MdnsSocket(this.createMdns, segment, {
        query: (packet, source) => {
          opened?.responder.onQuery(packet, source);
          opened?.querier.onQuery(packet, source);
          opened?.sharedHost?.onQuery(packet);
        },
        oneShotQuery: (packet, source) => opened?.sharedHost?.onQuery(packet, source),
        response: (packet) => {
          opened?.responder.onResponse(packet);
          opened?.sharedHost?.onResponse(packet);
          this.onResponse(segment, packet);
          for (const listener of opened?.serverListeners ?? []) {
            const { answers = [], additionals = [] } = packet;
            serversIn([...answers, ...additionals], segment).forEach(listener);
          }
        },
        rejected: (detail) => this.counters.warn("mDNS received a malformed packet", detail),
        failed: (error) => {
          this.reportSocketError(segment, error);
          // The next scan opens a new socket.
          if (opened !== undefined) this.drop(key, opened);
        },
      });
      opened = this.createSegmentSocket(segment, socket);
    } catch (error) {
      return this.reportSocketError(segment, error as Error);
    }

    this.sockets.set(key, opened);
    opened.responder.announce();
    opened.querier.start();
  }

  private reportSocketError({ name }: InterfaceAddress, { message }: Error): void {
    this.socketError = message;
    this.counters.warn("mDNS socket error", `${name}: ${message}`);
  }

  private createSegmentSocket(segment: InterfaceAddress, socket: MdnsSocket): SegmentSocket {
    const { announcement, clock, timers, random } = this.options;
    const sender = {
      send: (packet: OutgoingPacket, done?: (error: Error | undefined) => void) =>
        socket.send(packet, (error) => {
          created.sendError = error?.message;
          done?.(error);
        }),
      reply: (packet: OutgoingPacket, to: OneShotSource) => socket.reply(packet, to),
    };

    const budget = new PacketBudget();
    const parts = { sender, budget, clock, timers, random };
    const responder = new Responder(recordsOf(announcement, segment, this.office), parts);
    const cached = () => this.cache.known(segment.key, clock.monotonicMs());
    const querier = new Querier(parts, instanceOf(announcement.id), cached);
    const sharedHost = this.createSharedHost(segment, parts);

    const created: SegmentSocket = {
      segment,
      socket,
      querier,
      serverListeners: new Set(),
      responder,
      sharedHost,
      sendError: undefined,
    };
    return created;
  }

  private createSharedHost(segment: InterfaceAddress, parts: SegmentParts): SharedHost | undefined {
    const { office } = this;
    if (office === undefined) return undefined;
    return new SharedHost({
      ...parts,
      names: () => this.hostNames(),
      addresses: () => hostAddresses(segment, office.listen),
      // `turn` is this node's position in the order in which the nodes answer for the shared name.
      // It is the first 32 bits of the node's fingerprint, scaled to a number from 0 to 1.
      turn: Number.parseInt(fingerprintOf(this.options.announcement.id).slice(0, 8), 16) / 2 ** 32,
      office,
    });
  }

  private drop(key: string, dropped: SegmentSocket): void {
    if (this.sockets.get(key) === dropped) this.sockets.delete(key);
    dropped.querier.close();
    dropped.responder.close();
    dropped.sharedHost?.close();
    dropped.socket.close();
    this.cache.removeSegment(dropped.segment.key);
  }

  /** Remembers the other meshes in a response, and emits hints for the nodes of our own mesh. */
  private onResponse(
    segment: InterfaceAddress,
    { answers = [], additionals = [] }: IncomingPacket,
  ): void {
    if (this.stopped) return;
    const { announcement, clock } = this.options;
    const found = advertisedNodesIn([...answers, ...additionals], announcement.meshTag, segment);
    if (found.malformed > 0)
      this.counters.warn("mDNS received a malformed packet", "ignored a Pi's DNS-SD records");

    for (const other of found.others) {
      const known = this.others.get(other.tag);
      if (known === undefined && this.otherMeshes().length >= OTHERS_MAX) continue;
      // Prefer the IPv4 address, because it is shown to users and the IPv6 address is link-local.
      const address = (segment.family === "IPv6" && known?.address) || other.address;
      this.others.set(other.tag, { ...other, address, heardMs: clock.monotonicMs() });
    }

    for (const node of found.nodes) {
      if (node.id === announcement.id) continue;
      // If a Pi has moved to this office, its address no longer represents its former office.
      deleteWhere(this.others, ({ address }) => node.addresses.some((own) => own === address));
      const hint = this.cache.add(segment.key, node, clock.monotonicMs());
      if (hint !== undefined) this.emit(hint);
    }
  }

  /** Withdraws the records on a segment, then closes its socket. */
  private withdraw(opened: SegmentSocket): Promise<void> {
    const { querier, responder, sharedHost, socket } = opened;
    querier.close();
    sharedHost?.close();
    return new Promise((resolve) => {
      const cancel = this.options.timers.set(GOODBYE_MS_MAX, () => socket.close(resolve));
      responder.goodbye(() => {
        cancel();
        socket.close(resolve);
      });
    });
  }
}
