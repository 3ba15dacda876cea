import { subscribe } from "node:diagnostics_channel";
import type { Socket } from "node:net";
import { isInSubnet } from "#base/ip";
import { isOnOwnNetwork } from "#base/network/listen";
import { isPrivateAddress } from "#base/network/private-networks";
import { type Fault, fault } from "#base/problems/fault";
import { type Clock, HOUR_MS } from "#base/time/time";
import { plainHost } from "#mesh/links/pending-connections";

/**
 * Closes connections from the Internet on all ports of this process, before it reads from them.
 * systemd can't do this: its filter would also block the answers of Slack and ntfy.
 */
export class InternetFilter {
  /** Subnets that may connect, besides the private ones and this machine's own. */
  accepted: () => readonly string[] = () => [];
  private last: { readonly ip: string; readonly atMs: number } | undefined;

  constructor(private readonly clock: Clock) {
    subscribe("net.server.socket", (message) => this.admit((message as { socket: Socket }).socket));
  }

  /** A fault for an hour after a connection was closed, or until its network is accepted. */
  faults(): readonly Fault[] {
    const { last, clock } = this;
    if (last === undefined || clock.monotonicMs() - last.atMs > HOUR_MS) return [];
    if (this.accepts(last.ip)) return [];
    return [fault("public-address-refused", { ip: last.ip })];
  }

  private admit(socket: Socket): void {
    // A socket file has no address.
    if (socket.remoteAddress === undefined) return;
    const ip = plainHost(socket.remoteAddress);
    if (this.accepts(ip)) return;

    socket.destroy();
    this.last = { ip, atMs: this.clock.monotonicMs() };
  }

  private accepts(ip: string): boolean {
    if (isPrivateAddress(ip)) return true;
    return this.accepted().some((subnet) => isInSubnet(ip, subnet)) || isOnOwnNetwork(ip);
  }
}
