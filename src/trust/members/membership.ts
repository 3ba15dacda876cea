import { toHex } from "#base/bytes/bytes";
import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { administrator, administratorsTable, ownerTable } from "#feature/writers";
import type { CapacityRules } from "#mesh/protocol/replica/capacity";
import type { Entry } from "#mesh/protocol/replica/entry";
import { decodeIncarnationStart, INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ONLY } from "#mesh/tables/keys";
import { type CodeMaker, type Credential, type OfficeKey, readCredential } from "./credential.ts";
import { type Ending, keeps } from "./ending.ts";
import { tagOf } from "./join-code.ts";
import { joinCodeTable, removedPis, revokedCodes } from "./tables.ts";

/** How many checked credentials to cache. A large office. */
const CHECKED_MAX = 1_024;

/**
 * "doubtful": the credential depends on something that a former administrator signed. The owner's
 * new signature for it may be on its way.
 */
type Standing = "member" | "doubtful" | "stranger";

/** Decides who belongs to the office, from credentials and replicated data, and by no clock. */
export class Mesh {
  /** The public half of the recovery key. */
  readonly id: NodeId;
  /** The start of the id in hexadecimal digits: enough to tell offices apart on a LAN. */
  readonly tag: string;
  private readonly checked = new Map<string, Credential | undefined>();
  private replica: Replica | undefined;

  constructor(readonly key: OfficeKey) {
    this.id = key.office;
    this.tag = toHex(tagOf(key.office));
  }

  /** Sets the source of removals and revocations. Without one, only signatures are checked. */
  follow(replica: Replica): void {
    this.replica = replica;
  }

  /** Whether a node that shows this credential may link and write. A known one may be doubtful. */
  admits(node: NodeId, credential: Uint8Array): boolean {
    const standing = this.standingOf(node, this.read(credential));
    return standing === "doubtful"
      ? this.replica?.state(node) !== undefined
      : standing === "member";
  }

  /** Tells the replica of `self` which members are beyond the uses of their join codes. */
  capacityRules(self: NodeId): CapacityRules {
    return {
      self,
      ticketIn: (encoded) => {
        const credential = this.read(encoded);
        return credential && { code: credential.code, uses: credential.uses };
      },
      isSettled: (code) => this.replica !== undefined && revokedCodes(this.replica).has(code),
    };
  }

  /** The credential in a node's own entries. */
  credentialOf(node: NodeId): Credential | undefined {
    const start = this.replica?.get(node, INCARNATION_KEY)?.entry;
    const credential = start && this.credentialIn(start);
    return credential?.holder === node ? credential : undefined;
  }

  standingOf(node: NodeId, credential: Credential | undefined): Standing {
    const { replica } = this;
    if (credential?.holder !== node) return "stranger";
    if (replica === undefined) return "member";
    const { chain, code, maker } = credential;
    const removed = removedPis(replica);
    if (replica.isRetired(node) || isLeftOut(credential, removed, revokedCodes(replica))) {
      return "stranger";
    }
    const isDoubtful =
      chain.some((one) => replica.isRetired(one) && !removed.has(one)) ||
      (joinCodeTable.get(replica, code) === undefined && isFormer(replica, maker));
    return isDoubtful ? "doubtful" : "member";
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

/** Whether one of these removals of Pis or revocations of codes ends a credential. */
export function isLeftOut(
  { holder, chain, code }: Credential,
  removed: ReadonlyMap<NodeId, readonly Ending[]>,
  revoked: ReadonlyMap<NodeId, readonly Ending[]>,
): boolean {
  const keepsNone = (endings: readonly Ending[] | undefined, nodes: readonly NodeId[]) =>
    (endings ?? []).some((ending) => !nodes.some((node) => keeps(ending, node)));
  return (
    chain.some((one, at) => keepsNone(removed.get(one), chain.slice(at + 1))) ||
    keepsNone(revoked.get(code), [holder])
  );
}

/**
 * Whether the maker of a code is no administrator any more. A Pi can't tell if the credential has
 * newer rows than its replica, or while a new owner has not signed the list of administrators.
 */
function isFormer(replica: Replica, maker: CodeMaker): boolean {
  const ownerVersion = ownerTable.row(replica, ONLY)?.signed?.version ?? 0;
  const listVersion = administratorsTable.row(replica, ONLY)?.signed?.version;
  if (listVersion === undefined || administrator(replica, maker.key) !== undefined) return false;
  return (ownerVersion - maker.ownerVersion || listVersion - maker.listVersion) >= 0;
}
