import type { Change, Signer } from "#base/change";
import type { NodeId } from "#base/id";
import type { ProblemAudience } from "#base/problems/order";
import type { Link } from "./writers.ts";

/** "use" includes "view". "push" only sends readings, and reads as little as "none". */
type Role = "administrator" | Link["role"] | "none";

/**
 * The role that an operation needs. "root" is only for root on this Pi. "nothing" is open even in
 * a closed office, so its answers and errors must tell nothing about the office.
 */
export type Need = Exclude<Role, "none"> | "root" | "nothing";

/** A host on the office network. */
export interface CallingHost {
  readonly mac: string;
  readonly ip: string;
  /** The person who registered it. */
  readonly owner: string | undefined;
}

/** A request's way to this Pi, and the key that it has proved. */
export interface RequestSender {
  /**
   * - "socket": the socket file.
   * - "machine": loopback.
   * - "office": a network of the office.
   * - "maybe-proxy": one of these three, but perhaps for somebody else. A visitor without a host.
   * - "elsewhere": another network, or a proxy that says that it is one.
   */
  readonly from: "socket" | "machine" | "office" | "maybe-proxy" | "elsewhere";
  /** The IP address; undefined for a program on this Pi. */
  readonly ip: string | undefined;
  readonly key?: NodeId;
  /** Set if the request has the key's secret, so that this Pi can sign for it. */
  readonly signer?: Signer;
  /** The media types that the sender wants, as in the `Accept` header. */
  readonly accepts: string;
  /** The header `Cookie`. */
  readonly cookie?: string | undefined;
  /** For the sender's next signed requests. */
  readonly challenge: string;
}

/** The sender of a request, with its rights. */
export interface Caller extends RequestSender {
  /** A visitor is on the office's own network and has no key. A stranger is on another one. */
  readonly kind: "root" | "administrator" | "link" | "visitor" | "stranger";
  readonly role: Role;
  /** The name of the administrator or the link. */
  readonly name?: string;
  readonly link?: Link;
  /** The sender's host, if this Pi can tell which one it is. */
  host(): Promise<CallingHost | undefined>;
  /** Stores changes, signed by `signer` or else as a visitor's. Throws `Refused`. */
  change(changes: readonly Change[]): Promise<void>;
}

/**
 * Whether a caller may call an operation. Root may call all: an operation has only this Pi's power,
 * which root has anyway. Changes are judged by their signatures.
 */
export function meets({ kind, from, role }: Caller, need: Need): boolean {
  if (need === "nothing" || kind === "root") return true;
  // Root is still root if the command also sends a key from its environment.
  if (need === "root") return from === "socket";
  if (need === "view" && (role === "use" || from === "socket")) return true;
  return role === "administrator" || role === need;
}

/** The narrowest audience whose problems a caller may read. */
export function audienceOf(caller: Caller): ProblemAudience {
  return meets(caller, "administrator") ? "administrators" : "users";
}
