// Refuses connections from the Internet on all ports, before any HTTP or TLS code sees them.
//
// We can't use systemd's IP filter for this, because it would also block the responses from
// services such as Slack and ntfy.

import type { Server, Socket } from "node:net";
import { closeWithProblem } from "#api/http/error-responses";
import { isInSubnet } from "#base/ip";
import { detectProtocol, gateConnections } from "#base/network/first-bytes";
import { isOnOwnNetwork, OPENING_SERVERS } from "#base/network/listen";
import { isPrivateAddress } from "#base/network/private-networks";
import { type Fault, fault } from "#base/problems/fault";
import { type Clock, HOUR_MS, SECOND_MS } from "#base/time/time";
import { plainHost } from "#mesh/connections/pending-connections";
import type { OfficeNetworks } from "#office/network/office-networks";

/** The most refused clients that get an explanation at once. Any others are just disconnected. */
const EXPLANATIONS_MAX = 16;
/** How long to wait for a refused client's first byte, which shows whether it speaks TLS. */
const FIRST_BYTE_MS_MAX = 2 * SECOND_MS;
/** The fatal alert `access_denied` (RFC 8446, section 6). It needs no handshake. */
const TLS_ACCESS_DENIED = Uint8Array.of(0x15, 3, 3, 0, 2, 2, 49);

/** Once created, the filter attaches itself to each server that the node opens. */
export class InternetFilter {
  /** Subnets that may connect, in addition to private networks and the office's networks. */
  acceptFrom: readonly string[] = [];
  /** Returns the office's networks, or undefined while the node is starting. */
  office: () => Pick<OfficeNetworks, "isListed" | "isOutside"> | undefined = () => undefined;
  private lastRefused: { readonly ip: string; readonly atMs: number } | undefined;
  private openExplanations = 0;
  private readonly clock: Clock;

  constructor(clock: Clock) {
    this.clock = clock;
    OPENING_SERVERS.subscribe((server) =>
      gateConnections(server as Server, (socket, passOn) => this.admit(socket, passOn)),
    );
  }

  /** Reports the last refused address for an hour, or until its network is accepted. */
  faults(): readonly Fault[] {
    const { lastRefused: last, clock } = this;
    if (last === undefined || clock.monotonicMs() - last.atMs > HOUR_MS) return [];
    if (this.accepts(last.ip)) return [];
    return [fault("public-address-refused", { ip: last.ip })];
  }

  private admit(socket: Socket, passOn: () => void): void {
    // A connection that the client has already closed has no address.
    if (socket.remoteAddress === undefined) {
      socket.destroy();
      return;
    }

    const ip = plainHost(socket.remoteAddress);
    if (this.accepts(ip)) {
      passOn();
      return;
    }

    this.lastRefused = { ip, atMs: this.clock.monotonicMs() };
    if (this.openExplanations < EXPLANATIONS_MAX) this.explain(socket, ip);
    else socket.destroy();
  }

  private explain(socket: Socket, ip: string): void {
    this.openExplanations += 1;
    socket.once("close", () => {
      this.openExplanations -= 1;
    });

    detectProtocol(socket, FIRST_BYTE_MS_MAX, (protocol) => {
      if (protocol === "tls") socket.end(TLS_ACCESS_DENIED, () => socket.destroy());
      else closeWithProblem(socket, 403, refusalFor(ip));
    });
  }

  private accepts(ip: string): boolean {
    if (isPrivateAddress(ip)) return true;
    if (this.acceptFrom.some((subnet) => isInSubnet(ip, subnet))) return true;

    // Accept a public address if it is in one of this machine's subnets, or is listed in the
    // setting `access.networks`. The exception is a connected network that isn't the office's, such
    // as a café's.
    const office = this.office();
    if (office?.isOutside(ip)) return false;
    return isOnOwnNetwork(ip) || office?.isListed(ip) === true;
  }
}

function refusalFor(ip: string): string {
  return (
    `This server only accepts connections from private networks, and your address, ${ip}, is ` +
    "public. Connect to the office's network or to its VPN. If this address belongs to the " +
    "office, an administrator can add its network to access.networks."
  );
}
