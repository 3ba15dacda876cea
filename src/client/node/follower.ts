// Runs the failover in Node.js, for the `watch` command and for `watercooler/client`.
//
// Each of the two has its own rules for trusting home. The rule for the other Pis is shared: if
// there is a token, or if home uses HTTPS, a Pi must present the certificate that the live data
// names. That proves that the Pi belongs to the office, whoever has taken its address since.

import { systemTimers } from "#base/time/timers";
import { type Attempt, Failover, type FailoverListener } from "../failover.ts";
import { KnownPis } from "./known-pis.ts";
import { NodeLiveSocket, type PiConnection } from "./live-socket.ts";
import { type Certificate, openSocket } from "./pi-socket.ts";

export interface Home {
  /** The address that the user chose, without a trailing slash. */
  readonly url: string;
  /** The `Authorization` header for all Pis, if there is a token. */
  readonly authorization: string | undefined;
  /** Opens a connection that is safe for the token, to the given IP address if there is one. */
  connect(signal: AbortSignal, address?: string): Promise<PiConnection>;
}

export interface FollowerListener extends FailoverListener {
  /** Reports why an attempt has failed, or why the live socket has ended. */
  error(origin: string, error: unknown): void;
}

export class Follower {
  readonly failover: Failover<NodeLiveSocket>;
  private readonly home: Home;
  private readonly listener: FollowerListener;
  private readonly pis;

  constructor(home: Home, listener: FollowerListener, pis = new KnownPis(home.url)) {
    this.home = home;
    this.listener = listener;
    this.pis = pis;
    this.failover = new Failover(
      {
        home: home.url,
        timers: systemTimers,
        random: Math.random,
        others: () => pis.origins(),
        attempt: (attempt) => this.attempt(attempt),
        accepts: (origin, snapshot) => origin === home.url || pis.isSameOffice(snapshot),
      },
      {
        ...listener,
        message: (message) => {
          pis.note(message);
          listener.message(message);
        },
      },
    );
  }

  /** Opens another connection to the Pi of a socket. Nothing has been sent on it yet. */
  async connectTo({ origin, address }: NodeLiveSocket, signal: AbortSignal): Promise<PiConnection> {
    const { url, authorization } = this.home;
    if (origin === url) return this.home.connect(signal, address);

    const needsTls = authorization !== undefined || url.startsWith("https:");
    const trusts = ({ fingerprint }: Certificate) => this.pis.isOfficeCertificate(fingerprint);
    const socket = await openSocket({ url: origin, ...(needsTls && { trusts }) }, signal);
    const { host } = new URL(origin);
    return { socket, headers: { host, ...(authorization && { authorization }) } };
  }

  private attempt({ origin, open }: Attempt<NodeLiveSocket>): void {
    open(({ received, closed }) => {
      const socket = new NodeLiveSocket(origin);
      void socket
        .read((signal) => this.connectTo(socket, signal), received)
        .catch((error: unknown) => {
          if (!socket.signal.aborted) this.listener.error(origin, error);
        })
        .then(closed);
      return socket;
    });
  }
}
