// Finds nodes with the mDNS module of js-libp2p, and reports each as a "hint", which is a list of
// addresses to dial. It runs beside DNS-SD (`dns-sd.ts`), and a node dials whichever hint arrives
// first. The packets are specified in "Multicast DNS (mDNS)",
// https://github.com/libp2p/specs/blob/master/discovery/mdns.md.
//
// A "multiaddr" is an address in libp2p's notation, such as `/ip4/192.168.1.5/tcp/7946/tls/ws`.

import type { Socket } from "node:dgram";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import type { MulticastDNS, QueryPacket } from "multicast-dns";
import { Counters } from "#base/counters";
import { type Address, addressOf, keyOfNodeId, type NodeId, nodeIdOfKey } from "#base/id";
import { addressRange } from "#base/ip";
import { setNewest } from "#base/maps";
import { machineAddresses } from "#base/network/listen";
import { TokenBucket } from "#base/token-bucket";
import { ADDRESSES_MAX } from "../protocol/overlay/parameters.ts";
import { NODES_MAX } from "./discovery-cache.ts";
import { ANY_MESH, type Discovery, type Hint } from "./discovery-port.ts";
import type { DnsSdOptions } from "./dns-sd.ts";
import { isLinkLocalAddress, isWithin, listensAt, subnetsOf } from "./interfaces.ts";
import { checkPackets } from "./packet-check.ts";

/**
 * Every node answers every query, so regular queries would flood a large office. We only want the
 * query that the library sends when it starts. It has no option for that, so we pass the longest
 * interval that a timer supports, which is almost 25 days.
 */
const QUERY_INTERVAL_MS = 2 ** 31 - 1;
/**
 * The rate limit for a node's answers. Without it, 200 Pis that start together after a power cut
 * would send 20,000 answers. Answers are multicast, so each one serves all nodes that are running.
 */
export const ANSWERS_BURST = 3;
const ANSWERS_PER_SECOND = 1 / 60;
/** Node.js reports each new UDP socket on this channel. */
const NEW_SOCKETS = "udp.socket";

/** The parts that we use of a peer that the library has found. */
interface FoundPeer {
  readonly id: { readonly publicKey?: FoundKey | undefined };
  readonly multiaddrs: readonly { toString(): string }[];
}

interface FoundKey {
  readonly type: string;
  readonly raw: Uint8Array;
}

/** The public members of the library's service that its declared type leaves out. */
interface RunnableService {
  readonly mdns?: MulticastDNS;
  start(): Promise<void>;
  stop(): Promise<void>;
}

/**
 * Finds nodes with the mDNS discovery of js-libp2p. The library needs a private IPv4 network with a
 * default route, and silently finds nothing on other networks. A libp2p peer ID and our node ID
 * encode the same Ed25519 key, so each can be computed from the other.
 */
export class Libp2pMdns implements Discovery {
  private readonly lastAddresses = new Map<NodeId, string>();
  private readonly answerLimit = new TokenBucket(ANSWERS_PER_SECOND, ANSWERS_BURST);
  /** Each mesh has its own service name, so we never find the nodes of other meshes. */
  private readonly serviceTag: string;
  /** The multiaddrs with which to answer the query that the library is about to handle. */
  private nextAnswer: readonly string[] = [];
  private service: RunnableService | undefined;
  private stopped = false;
  private readonly options: DnsSdOptions;

  constructor(options: DnsSdOptions) {
    this.options = options;
    this.serviceTag = `_watercooler-${options.announcement.meshTag}._udp.local`;
  }

  /** Sends one query, and starts answering. Rejects if the library's packets can't be checked. */
  async start(listener: (hint: Hint) => void): Promise<void> {
    if (!canUseLibrary(this.options)) return;

    const service = await this.createService();
    if (this.stopped) return;

    this.service = service;
    service.addEventListener("peer", ({ detail }) => this.onPeer(detail, listener));
    const { result: starting, sockets } = withNewSockets(() => service.start());
    // The library calls `getAddresses` without saying what was asked. So our listener sees each
    // query first, and leaves the answer in `nextAnswer`.
    service.mdns?.prependListener("query", (query: QueryPacket) => {
      this.nextAnswer = this.chooseAnswer(query);
    });

    const counters = new Counters(this.options.log, this.options.clock);
    const warn = (detail: string) =>
      counters.warn("libp2p's mDNS received a malformed packet", detail);
    // A forged packet could block the library's decoder, so we validate each packet first. If we
    // haven't found the library's socket, it isn't safe to run.
    for (const socket of sockets) checkPackets(socket, warn);

    await starting;
    if (sockets.length === 0) {
      await this.stop();
      throw new Error("the packets of libp2p's mDNS can't be checked");
    }
  }

  refresh(): void {
    // Repeating the query is left to DNS-SD. Clearing this map turns every node in the next
    // responses into a hint again.
    this.lastAddresses.clear();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    await this.service?.stop();
  }

