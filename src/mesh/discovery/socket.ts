import { createSocket } from "node:dgram";
import type { Packet } from "dns-packet";
import type { MulticastDNS, Options } from "multicast-dns";
import { type InterfaceAddress, isFromSegment } from "./interfaces.ts";
import { isWellFormed } from "./packet-check.ts";

/** Source and destination port of multicast DNS (RFC 6762, sections 6 and 11). */
const PORT = 5353;

/** Offset of the record counts in a packet (RFC 1035, section 4.1.1). */
const COUNTS_AT = 4;

export interface OutgoingPacket extends Packet {
  readonly type: "query" | "response";
}

export interface IncomingPacket extends Packet {
  /** The truncated bit: more known answers follow (RFC 6762, section 7.2). */
  readonly flag_tc?: boolean;
}

/** The address and port of a simple resolver, which is no mDNS client (RFC 6762, section 6.7). */
export interface OneShotSource {
  readonly address: string;
  readonly port: number;
}

/** Sends packets on one segment. Never throws: `done` gets the error. */
export interface SegmentSender {
  send(packet: OutgoingPacket, done: (error: Error | undefined) => void): void;
  /** Sends a response to one machine only. It may get lost. */
  reply(packet: OutgoingPacket, to: OneShotSource): void;
}

export interface SocketListener {
  query(packet: IncomingPacket, source: string): void;
  oneShotQuery(packet: IncomingPacket, source: OneShotSource): void;
  response(packet: IncomingPacket): void;
  /** A malformed packet, or one from another segment. */
  rejected(what: "malformed" | "foreign", detail: string): void;
  /** The socket can't be used any more. */
  failed(error: Error): void;
}

export type CreateMdns = (options: Options) => MulticastDNS;

/** Multicast DNS on one interface and address family. */
export class MdnsSocket implements SegmentSender {
  private readonly mdns: MulticastDNS;
  private closed = false;

  /** Throws if no socket can be opened. */
  constructor(
    createMdns: CreateMdns,
    private readonly segment: InterfaceAddress,
    private readonly listener: SocketListener,
  ) {
    const { family, name, address } = segment;
    const socket = openSocket(family === "IPv4" ? "udp4" : "udp6");
    // Runs before the library's own listener, which decodes every packet. Setting the counts of a
    // malformed packet to zero makes the library treat it as empty.
    socket.on("message", (packet) => {
      if (isWellFormed(packet)) return;
      packet.fill(0, COUNTS_AT);
      this.listener.rejected("malformed", "ignored a malformed packet");
    });
    this.mdns = createMdns(
      family === "IPv4"
        ? { socket, interface: address, bind: "0.0.0.0" }
        : { socket, interface: `::%${name}`, ip: "ff02::fb", bind: "::" },
    );
    this.mdns.on("error", (error: Error) => this.fail(error));
    this.mdns.on("warning", (error: Error) => this.warn(error));
    this.mdns.on("query", (packet, { address: source, port }) => {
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
      this.listener.rejected("malformed", (error as Error).message);
    }
  }

  /** Closes the socket. Packets that are not `done` yet may be lost. */
  close(done: () => void = () => {}): void {
    if (this.closed) return done();
    this.closed = true;
    try {
      this.mdns.destroy(done);
    } catch {
      // It was never bound, or is already closed.
      done();
    }
  }

  private isAccepted(source: string, port: number): boolean {
    if (this.closed) return false;
    if (port === PORT && isFromSegment(this.segment, source)) return true;
    this.listener.rejected("foreign", "ignored a packet from another segment");
    return false;
  }

  private warn(error: Error): void {
    if (this.closed) return;
    // The library has one event for socket and packet errors. Only system errors have `syscall`.
    // It still uses the socket after this event, and would throw if the listener closed it now.
    if ("syscall" in error) process.nextTick(() => this.fail(error));
    else this.listener.rejected("malformed", error.message);
  }

  private fail(error: Error): void {
    if (!this.closed) this.listener.failed(error);
  }
}

function openSocket(type: "udp4" | "udp6") {
  // Without `ipv6Only`, "::" would receive a second copy of every IPv4 packet.
  return createSocket({ type, reuseAddr: true, ipv6Only: type === "udp6" });
}
