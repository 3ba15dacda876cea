// Stores requests to register another phone or laptop under a name that is already taken. People
// normally prove that the name is theirs with a code from their registered phone. Without that
// code, they make a request, which an administrator approves or declines.

import { refusal } from "#base/problems/refusals";
import type { Service } from "#base/service";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import { orRefuse, Refused } from "#feature/operation";
import type { NodeContext } from "#mesh/node-context";
import { latestRequests, requestedNames } from "../network/owners.ts";
import { phoneTable, requestTable } from "../network/tables.ts";
import { phonesOf } from "./phones.ts";

/** Anyone can make up MAC addresses, so beyond this limit new requests replace the oldest. */
const REQUESTS_MAX = 16;
const REQUESTS_PER_SECOND = 0.1;
const EXPIRES_MS = DAY_MS;
/** The `sameOwnerAs` of a row that closes a request. */
const NOBODY = "";

/** Stores the requests that this Pi receives, until they are granted, closed or a day old. */
export class NameRequests implements Service {
  private readonly limit = new TokenBucket(REQUESTS_PER_SECOND, REQUESTS_MAX);
  private readonly context: NodeContext;

  constructor(context: NodeContext) {
    this.context = context;
  }

  start(): void {
    const { mesh, timers } = this.context;
    mesh.every(MINUTE_MS, () => this.deleteOld());
    // A granted request must go at once, or it would be open again if its phone were removed.
    mesh.onEntries((entries) => {
      const isRelevant = entries.some(({ key }) => phoneTable.has(key) || requestTable.has(key));
      if (isRelevant) timers.set(0, () => this.deleteOld());
    });
  }

  /** Records a request. Throws `Refused` for an unknown person, or after too many requests. */
  add(mac: string, person: string): void {
    const { context } = this;
    const [registered] = phonesOf(context.replica, person);
    if (registered === undefined) {
      throw new Refused(404, refusal("person-name-free", { name: person }));
    }
    if (!this.limit.take(1, context.clock.monotonicMs())) {
      throw new Refused(429, refusal("too-many-requests"));
    }

    // The request identifies the person by the MAC address of a phone that they have registered.
    this.write(mac, registered.key);
  }

  /** Declines or withdraws a host's request on all Pis. Returns false if it has none. */
  close(mac: string): boolean {
    if (!requestedNames(this.context.replica).has(mac)) return false;

    this.write(mac, NOBODY);
    return true;
  }

  private write(mac: string, sameOwnerAs: string): void {
    const { context } = this;
    const version = (latestRequests(context.replica).get(mac)?.value.version ?? 0) + 1;
    orRefuse(requestTable.set(context, mac, { sameOwnerAs, version }, "durable"));
    this.deleteOld();
  }

  /**
   * Deletes this Pi's requests that are granted, closed, surplus or expired. `heardMs` is when a
   * row was stored.
   */
  private deleteOld(): void {
    const { context } = this;
    const { replica, self } = context;
    const nowMs = context.clock.monotonicMs();
    const own = requestTable
      .rowsIn(replica.state(self))
      .sort((left, right) => right.heardMs - left.heardMs);
    if (own.length === 0) return;

    const latest = latestRequests(replica);
    const pending = requestedNames(replica);
    const requests = own.filter(({ value }) => value.sameOwnerAs !== NOBODY);
    const open = requests
      .filter(({ key: mac }) => pending.has(mac) && latest.get(mac)?.origin === self)
      .filter(({ heardMs }) => nowMs - heardMs < EXPIRES_MS)
      .slice(0, REQUESTS_MAX);
    // A row that closes a request is needed for as long as another Pi still stores that request.
    const stored = requestTable.rows(replica).filter(({ value }) => value.sameOwnerAs !== NOBODY);
    const closing = own.filter(
      (row) => row.value.sameOwnerAs === NOBODY && stored.some(({ key }) => key === row.key),
    );

    for (const row of own) {
      if (!open.includes(row) && !closing.includes(row)) requestTable.delete(context, row.key);
    }
  }
}
