// Wraps the `multicast-dns` library for one network segment, which is the local network behind one
// interface. The wrapper drops packets that are malformed or come from another segment, and reports
// errors instead of throwing them. This file also has the rate limit for outgoing packets.

import { createSocket } from "node:dgram";
import type { Packet } from "dns-packet";
import type { MulticastDNS, Options } from "multicast-dns";
import type { Millis } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import { type InterfaceAddress, isFromSegment } from "./interfaces.ts";
import { checkPackets } from "./packet-check.ts";

/** The source and destination port of multicast DNS (RFC 6762, sections 6 and 11). */
const PORT = 5353;

export interface OutgoingPacket extends Packet {
  readonly type: "query" | "response";
}

export interface IncomingPacket extends Packet {
  /** The TC (truncated) bit, which means that more known answers follow (RFC 6762, section 7.2). */
  readonly flag_tc?: boolean;
}

/**
 * The address and port of a simple resolver that sends one-shot queries, and isn't a full mDNS
 * client (RFC 6762, section 6.7).
 */
export interface OneShotSource {
  readonly address: string;
  readonly port: number;
}

/** Sends packets on one segment. The methods never throw, and `send` passes errors to `done`. */
export interface SegmentSender {
  send(packet: OutgoingPacket, done?: (error: Error | undefined) => void): void;
  /** Sends a unicast response to a single machine. Delivery isn't guaranteed. */
  reply(packet: OutgoingPacket, to: OneShotSource): void;
}

export interface SocketListener {
  query(packet: IncomingPacket, source: string): void;
  oneShotQuery(packet: IncomingPacket, source: OneShotSource): void;
  response(packet: IncomingPacket): void;
  /** Called when a malformed packet has been ignored. */
  rejected(detail: string): void;
  /** Called when the socket has become unusable. */
  failed(error: Error): void;
}

export type CreateMdns = (options: Options) => MulticastDNS;

/** A multicast DNS socket for one interface and address family. */
export class MdnsSocket {
  private readonly mdns: MulticastDNS;
  private closed = false;
  private readonly segment: InterfaceAddress;
  private readonly listener: SocketListener;

  /** Throws if no socket can be opened. */
  constructor(createMdns: CreateMdns, segment: InterfaceAddress, listener: SocketListener) {
    this.segment = segment;
    this.listener = listener;
    const { family, name, address } = segment;
    const socket = openSocket(family === "IPv4" ? "udp4" : "udp6");
    // Validate each packet before the library decodes it, because forged lengths could block it.
    checkPackets(socket, (detail) => listener.rejected(detail));
    this.mdns = createMdns(
      family === "IPv4"
        ? { socket, interface: address, bind: "0.0.0.0" }
        : { socket, interface: `::%${name}`, ip: "ff02::fb", bind: "::" },
    );
    this.mdns.on("error", (error: Error) => this.fail(error));
    this.mdns.on("warning", (error: Error) => this.warn(error));
    this.mdns.on("query", (packet, { address: source, port }) => {
      // Full mDNS clients send from port 5353, so any other port means a one-shot query.
      if (port !== PORT && !this.closed && isFromSegment(this.segment, source)) {
        return listener.oneShotQuery(packet, { address: source, port });
      }
      if (this.isAccepted(source, port)) listener.query(packet, source);
    });
    this.mdns.on("response", (packet, { address: source, port }) => {
      if (this.isAccepted(source, port)) listener.response(packet);
    });
  }

  send(packet: OutgoingPacket, done: (error: Error | undefined) => void): void {
    const onSent = (error: Error | null | undefined) => done(error ?? undefined);
    try {
      const { questions = [], answers = [] } = packet;
      if (packet.type === "query") this.mdns.query({ ...packet, questions }, onSent);
      else this.mdns.respond({ ...packet, answers }, onSent);
    } catch (error) {
      done(error as Error);
    }
  }

  reply(packet: OutgoingPacket, to: OneShotSource): void {
    try {
      const { answers = [] } = packet;
      this.mdns.respond({ ...packet, answers }, to);
    } catch (error) {
      this.listener.rejected((error as Error).message);
    }
  }

  /** Closes the socket. Packets that are still being sent may be lost. */
  close(done: () => void = () => {}): void {
    if (this.closed) return done();
    this.closed = true;
    try {
      this.mdns.destroy(done);
    } catch {
      // The socket was never bound, or is already closed.
      done();
    }
  }

  private isAccepted(source: string, port: number): boolean {
    return !this.closed && port === PORT && isFromSegment(this.segment, source);
  }

  private warn(error: Error): void {
    if (this.closed) return;
    // The library uses one event for both socket errors and packet errors, and only socket errors
    // have `syscall`. We report those on the next tick, because the library still uses the socket
    // after this event, and would throw if the listener closed it now.
    if ("syscall" in error) process.nextTick(() => this.fail(error));
    else this.listener.rejected(error.message);
  }

  private fail(error: Error): void {
    if (!this.closed) this.listener.failed(error);
  }
}

function openSocket(type: "udp4" | "udp6") {
  // Without `ipv6Only`, "::" would receive a second copy of every IPv4 packet.
  return createSocket({ type, reuseAddr: true, ipv6Only: type === "udp6" });
}

/**
 * The burst size and rate limit for multicast packets, per interface and address family.
 *
 * Wi-Fi sends multicast at its lowest data rate. At 1 Mbit/s, a 500-byte packet occupies the
 * channel for 4 ms. In the worst case, 30 nodes that each send two packets per second use a quarter
 * of the airtime. The burst is large enough for a startup, which needs two announcements, three
 * queries and a few answers.
 */
export const PACKETS_BURST = 10;
export const PACKETS_PER_SECOND = 2;

/** A token bucket for multicast packets. */
export class PacketBudget {
  private readonly bucket = new TokenBucket(PACKETS_PER_SECOND, PACKETS_BURST);

  /** Takes up to `wanted` tokens, and returns how many packets can be sent now. */
  acquire(nowMs: Millis, wanted = 1): number {
    let granted = 0;
    while (granted < wanted && this.bucket.take(1, nowMs)) granted += 1;
    return granted;
  }
}
