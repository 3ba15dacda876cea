import { toHex } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import type { Entry } from "#mesh/protocol/replica/entry";
import { decodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import type { Replica } from "#mesh/protocol/replica/replica";
import { type Credential, type OfficeKey, readCredential } from "./credential.ts";
import { tagOf } from "./join-code.ts";

/** How many checked credentials to cache. A large office. */
const CHECKED_MAX = 1_024;

/** Decides who belongs to the office, from credentials and replicated data, and by no clock. */
export class Mesh {
  /** The office's public key. */
  readonly id: NodeId;
  /** The start of the id in hexadecimal digits: enough to tell offices apart on a LAN. */
  readonly tag: string;
  private readonly checked = new Map<string, Credential | undefined>();
  private replica: Replica | undefined;

  constructor(readonly key: OfficeKey) {
    this.id = key.office;
    this.tag = toHex(tagOf(key.office));
  }

  /** Sets the source of removals. Without one, only signatures are checked. */
  follow(replica: Replica): void {
    this.replica = replica;
  }

  /** Whether a node that shows this credential may connect and write. */
  admits(node: NodeId, encoded: Uint8Array): boolean {
    const { replica } = this;
    const credential = this.read(encoded);
    if (credential?.holder !== node) return false;
    if (replica === undefined) return true;
    if (replica.isRetired(node)) return false;

    return credential.chain.every((admitted, at, chain) =>
      replica.isAdmissionValid(chain[at - 1] ?? this.id, admitted),
    );
  }

  /** The credential in a node's own entries. */
  credentialOf(node: NodeId): Credential | undefined {
    const start = this.replica?.get(node, INCARNATION_KEY)?.entry;
    const credential = start && this.credentialIn(start);
    return credential?.holder === node ? credential : undefined;
  }

  private readonly credentialIn = oncePer(({ value }: Entry) => {
    const start = decodeIncarnationStart(value);
    return start && this.read(start.credential);
  });

  private read(encoded: Uint8Array): Credential | undefined {
    const name = toHex(this.key.hash(encoded));
    if (this.checked.has(name)) return this.checked.get(name);
    if (this.checked.size >= CHECKED_MAX) this.checked.clear();
    const credential = readCredential(encoded, this.key);
    this.checked.set(name, credential);
    return credential;
  }
}
