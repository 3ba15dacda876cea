import type { IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { canonicalAddress } from "#base/ip";
import { oncePer } from "#base/once-per";
import { audienceOf, type Caller, meets, type Need, type RequestSender } from "#feature/caller";
import { Refused } from "#feature/operation";
import type { ApiOptions } from "../options.ts";
import { Bearers, bearerOf } from "./bearers.ts";
import { isLoopback, mayBePlainProxy } from "./origin-check.ts";

/** Most proxies add one of these. nginx adds none by default. */
const PROXY_HEADERS = /^(?:forwarded|via|x-forwarded-.*|x-real-ip|x-client-ip|cf-connecting-ip)$/;

const SIGN_IN = "sign in as an administrator";
export const REFUSALS: Readonly<Record<Exclude<Need, "nothing">, string>> = {
  view: `to read this office, use a link with the role "view" or "use", or ${SIGN_IN}`,
  use: `you may not change this here: use a link with the role "use", or ${SIGN_IN}`,
  push: 'to send readings, use a link with the role "push", or the socket file on the Pi',
  administrator: `only administrators may do this: ${SIGN_IN}`,
  root: "only root on this Pi may do this: run the command there, with sudo",
};

const OTHER_NETWORK =
  ". If you are in a network of the office, an administrator can add it to access.networks";
const ON_PI = ". On the Pi, sudo is enough";

const rootSockets = new WeakSet<Socket>();

/** Marks a connection to the socket file, which only root and the Pi's own user can open. */
export function markAsRoot(socket: Socket): void {
  rootSockets.add(socket);
}

/** Finds out who sends a request, and whether she may. */
export class Authorizer {
  private readonly bearers: Bearers;
  private readonly nearSockets = new WeakSet<Socket>();

  constructor(private readonly options: ApiOptions) {
    this.bearers = new Bearers(options);
  }

  /** The first check, by the headers. `confirm` must follow. Throws `Refused`. */
  async admit(need: Need, incoming: IncomingMessage): Promise<Caller> {
    const bearer = bearerOf(incoming.headers);
    const named = bearer === undefined ? {} : this.bearers.keyOf(bearer);
    if (named === undefined) throw new Refused(401, "this is not a link's secret: copy it again");
    const found = this.options.facts.callerOf({ ...(await this.senderOf(incoming)), ...named });
    if (!found.ok) throw new Refused(401, found.error);

    const caller = found.value;
    if (need === "nothing" || meets(caller, need) || bearer !== undefined) return caller;

    if (need === "view" && caller.from === "machine") throw new Refused(401, REFUSALS.view + ON_PI);
    const isForVisitors = need === "view" || need === "use";
    const isRouted = caller.kind === "stranger" && !isPassedOn(incoming);
    throw new Refused(401, REFUSALS[need] + (isForVisitors && isRouted ? OTHER_NETWORK : ""));
  }

  /**
   * Admits a page of another website by a link's secret. The network, the device and the cookies of
   * its browser give it no rights. `confirm` must follow. Throws `Refused`.
   */
  admitOtherSite({ headers, socket }: IncomingMessage): Caller {
    const found = this.options.facts.callerOf({
      from: "elsewhere",
      ip: remoteAddressOf(socket),
      accepts: headers.accept ?? "",
      challenge: this.bearers.challenge(),
      ...this.bearers.keyOf(bearerOf(headers) ?? ""),
    });
    // All other keys get the same answer, so that a website can't try out passwords.
    if (!found.ok || found.value.kind !== "link" || found.value.signer === undefined) {
      throw new Refused(403, "pages of other websites need the secret of a valid link");
    }
    return found.value;
  }

  /** The second check, with the body: a key's signature, then its rights. Throws `Refused`. */
  confirm(need: Need, caller: Caller, incoming: IncomingMessage, body: Uint8Array): void {
    const { key, signer } = caller;
    if (key !== undefined && signer === undefined) {
      const { method = "", url: target = "", headers } = incoming;
      const accepted = this.bearers.accept(key, bearerOf(headers) ?? "", { method, target, body });
      if (!accepted.ok) throw new Refused(401, accepted.error);
    }

    if (need !== "nothing" && !meets(caller, need)) throw new Refused(403, REFUSALS[need]);
  }

  /** For long connections: whether the caller of a request would still get to read the same. */
  isUnchanged(caller: Caller, incoming: IncomingMessage): boolean {
    const now = this.options.facts.callerOf({ ...caller, from: this.placeOf(incoming) });
    return now.ok && meets(now.value, "view") && audienceOf(now.value) === audienceOf(caller);
  }

  private async senderOf(incoming: IncomingMessage): Promise<RequestSender> {
    const address = remoteAddressOf(incoming.socket);
    await this.noteIfNear(incoming.socket);
    return {
      from: this.placeOf(incoming),
      ip: address === "" || isLoopback(address) ? undefined : address,
      accepts: incoming.headers.accept ?? "",
      cookie: incoming.headers.cookie,
      challenge: this.bearers.challenge(),
    };
  }

  private readonly noteIfNear = oncePer(async (socket: Socket): Promise<void> => {
    const address = remoteAddressOf(socket);
    if (address === "" || isLoopback(address)) return;
    if (await this.options.facts.isNear(address)) this.nearSockets.add(socket);
  });

  private placeOf(incoming: IncomingMessage): RequestSender["from"] {
    const place = this.placeOfSocket(incoming.socket);
    if (place === "elsewhere" || isPassedOn(incoming)) return "elsewhere";
    return mayBePlainProxy(incoming) ? "maybe-proxy" : place;
  }

  /** A loopback address proves little: a tunnel or a proxy on this Pi has it too. */
  private placeOfSocket(socket: Socket): RequestSender["from"] {
    if (rootSockets.has(socket)) return "socket";

    const address = remoteAddressOf(socket);
    if (isLoopback(address)) return "machine";
    const isInside = this.nearSockets.has(socket) || this.options.facts.isInFurtherNetwork(address);
    return isInside ? "office" : "elsewhere";
  }
}

function isPassedOn({ headers }: IncomingMessage): boolean {
  return Object.keys(headers).some((header) => PROXY_HEADERS.test(header));
}

/** An IPv4 caller of a port for both families has its IPv4 address here. "": a socket file. */
function remoteAddressOf(socket: Socket): string {
  return canonicalAddress(socket.remoteAddress ?? "");
}
