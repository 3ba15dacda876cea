import { base64urlnopad } from "@scure/base";
import type { Change } from "#base/change";
import type { NodeId } from "#base/id";
import { oncePer } from "#base/once-per";
import { type Fault, fault } from "#base/problems/fault";
import { err, ok, type Result } from "#base/result";
import type { Service } from "#base/service";
import { type Millis, SECOND_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import { Refused } from "#feature/operation";
import { administratorsTable } from "#feature/writers";
import type { NodeContext } from "#mesh/node-context";
import { ONLY } from "#mesh/tables/keys";
import type { OwnRow } from "#mesh/tables/own-table";
import { officeDevices } from "#office/devices/devices";
import { historyEntries } from "#office/history/exchange/publisher";
import { nodeName, nodeRoom } from "#office/nodes/nodes";
import { wallMsForEnds } from "#office/nodes/office-clock";
import { nodeTable } from "#office/nodes/tables";
import type { OpenedTrust } from "../open-trust.ts";
import { isPermitFor, issueCredential } from "./credential.ts";
import { isLeftOut } from "./membership.ts";
import {
  type JoinCodeDocument,
  type MemberDocument,
  type SignedEntryDocument,
  USES_MAX,
} from "./schemas.ts";
import {
  admittedTable,
  endingsBySubject,
  joinCodeTable,
  type Permit,
  removedPis,
  removedPiTable,
  revokedCodes,
  revokedCodeTable,
} from "./tables.ts";

export const JOIN_REFUSALS = ["unknown", "expired", "used-up", "revoked", "removed"] as const;
/** "busy": this member can't admit a Pi now, but another one may. */
export type JoinRefusal = (typeof JOIN_REFUSALS)[number] | "busy";

const REVIEW_MS = SECOND_MS;
/**
 * How long the signatures of a former administrator go on counting for what they have decided here.
 * The owner signs them again, but her changes can arrive in any order.
 */
export const DOUBT_MS = 30 * SECOND_MS;

/** Admits the Pis that prove a join code, and drops those that are no members any more. */
export class Members implements Service {
  private isReviewDue = true;
  /** The number of removals and revocations at the last review. */
  private reviewedRemovals = 0;
  /** Since when a member or a removal is doubtful, monotonic. */
  private doubtfulMs = new Map<NodeId, Millis>();

  constructor(
    private readonly context: NodeContext,
    private readonly trust: OpenedTrust,
  ) {}

  start(): void {
    const { mesh, replica } = this.context;
    replica.onKeyChange([joinCodeTable, revokedCodeTable, removedPiTable], () => {
      this.isReviewDue = true;
    });
    mesh.every(REVIEW_MS, () => this.review());
  }

  /** Gives a credential to a Pi that has proved its key. It is on the disk as a use of the code. */
  admit(node: NodeId, permit: Permit): Result<Uint8Array, JoinRefusal> {
    const { replica, self, log } = this.context;
    const { mesh, signer, identity } = this.trust;
    if (replica.isRetired(node)) return err("removed");
    const code = joinCodeTable.get(replica, permit.code);
    if (code === undefined || !isPermitFor(node, permit, mesh.key)) return err("unknown");
    const users = this.codesOfPis();
    // A Pi asks again if the answer got lost.
    users.delete(node);
    const { state } = this.stateOf(permit.code, code, users);
    if (state !== "open") return err(state);
    // The removal of this Pi has to list the Pis that it admitted.
    if (admittedTable.rowsIn(replica.state(self)).length >= USES_MAX) return err("busy");
    const admitter = { office: mesh.id, signer, credential: identity.credential, replica };
    const rank = 1 + new Set([...users.keys(), ...replica.retiredNodes()]).size;
    const credential = issueCredential(admitter, node, permit, rank);
    if (credential === undefined || !mesh.admits(node, credential)) return err("busy");
    if (!admittedTable.set(this.context, node, permit).ok) return err("busy");
    log.write("info", "admitted a Pi", { name: permit.names[0] ?? "" });
    return ok(credential);
  }

  /** All join codes, the one that ends last first. */
  codes(): readonly JoinCodeDocument[] {
    const users = this.codesOfPis();
    return joinCodeTable
      .rows(this.context.replica)
      .toSorted((left, right) => right.value.endsMs - left.value.endsMs)
      .map(({ key, value, who = "" }) => ({
        key,
        uses: value.uses,
        ends: instant(value.endsMs),
        by: who,
        ...this.stateOf(key, value, users),
      }));
  }

  /** All Pis, with what a client needs to remove or replace one. */
  documents(): readonly MemberDocument[] {
    const { replica, mesh } = this.context;
    const { mesh: office } = this.trust;
    const unsigned = mesh.tables.registers.flatMap((table) =>
      table
        .rows(replica)
        .flatMap(({ key, by, signed }) => (signed ? [] : { by, key: table.entryKey(key) })),
    );
    const unadopted = [...officeDevices(replica).values()].filter(({ isAdopted }) => !isAdopted);
    const overused = this.codes().flatMap(({ key, used, uses }) => (used > uses ? key : []));
    return [...this.codesOfPis()].map(([id, code]) => {
      const isSeen = nodeTable.get(replica, id, ONLY) !== undefined;
      return {
        id,
        name: isSeen ? nodeName(replica, id) : null,
        room: isSeen ? nodeRoom(replica, id) : null,
        code: code === undefined || code === office.id ? null : code,
        is_code_overused: code !== undefined && overused.includes(code),
        chain: office.credentialOf(id)?.chain.slice(0, -1) ?? [],
        vouched_for: unsigned.flatMap(({ by, key }) => (by === id ? key : [])),
        unadopted: Object.fromEntries(
          unadopted.filter(({ pi }) => pi === id).map((one) => [one.id, one.settings]),
        ),
      };
    });
  }

  /** The entries in which a Pi has published the hashes of its past readings. */
  history(node: NodeId): readonly SignedEntryDocument[] {
    return historyEntries(this.context.replica, node).map(({ body, signature }) => ({
      body: base64urlnopad.encode(body),
      signature: base64urlnopad.encode(signature),
    }));
  }

  /**
   * Throws `Refused` if changes would end this Pi's membership without removing it by name, or
   * would leave no connected Pi to pass them on. So they never end the last Pi.
   */
  checkRemovals(changes: readonly Change[]): void {
    const { self, mesh, replica } = this.context;
    const removed = endingsBySubject(removedPiTable.writtenBy(changes));
    const revoked = endingsBySubject(revokedCodeTable.writtenBy(changes));
    const ends = (node: NodeId) => {
      const credential = this.trust.mesh.credentialOf(node);
      return removed.has(node) || (credential && isLeftOut(credential, removed, revoked));
    };
    if (!ends(self)) return;

    if (!removed.has(self)) {
      const fix = "name it among the Pis that stay, or use another Pi";
      throw new Refused(409, `this Pi would lose its access too: ${fix}`);
    }
    // A peer without entries only listens, and can't keep the office going.
    if (mesh.peers.some((peer) => replica.state(peer) !== undefined && !ends(peer))) return;
    throw new Refused(409, "the last connected Pi can't be removed: use another Pi, or add one");
  }

  /** All Pis with the keys of their join codes, also those that were admitted and never seen. */
  private codesOfPis(): Map<NodeId, NodeId | undefined> {
    const { replica, mesh } = this.context;
    // A peer that only listens is in no entry.
    const codes = new Map<NodeId, NodeId | undefined>(mesh.peers.map((id) => [id, undefined]));
    for (const { entry } of replica.live(`${admittedTable.name}/`)) {
      const row = admittedTable.read(entry);
      if (row === undefined || !this.isGenuine(row)) continue;
      if (!revokedCodes(replica).has(row.value.code)) codes.set(row.key, row.value.code);
    }
    for (const [node, ticket] of replica.capacity.dropped) codes.set(node, ticket?.code);
    for (const { origin } of replica.origins()) {
      codes.set(origin, this.trust.mesh.credentialOf(origin)?.code);
    }
    for (const node of replica.retiredNodes()) codes.delete(node);
    return codes;
  }

  faults(): readonly Fault[] {
    const { mesh, replica, self } = this.context;
    const own = this.trust.mesh.credentialOf(self);
    // The only Pi of an office is refused by the Pis of other offices.
    const knowsOthers = own?.chain.length !== 1 || [...replica.origins()].length > 1;
    const isStranger = own !== undefined && this.trust.mesh.standingOf(self, own) === "stranger";
    const overused = this.codes().filter(
      ({ used, uses, state }) => used > uses && state !== "revoked",
    );
    const isRefused = (mesh.isRefused && knowsOthers) || isStranger;
    return [
      ...(isRefused ? [fault("pi-refused")] : []),
      ...overused.slice(0, 1).map(({ used, uses }) => fault("join-code-overused", { used, uses })),
    ];
  }

  private stateOf(
    key: NodeId,
    { uses, endsMs }: { readonly uses: number; readonly endsMs: Millis },
    users: ReadonlyMap<NodeId, NodeId | undefined>,
  ): Pick<JoinCodeDocument, "used" | "state"> {
    const used = [...users.values()].filter((code) => code === key).length;
    if (revokedCodes(this.context.replica).has(key)) return { used, state: "revoked" };
    if (used >= uses) return { used, state: "used-up" };
    return { used, state: wallMsForEnds(this.context) >= endsMs ? "expired" : "open" };
  }

  /** Without this check, a hacked Pi could use up every code. */
  private readonly isGenuine = oncePer(({ key, value }: OwnRow<NodeId, Permit>) =>
    isPermitFor(key, value, this.trust.mesh.key),
  );

  /** Drops strangers now. Undoes what only a former administrator has signed after `DOUBT_MS`. */
  private review(): void {
    if (!this.isReviewDue && this.doubtfulMs.size === 0) return;
    this.isReviewDue = false;
    const { replica, mesh, clock, self } = this.context;
    const { mesh: office } = this.trust;
    const nowMs = clock.monotonicMs();
    const before = this.doubtfulMs;
    this.doubtfulMs = new Map();
    const hasLapsed = (node: NodeId) => {
      const sinceMs = before.get(node) ?? nowMs;
      if (nowMs - sinceMs < DOUBT_MS) this.doubtfulMs.set(node, sinceMs);
      return nowMs - sinceMs >= DOUBT_MS;
    };
    // Without a valid list, a new owner has not yet signed what the former one had signed.
    if (administratorsTable.row(replica, ONLY) !== undefined) {
      for (const node of replica.retiredNodes()) {
        if (!removedPis(replica).has(node) && hasLapsed(node)) replica.reinstate(node);
      }
      for (const { origin } of [...replica.origins()]) {
        const isDoubtful = office.standingOf(origin, office.credentialOf(origin)) === "doubtful";
        if (isDoubtful && origin !== self && hasLapsed(origin)) replica.forget(origin);
      }
    }
    mesh.expelStrangers((node, credential) => office.admits(node, credential));
    this.reopenAfterRemoval();
  }

  /** Only an administrator's signature makes a full Pi fetch the dropped members again. */
  private reopenAfterRemoval(): void {
    const { replica } = this.context;
    const removals = removedPiTable.rows(replica).length + revokedCodeTable.rows(replica).length;
    if (removals !== this.reviewedRemovals) replica.capacity.reopen();
    this.reviewedRemovals = removals;
  }
}
