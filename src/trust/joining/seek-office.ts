// The new Pi's side of the join protocol. It discovers possible members, sends each a permit, and
// verifies the credential that comes back. `enter-office.ts` decides how long to keep trying.
//
// A permit is a request that is signed with the join code. A credential is proof of membership.

import { type Address, addressOf, type NodeId, parseAddress, splitListen } from "#base/id";
import type { Log } from "#base/log";
import { NOT_TLS, OTHER_PROGRAM, PUBLIC_ADDRESS } from "#base/network/connection-failure";
import { SeededRandom } from "#base/random";
import { REMOVED } from "#base/removed";
import { err, ok, type Result } from "#base/result";
import { type Clock, type Millis, SECOND_MS } from "#base/time/time";
import { systemTimers } from "#base/time/timers";
import type { Config } from "#config/config";
import { requestJoin, WRONG_MEMBER } from "#mesh/connections/join-request";
import { ANY_MESH } from "#mesh/discovery/discovery-port";
import { DiscoverySources } from "#mesh/discovery/sources";
import { WIRE_VERSION } from "#mesh/protocol/overlay/codec";
import { type Identity, identityOfSeed } from "../keys/identity.ts";
import { officeKey } from "../keys/office-key.ts";
import type { JOIN_REFUSALS } from "../members/admissions.ts";
import { permitRecord, readCredential, signPermit } from "../members/credential.ts";
import { decodeJoinCode, isCodeOf, type JoinCode, seedOf } from "../members/join-code.ts";
import type { Membership } from "../members/membership-file.ts";
import { answerRecord, greetingRecord } from "./join-messages.ts";

/** The delay before an address is tried again. It doubles after each attempt. */
const RETRY_MS_FIRST = SECOND_MS;
const RETRY_MS_LAST = 16 * SECOND_MS;
/** How many addresses to try concurrently. This is a guess at what a Pi Zero's TLS can handle. */
const REQUESTS_MAX = 4;
const ADDRESSES_MAX = 64;
const NEW_CODE =
  'Create a new code with "Add a Pi" on the dashboard, or run "watercooler pis add" on a Pi in ' +
  "the office.";
/** Failures for which trying the same address again would give the same result. */
const FINAL_FAILURES = [WRONG_MEMBER, NOT_TLS, OTHER_PROGRAM, PUBLIC_ADDRESS];
const MESH_PORT = 7946;

const REFUSAL_TEXTS: Readonly<Record<(typeof JOIN_REFUSALS)[number], string>> = {
  unknown: `The office doesn't recognise this join code. ${NEW_CODE}`,
  expired: `This join code has expired. ${NEW_CODE}`,
  "used-up": `This join code has been used up. ${NEW_CODE}`,
  revoked: `This join code has been revoked. ${NEW_CODE}`,
  removed: REMOVED,
};

/** A Pi that doesn't belong to an office yet. */
export interface Entering {
  readonly config: Config;
  readonly identity: Identity;
  readonly certificatePem: string;
}

/** A join code, and the address of a member if a person gave one. */
export interface JoinIntent {
  readonly code: JoinCode;
  readonly address: Address | undefined;
}

/** Parses a join code and an optional HOST or HOST:PORT. The default port is `MESH_PORT`. */
export function readJoinIntent(text: string, host: string | undefined): Result<JoinIntent> {
  const code = decodeJoinCode(text);
  if (!code.ok) return code;

  if (host === undefined) return ok({ code: code.value, address: undefined });

  // Removes the brackets from an IPv6 address such as `[fd00::1]`.
  const bareHost = host.replace(/^\[|\]$/g, "");
  const address = parseAddress(host) ?? parseAddress(addressOf(bareHost, MESH_PORT));
  if (address !== undefined) return ok({ code: code.value, address });
  return err(`"${host}" is not a valid address. Use HOST or HOST:PORT.`);
}

/** Returns the name and the room with which this Pi asks to join. */
export function namesOf({ node }: Config): readonly string[] {
  return [node.name, node.room];
}

/** Asks all possible members until one admits this Pi. Without a code, it only looks for them. */
export class OfficeSeeker {
  membership: Membership | undefined;
  /** The address of a Pi that was found, whichever office it belongs to. */
  seen: Address | undefined;
  /**
   * The last refusal. It isn't final, because the member's clock may be wrong, or the code may not
   * have reached that member yet. `isUnknown` means that the member didn't recognise the code.
   */
  refusal: { readonly text: string; readonly isUnknown: boolean } | undefined;
  /**
   * Why the last attempt failed, and what to do. If a person gave an address, only attempts at that
   * address are reported.
   */
  problem: string | undefined;
  /** True if joining through the address that the person gave can never succeed. */
  isWrongAddress = false;
  /** The addresses to try, each with the time of its next attempt and its current retry delay. */
  private readonly candidates = new Map<Address, { dueMs: Millis; pauseMs: Millis }>();
  private readonly sources: DiscoverySources;
  private pendingRequests = 0;
  private readonly entering: Entering;
  private readonly intent: JoinIntent | undefined;
  private readonly ports: { readonly clock: Clock; readonly log: Log };