  private async createService() {
    const [{ mdns }, { peerIdFromPublicKey }, { publicKeyFromRaw }, { defaultLogger }, ma] =
      await Promise.all([
        import("@libp2p/mdns"),
        import("@libp2p/peer-id"),
        import("@libp2p/crypto/keys"),
        import("@libp2p/logger"),
        import("@multiformats/multiaddr"),
      ]);

    const key = keyOfNodeId(this.options.announcement.id);
    if (key === undefined) throw new Error("the Pi's id is not an Ed25519 key");
    const peerId = peerIdFromPublicKey(publicKeyFromRaw(key));

    const create = mdns({ interval: QUERY_INTERVAL_MS, serviceTag: this.serviceTag });
    // This is the only method of the address manager that the library calls (as of 12.0.34).
    const addressManager = {
      getAddresses: () => this.nextAnswer.map((text) => ma.multiaddr(`${text}/p2p/${peerId}`)),
    } as Parameters<typeof create>[0]["addressManager"];

    const service = create({ addressManager, logger: defaultLogger() });
    return service as typeof service & RunnableService;
  }

  /**
   * Returns the multiaddrs with which to answer a query. An empty list keeps the library silent.
   * The library also asks for our addresses when someone looks for a printer, so the rate limit
   * only counts the queries for our own service.
   */
  private chooseAnswer({ questions = [] }: QueryPacket): readonly string[] {
    const { announcement, clock } = this.options;
    const { host, port } = announcement;
    if (port === undefined || questions[0]?.name !== this.serviceTag) return [];
    if (!this.answerLimit.take(1, clock.monotonicMs())) return [];

    return ownAddresses()
      .filter(({ address }) => listensAt(host, address))
      .map(({ address, family }) => `/${family}/${address}/tcp/${port}/tls/ws`);
  }

  private onPeer({ id: peerId, multiaddrs }: FoundPeer, listener: (hint: Hint) => void): void {
    const id = nodeIdOfPeer(peerId.publicKey);
    const addresses = usableAddresses(multiaddrs.map(String));
    // The library reports a peer on every response, but we only emit a hint if something changed.
    const key = [...addresses].sort().join();
    if (id === undefined || id === this.options.announcement.id || addresses.length === 0) return;
    if (this.stopped || this.lastAddresses.get(id) === key) return;
    setNewest(this.lastAddresses, id, key, NODES_MAX);
    listener({ id, addresses, source: "libp2p" });
  }
}

/**
 * Calls `run` and collects the UDP sockets that it opens synchronously. We need this because the
 * library doesn't expose its socket.
 */
function withNewSockets<T>(run: () => T): { result: T; sockets: readonly Socket[] } {
  const sockets: Socket[] = [];
  const collect = (message: unknown) => sockets.push((message as { socket: Socket }).socket);
  subscribe(NEW_SOCKETS, collect);
  try {
    return { result: run(), sockets };
  } finally {
    unsubscribe(NEW_SOCKETS, collect);
  }
}

/** Converts a libp2p peer's key to a node ID. Returns undefined if the key isn't Ed25519. */
export function nodeIdOfPeer(key: FoundKey | undefined): NodeId | undefined {
  return key?.type === "Ed25519" ? nodeIdOfKey(key.raw) : undefined;
}

/** Extracts the addresses that are in one of this machine's subnets. */
function usableAddresses(multiaddrs: readonly string[]): readonly Address[] {
  const subnets = subnetsOf(machineAddresses());
  const found = new Set<Address>();
  for (const text of multiaddrs) {
    // Captures the host and the port of `/ip4/192.168.1.5/tcp/7946/tls/ws`.
    const match = /^\/ip[46]\/([0-9a-f.:]+)\/tcp\/(\d{1,5})(?:\/tls)?\/wss?(?:\/|$)/i.exec(text);
    const host = match?.[1] ?? "";
    const port = Number(match?.[2]);
    // A link-local address is only usable together with its interface, which we don't know here.
    if (!(port >= 1 && port <= 65_535) || isLinkLocalAddress(host)) continue;
    if (isWithin(subnets, host)) found.add(addressOf(host, port));
  }
  return [...found].slice(0, ADDRESSES_MAX);
}

/**
 * The library always sends on the default route, so it must not run on a node that is restricted to
 * loopback or to certain interfaces. It also needs to know which mesh to look for.
 */
function canUseLibrary({ announcement, interfaces = [] }: DnsSdOptions): boolean {
  const { host, meshTag } = announcement;
  const isOnLoopback = host === "localhost" || addressRange(host) === "loopback";
  return !isOnLoopback && interfaces.length === 0 && meshTag !== ANY_MESH;
}

function ownAddresses(): readonly { address: string; family: "ip4" | "ip6" }[] {
  return machineAddresses()
    .filter(({ internal, address }) => !internal && !isLinkLocalAddress(address))
    .map(({ address, family }) => ({ address, family: family === "IPv4" ? "ip4" : "ip6" }));
}
