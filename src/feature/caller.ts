import type { Change, Signer } from "../base/change.ts";
import type { NodeId } from "../base/id.ts";
import { explainInEnglish } from "../base/readings/output-reason.ts";
import type { Link } from "./writers.ts";

/** "use" includes "view". "push" only sends readings. */
export type Role = "administrator" | Link["role"] | "none";

/**
 * The role that an operation needs. "view" reads data about people. "root" is only for root on this
 * Pi. "nothing" is for a write that judges its caller itself.
 */
export type Need = Exclude<Role, "none"> | "root" | "nothing";

/** "public": may not read data about people. */
export type Audience = "all" | "public";

/** A device on the office network. */
export interface CallingDevice {
  readonly mac: string;
  readonly ip: string;
  /** The person who registered it. */
  readonly owner: string | undefined;
}

/** A request's way to this Pi, and the key that it has proved. */
export interface RequestSender {
  /** "socket": the socket file. "machine": loopback. "elsewhere": another network, or a proxy. */
  readonly from: "socket" | "machine" | "office" | "elsewhere";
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
  readonly audience: Audience;
  /** The name of the administrator or the link. */
  readonly name?: string;
  readonly link?: Link;
  /** The sender's device, if this Pi can tell which one it is. */
  device(): Promise<CallingDevice | undefined>;
  /** Stores changes, signed by `signer` or else as a visitor's. Throws `Refused`. */
  change(changes: readonly Change[]): Promise<void>;
}

/**
 * Whether a caller may call an operation. Root may call all: an operation has only this Pi's power,
 * which root has anyway. Changes are judged by their signatures.
 */
export function meets({ kind, from, role, audience }: Caller, need: Need): boolean {
  if (need === "nothing" || kind === "root") return true;
  if (need === "view") return audience === "all";
  // Root is still root if the command also sends a key from its environment.
  if (need === "root") return from === "socket";
  return role === "administrator" || role === need;
}

const BY_SOMEBODY = { type: "by-hand", who: "somebody" } as const;

/**
 * A copy of a document for the audience "public". Each field `who` loses its name, and so does the
 * sentence `because` beside it. A name in a target would tell who is in. So would the
 * title of a booking, which is left out.
 */
export function withoutNames<T>(document: T): T {
  if (Array.isArray(document)) return document.map(withoutNames) as T;
  if (typeof document !== "object" || document === null) return document;
  const { who, reason, because, wanted, state } = document as Record<string, unknown>;
  const hasNamingSentence = because !== undefined && Object(reason).type === "by-hand";
  // An output explains what is wanted, and a receipt its state.
  const switched = (wanted ?? state) === "on" ? "on" : "off";
  const copy = Object.entries(document)
    .filter(([field]) => field !== "title" || !("from" in document))
    .map(([field, value]) => [field, withoutNames(value)]);
  return {
    ...Object.fromEntries(copy),
    ...(typeof who === "string" && { who: BY_SOMEBODY.who }),
    ...(hasNamingSentence && { because: explainInEnglish(BY_SOMEBODY, switched) }),
  };
}
