// Provides the office's shared address, such as http://watercooler.local. Every Pi can answer to
// it, so when one Pi goes offline, another one takes over.
//
// If two offices on one network want the same name, the older office gets it. Each Pi therefore
// publishes the earliest time at which it knows that its office existed.

import { record, uint } from "#base/bytes/tlv";
import { reachOf, splitListen } from "#base/id";
import { machineAddresses } from "#base/network/listen";
import { type Fault, fault } from "#base/problems/fault";
import { problemSentence } from "#base/problems/sentence";
import type { Service } from "#base/service";
import { CLOCK_SET_S, SECOND_MS } from "#base/time/time";
import type { Feature, FeatureContext } from "#feature/feature";
import type { OfficeHost } from "#mesh/discovery/discovery-port";
import { ONLY, singleKey } from "#mesh/tables/keys";
import { singleWriterTable } from "#mesh/tables/single-writer-table";
import { nodesFeature } from "#office/nodes/feature";
import { nodeTable } from "#office/nodes/tables";

/** How often to update the office's age, and to check whether another machine uses its name. */
const CHECK_MS = 5 * SECOND_MS;

/**
 * The earliest time at which a Pi knows that the office existed, in Unix seconds. Each Pi writes
 * one row, whose key is `ONLY`.
 */
const sinceTable = singleWriterTable({
  name: "since",
  key: singleKey,
  record: record({ sinceS: uint(1) }),
});

export const addressFeature: Feature<OfficeAddress> = {
  tables: [sinceTable],
  create: (context) => context.run(new OfficeAddress(context)),
};

/** Tells mDNS discovery, through `OfficeHost`, what it needs in order to answer to the name. */
export class OfficeAddress implements OfficeHost, Service {
  /** The name before ".local". It is empty if the shared address is turned off. */
  readonly name: string;
  /** The host part of the address on which the dashboard listens. */
  readonly listen: string;
  private readonly startedS: number;
  private loggedConflictAddress: unknown;
  private readonly context: FeatureContext;

  constructor(context: FeatureContext) {
    this.context = context;
    const { api } = context.config;
    this.name = api.officeName;
    this.listen = splitListen(api.listen || (api.https?.listen ?? "")).host || "localhost";

    const nowS = Math.floor(context.clock.wallMs() / SECOND_MS);
    // A clock that was never set must not make the office the oldest.
    this.startedS = nowS < CLOCK_SET_S ? Number.MAX_SAFE_INTEGER : nowS;

    // Answer mDNS queries for the name, unless other machines can't reach this dashboard anyway.
    if (this.name !== "" && reachOf(this.listen) !== "loopback") context.discovery.answerFor(this);
  }

  start(): void {
    const { context } = this;
    context.mesh.every(CHECK_MS, () => {
      if (this.url() === undefined) return;

      const sinceS = this.sinceS();
      const written = sinceTable.get(context.replica, context.self, ONLY);
      if (written?.sinceS !== sinceS) sinceTable.set(context, ONLY, { sinceS });

      // Log a conflict once, and not at every check.
      const [nameFault] = this.faults();
      const conflictingAddress = nameFault?.figures.address;
      if (nameFault && conflictingAddress !== this.loggedConflictAddress)
        context.log.write("warn", problemSentence(nameFault, "en"));
      this.loggedConflictAddress = conflictingAddress;
    });
  }

  /** Returns the URL to give to people, or undefined if the office has no name on this network. */
  url(): string | undefined {
    // These are the office's host names that no other machine has taken, the short one first.
    const [host] = this.context.discovery.officeHosts();
    // Take the scheme and the port from this Pi's own URL, such as http://192.168.1.11:8080.
    const [, scheme, port] = /^(https?):.*:(\d+)$/.exec(this.context.urls()[0] ?? "") ?? [];
    if (host === undefined || port === undefined) return undefined;
    return this.hasShortPort() ? `http://${host}` : `${scheme}://${host}:${port}`;
  }

  /** Whether the dashboard is served on port 80, so that its URL needs no port. */
  hasShortPort(): boolean {
    return this.context.urls().some((url) => /^http:.*:80$/.test(url));
  }

  /** Returns the earliest time at which any Pi knows that the office existed, in Unix seconds. */
  sinceS(): number {
    const written = sinceTable.rows(this.context.replica).map(({ value }) => value.sinceS);
    return Math.min(this.startedS, ...written);
  }

  /** Whether an IP address belongs to one of the office's Pis. */
  hasAddress(address: string): boolean {
    // This is how the address appears in a URL, where IPv6 needs brackets.
    const host = address.includes(":") ? `//[${address}]:` : `//${address}:`;
    const pis = nodeTable.rows(this.context.replica);
    if (pis.some(({ value }) => value.api.some((url) => url.includes(host)))) return true;

    // This Pi may already be answering with a new address that it hasn't published yet.
    return machineAddresses().some((local) => local.address === address);
  }

  /** Whether this Pi reaches at most half of the office, as it may in a network partition. */
  isInSmallerPart(): boolean {
    return this.context.use(nodesFeature).isInSmallerPart();
  }

  faults(): readonly Fault[] {
    const [conflict] = this.context.discovery.nameConflicts();
    return conflict
      ? [fault("office-name-taken", { address: conflict.address, host: conflict.name })]
      : [];
  }
}
