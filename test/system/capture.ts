// Records the packets that cross the switch of a `Lan`, and reassembles their TCP connections.

import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { programMissing } from "../support/firewalls.ts";
import { until } from "../support/until.ts";

/** The sizes of the headers in a pcap file, whose numbers are little-endian on our machines. */
const FILE_HEADER_BYTES = 24;
const RECORD_HEADER_BYTES = 16;

const ETHERNET_BYTES = 14;
const IPV4 = 0x0800;
const IPV6 = 0x86dd;
const IPV6_HEADER_BYTES = 40;
const PROTOCOL_TCP = 6;
const FLAG_SYN = 2;

/** The reason why packets can't be recorded, or false. */
export const captureMissing = () => programMissing("tcpdump");

/** Records all packets on the bridge `br0` of a network namespace in a file. */
export class Capture {
  private child: ChildProcess | undefined;
  private log = "";
  private readonly namespace: string;
  readonly path: string;

  constructor(namespace: string, path: string) {
    this.namespace = namespace;
    this.path = path;
  }

  async start(): Promise<void> {
    const tcpdump = ["tcpdump", "--interface=br0", "--relinquish-privileges=root"];
    // Each packet is written at once, so that the file can be read during the capture.
    const buffering = ["--immediate-mode", "--packet-buffered", "--buffer-size=65536"];
    const args = ["netns", "exec", this.namespace, ...tcpdump, ...buffering, "-w", this.path];
    this.child = spawn("ip", args, { stdio: ["ignore", "ignore", "pipe"] });
    this.child.stderr?.on("data", (chunk) => {
      this.log += chunk;
    });
    await until("tcpdump listens", () => this.log.includes("listening on"));
  }

  async stop(): Promise<void> {
    const { child } = this;
    this.child = undefined;
    if (child === undefined || child.exitCode !== null) return;
    const ended = once(child, "close");
    child.kill("SIGTERM");
    await ended;
  }

  /** Throws if tcpdump has missed a packet. Call `stop` first. */
  assertComplete(): void {
    assert.match(this.log, /^0 packets dropped by kernel$/m);
  }

  bytes(): Buffer {
    return readFileSync(this.path);
  }
}

/** The Ethernet frames of a capture. */
export function* framesOf(capture: Buffer): Generator<Buffer> {
  for (let at = FILE_HEADER_BYTES; at + RECORD_HEADER_BYTES <= capture.length;) {
    const start = at + RECORD_HEADER_BYTES;
    at = start + capture.readUInt32LE(at + 8);
    if (at <= capture.length) yield capture.subarray(start, at);
  }
}

/** Returns a frame's TCP segment, and its source and destination addresses as one text. */
function segmentOf(frame: Buffer): { addresses: string; tcp: Buffer } | undefined {
  const type = frame.readUInt16BE(ETHERNET_BYTES - 2);
  const ip = frame.subarray(ETHERNET_BYTES);
  if (type === IPV4 && ip[9] === PROTOCOL_TCP) {
    const tcp = ip.subarray((ip.readUInt8(0) & 15) * 4, ip.readUInt16BE(2));
    return { addresses: ip.toString("hex", 12, 20), tcp };
  }
  if (type === IPV6 && ip[6] === PROTOCOL_TCP) {
    const tcp = ip.subarray(IPV6_HEADER_BYTES, IPV6_HEADER_BYTES + ip.readUInt16BE(4));
    return { addresses: ip.toString("hex", 8, IPV6_HEADER_BYTES), tcp };
  }
  return undefined;
}

/** The data that one end of a TCP connection has sent. */
interface TcpStream {
  readonly toPort: number;
  readonly data: Buffer;
}

interface Segments {
  readonly toPort: number;
  readonly firstSequence: number;
  readonly pieces: { readonly offset: number; readonly data: Buffer }[];
}

/** Reassembles both directions of all TCP connections. The capture must include their start. */
export function streamsOf(capture: Buffer): readonly TcpStream[] {
  const all: Segments[] = [];
  const latest = new Map<string, Segments>();
  for (const frame of framesOf(capture)) {
    const { addresses, tcp } = segmentOf(frame) ?? {};
    if (tcp === undefined) continue;

    const ends = addresses + tcp.toString("hex", 0, 4);
    const sequence = tcp.readUInt32BE(4);
    if (tcp.readUInt8(13) & FLAG_SYN) {
      const opened = { toPort: tcp.readUInt16BE(2), firstSequence: sequence + 1, pieces: [] };
      all.push(opened);
      latest.set(ends, opened);
    }

    const data = tcp.subarray((tcp.readUInt8(12) >> 4) * 4);
    if (data.length === 0) continue;
    const stream = latest.get(ends) ?? assert.fail("A connection is older than the capture.");
    // Sequence numbers wrap around after 32 bits.
    stream.pieces.push({ offset: (sequence - stream.firstSequence) >>> 0, data });
  }

  return all
    .filter(({ pieces }) => pieces.length > 0)
    .map(({ toPort, pieces }) => ({ toPort, data: joinPieces(pieces) }));
}

/** Copies each piece to its offset, because TCP can repeat and reorder segments. */
function joinPieces(pieces: Segments["pieces"]): Buffer {
  const whole = Buffer.alloc(Math.max(...pieces.map(({ offset, data }) => offset + data.length)));
  for (const { offset, data } of pieces) data.copy(whole, offset);
  return whole;
}

/** The data that each TCP connection sent to a port, one buffer per connection. */
export function streamsTo(capture: Buffer, port: number): readonly Buffer[] {
  return streamsOf(capture).flatMap(({ toPort, data }) => (toPort === port ? [data] : []));
}
