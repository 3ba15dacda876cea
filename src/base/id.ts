// Node IDs and network addresses. Both are branded strings, so the compiler doesn't accept an
// unchecked string in their place.

import { base58 } from "@scure/base";
import { tryDecode } from "./bytes/bytes.ts";

declare const brand: unique symbol;
type Branded<Name extends string> = string & { readonly [brand]: Name };

/** A node's identity: its Ed25519 public key as a `did:key` (W3C did:key method, 0xed01 prefix). */
export type NodeId = Branded<"NodeId">;

/** The address of a node: `host:port`, with an IPv6 host in square brackets. */
export type Address = Branded<"Address">;

const PREFIX = "did:key:z";
/** The length is checked before decoding, because decoding base 58 takes quadratic time. */
const ID_LENGTH = 56;
const ED25519_MULTICODEC = [0xed, 0x01] as const;
export const PUBLIC_KEY_BYTES = 32;

/** Returns the node ID for a 32-byte Ed25519 public key. */
export function nodeIdOfKey(publicKey: Uint8Array): NodeId {
  const prefixed = new Uint8Array(PUBLIC_KEY_BYTES + 2);
  prefixed.set(ED25519_MULTICODEC);
  prefixed.set(publicKey.subarray(0, PUBLIC_KEY_BYTES), 2);
  return (PREFIX + base58.encode(prefixed)) as NodeId;
}

/** Returns the public key in a node ID, or undefined if the text isn't an Ed25519 `did:key`. */
export function keyOfNodeId(id: string): Uint8Array | undefined {
  if (id.length !== ID_LENGTH || !id.startsWith(PREFIX)) return undefined;

  const bytes = tryDecode(base58, id.slice(PREFIX.length));
  if (bytes?.length !== PUBLIC_KEY_BYTES + 2) return undefined;
  if (bytes[0] !== ED25519_MULTICODEC[0] || bytes[1] !== ED25519_MULTICODEC[1]) return undefined;
  return bytes.subarray(2);
}

export function parseNodeId(text: string): NodeId | undefined {
  return keyOfNodeId(text) === undefined ? undefined : (text as NodeId);
}

/**
 * Returns an ID's last eight characters, for display. They aren't unique enough for comparisons.
 */
export function shortId(id: string): string {
  return id.slice(-8);
}

/** Parses `host:port`. IPv6 hosts need square brackets. */
export function parseAddress(text: string): Address | undefined {
  const parts = splitAddress(text);
  return parts === undefined ? undefined : (text as Address);
}

/** Joins a host and a port, with square brackets around an IPv6 host. */
export function addressOf(host: string, port: number): Address {
  return (host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`) as Address;
}

/** Returns an address's host (without brackets) and port, or undefined if it is invalid. */
export function splitAddress(text: string): { host: string; port: number } | undefined {
  const match = /^(?:\[([0-9a-fA-F:.]+(?:%[\w.-]+)?)\]|([\w.-]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (host === undefined || port < 1 || port > 65_535) return undefined;
  return { host, port };
}

/**
 * Splits a validated `listen` setting into its host (without brackets) and port. An empty setting
 * gives "" and 0.
 */
export function splitListen(listen: string): { host: string; port: number } {
  const [, host = "", port = 0] = /^\[?(.*?)\]?:(\d+)$/.exec(listen) ?? [];
  return { host, port: Number(port) };
}

/** Tells at which of a machine's addresses a server that listens on `host` can be reached. */
export function reachOf(host: string): "loopback" | "one-address" | "all-addresses" {
  if (/^(?:127\.|::1$|localhost$)/.test(host)) return "loopback";
  return host === "::" || host === "0.0.0.0" ? "all-addresses" : "one-address";
}