  constructor(
    entering: Entering,
    intent: JoinIntent | undefined,
    ports: { readonly clock: Clock; readonly log: Log },
  ) {
    this.entering = entering;
    this.intent = intent;
    this.ports = ports;
    const { discovery, peers, interfaces, listen } = entering.config.mesh;
    const { host } = splitListen(listen);
    const meshTag = intent === undefined ? ANY_MESH : intent.code.officeTag.toHex();
    const { id } = entering.identity;
    this.sources = new DiscoverySources({
      mdns: discovery,
      peers,
      interfaces,
      // This Pi isn't listening yet, so it only searches, and doesn't advertise itself.
      announcement: { id, host, port: undefined, meshTag, version: WIRE_VERSION },
      clock: ports.clock,
      log: ports.log,
      random: new SeededRandom(ports.clock.wallMs()),
      timers: systemTimers,
    });
  }

  /** Whether there is any address at which a Pi might be. */
  get hasHints(): boolean {
    return this.candidates.size > 0;
  }

  async start(): Promise<void> {
    const add = (address: Address) => {
      if (this.candidates.size >= ADDRESSES_MAX || this.candidates.has(address)) return;
      this.candidates.set(address, { dueMs: 0, pauseMs: RETRY_MS_FIRST });
    };
    if (this.intent?.address !== undefined) add(this.intent.address);
    await this.sources.start(({ addresses }) => addresses.forEach(add));
  }

  stop(): Promise<void> {
    return this.sources.stop();
  }

  /** Sends requests to the addresses that are due for another attempt. Call it frequently. */
  poll(): void {
    const { clock } = this.ports;
    const due = [...this.candidates].filter(([, { dueMs }]) => dueMs <= clock.monotonicMs());
    for (const [address, candidate] of due.slice(0, REQUESTS_MAX - this.pendingRequests)) {
      // The address must not become due again while its request is in progress.
      candidate.dueMs = Number.POSITIVE_INFINITY;
      this.pendingRequests += 1;
      void this.ask(address).then(() => {
        this.pendingRequests -= 1;
        candidate.dueMs = clock.monotonicMs() + candidate.pauseMs;
        // Only discovered addresses back off. The one that a person gave is retried every second.
        if (address !== this.intent?.address)
          candidate.pauseMs = Math.min(RETRY_MS_LAST, candidate.pauseMs * 2);
      });
    }
  }

  /**
   * Makes one attempt, and records the outcome in the public fields. The other Pi first sends a
   * greeting with its office's ID. We reply with a permit, and get a credential or a refusal.
   */
  private async ask(address: Address): Promise<void> {
    const { identity, certificatePem } = this.entering;
    let office: NodeId | undefined;
    const answered = await requestJoin({
      address,
      keyPem: identity.privateKeyPem,
      certificatePem,
      request: (greeting) => {
        const decoded = greetingRecord.decode(greeting);
        office = decoded.ok ? decoded.value.office : undefined;
        if (office !== undefined) this.seen = address;
        return this.buildPermit(address, office);
      },
    });

    const given = this.intent?.address;
    if (given === undefined || given === address) {
      // If the Pi has answered, we assume that it is busy. A credential or a refusal in its answer
      // is recorded below, and takes precedence over `problem`.
      const busy = `The Pi at ${address} can't accept a new Pi right now. Try again in a minute.`;
      this.problem = answered.ok ? busy : answered.error.text;
    }
    if (!answered.ok) {
      if (given === address) this.isWrongAddress = FINAL_FAILURES.includes(answered.error.code);
      return;
    }

    const answer = answerRecord.decode(answered.value);
    if (!answer.ok || office === undefined) return;

    const { credential, refusal } = answer.value;
    if (refusal !== undefined) {
      this.refusal = { text: REFUSAL_TEXTS[refusal], isUnknown: refusal === "unknown" };
    }
    if (credential && readCredential(credential, officeKey(office))?.holder === identity.id) {
      this.membership ??= { mesh: office, credential, contacts: [address] };
    }
  }

  private buildPermit(address: Address, office: NodeId | undefined): Result<Uint8Array> {
    const { config, identity } = this.entering;
    const code = this.intent?.code;
    if (office === undefined) return err(`${address} is not a Watercooler Pi. Check the address.`);
    if (code === undefined || !isCodeOf(office, code)) {
      return err(
        `The Pi at ${address} belongs to a different office from the one that issued the join ` +
          "code. Check the address and the code.",
      );
    }

    const key = identityOfSeed(seedOf(code));
    return ok(permitRecord.encode(signPermit(office, key, identity.id, namesOf(config))));
  }
}
