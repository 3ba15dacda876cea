// Decides whether a node is a member of the office. The answer determines both who can connect and
// whose entries the replica accepts.
//
// A node proves its membership with a credential. That is a signed chain from the office's first Pi
// to the node, in which each Pi has admitted the next.

import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import type { Entry } from "#mesh/protocol/replica/entry";
import { decodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import type { Replica } from "#mesh/protocol/replica/replica";
import { type Credential, type OfficeKey, readCredential } from "./credential.ts";
import { tagOf } from "./join-code.ts";

/** How many verified credentials to cache. This is enough for a large office. */
const CHECKED_MAX = 1_024;

/** Checks membership using only credentials and replicated data, so a wrong clock has no effect. */
export class Mesh {
  /** The office's public key. */
  readonly id: NodeId;
  /** The start of the id in hexadecimal, which is enough to tell offices apart on a LAN. */
  readonly tag: string;
  private readonly checked = new Map<string, Credential | undefined>();
  private replica: Replica | undefined;
  readonly key: OfficeKey;

  constructor(key: OfficeKey) {
    this.key = key;
    this.id = key.office;
    this.tag = tagOf(key.office).toHex();
  }

  /** Sets the replica from which removals are read. Until then, only signatures are checked. */
  follow(replica: Replica): void {
    this.replica = replica;
  }

  /** Whether a node that presents this credential is allowed to connect and to write entries. */
  admits(node: NodeId, encoded: Uint8Array): boolean {
    return this.refusalOf(node, encoded) === undefined;
  }

  /**
   * Returns why a node with this credential is refused, or undefined for a member. If A admitted B,
   * then removing A also removes B, unless that removal says to keep B.
   */
  refusalOf(node: NodeId, encoded: Uint8Array): "not-member" | "peer-removed" | undefined {
    const { replica } = this;
    const credential = this.verifyCached(encoded);
    if (credential?.holder !== node) return "not-member";
    if (replica === undefined) return undefined;
    if (replica.isRetired(node)) return "peer-removed";

    const isChainValid = credential.chain.every((admitted, index, chain) =>
      replica.isAdmissionValid(chain[index - 1] ?? this.id, admitted),
    );
    return isChainValid ? undefined : "peer-removed";
  }

  /** Returns the verified credential from a node's own entries, if there is one. */
  credentialOf(node: NodeId): Credential | undefined {
    // A node includes its credential in the entry that starts each series of its writes.
    const start = this.replica?.get(node, INCARNATION_KEY)?.entry;
    const credential = start && this.cachedCredentialIn(start);
    return credential?.holder === node ? credential : undefined;
  }

  private readonly cachedCredentialIn = oncePer(({ value }: Entry) => {
    const start = decodeIncarnationStart(value);
    return start && this.verifyCached(start.credential);
  });

  private verifyCached(encoded: Uint8Array): Credential | undefined {
    const cacheKey = this.key.hash(encoded).toHex();
    if (this.checked.has(cacheKey)) return this.checked.get(cacheKey);

    if (this.checked.size >= CHECKED_MAX) this.checked.clear();
    const credential = readCredential(encoded, this.key);
    this.checked.set(cacheKey, credential);
    return credential;
  }
}
