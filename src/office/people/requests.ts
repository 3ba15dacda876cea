// Stores requests to register another phone or laptop under a name that is already taken. People
// normally prove that the name is theirs with a code from their registered phone. Without that
// code, they make a request, which an administrator has to approve.

import { refusal } from "#base/problems/refusals";
import type { Service } from "#base/service";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { TokenBucket } from "#base/token-bucket";
import { orRefuse, Refused } from "#feature/operation";
import type { NodeContext } from "#mesh/node-context";
import { requestedNames } from "../network/owners.ts";
import { phoneTable, requestTable } from "../network/tables.ts";
import { phonesOf } from "./phones.ts";

/** Anyone can make up MAC addresses, so beyond this limit new requests replace the oldest. */
const REQUESTS_MAX = 16;
const REQUESTS_PER_SECOND = 0.1;
const EXPIRES_MS = DAY_MS;

/** Stores the requests that this Pi receives, until they are granted or a day old. */
export class NameRequests implements Service {
  private readonly limit = new TokenBucket(REQUESTS_PER_SECOND, REQUESTS_MAX);

  constructor(private readonly context: NodeContext) {}

  start(): void {
    const { mesh, timers } = this.context;
    mesh.every(MINUTE_MS, () => this.deleteOld());
    // A granted request must go at once, or it would be open again if its phone were removed.
    mesh.onEntries((entries) => {
      if (entries.some(({ key }) => phoneTable.has(key))) timers.set(0, () => this.deleteOld());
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
    orRefuse(requestTable.set(context, mac, { sameOwnerAs: registered.key }));
    this.deleteOld();
  }

  /**
   * Deletes this Pi's granted, surplus and expired requests. `heardMs` is when a row was stored.
   */
  private deleteOld(): void {
    const { context } = this;
    const nowMs = context.clock.monotonicMs();
    const rows = requestTable
      .rowsIn(context.replica.state(context.self))
      .sort((left, right) => right.heardMs - left.heardMs);
    if (rows.length === 0) return;

    const pendingRequests = requestedNames(context.replica);
    for (const [index, { key: mac, heardMs }] of rows.entries()) {
      const isKept =
        pendingRequests.has(mac) && index < REQUESTS_MAX && nowMs - heardMs < EXPIRES_MS;
      if (!isKept) requestTable.delete(context, mac);
    }
  }
}
