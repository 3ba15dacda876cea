// An office in memory whose Pis have real keys and credentials, and join by real codes.

import assert from "node:assert/strict";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { Feature } from "#feature/feature";
import type { NodeDocument } from "#office/nodes/schemas";
import { type Identity, identityOfSeed } from "#trust/keys/identity";
import { Admissions } from "#trust/members/admissions";
import { firstCredential, signPermit } from "#trust/members/credential";
import { membersFeature } from "#trust/members/feature";
import { decodeJoinCode, seedOf } from "#trust/members/join-code";
import type { NewJoinCodeDocument } from "#trust/members/schemas";
import { keyOfName } from "../simulator/trust.ts";
import { MemoryOffice, type MemoryPi, OFFICE_FEATURES } from "../support/memory-office.ts";

/** A key pair that is made from a name, so that each run of a test is the same. */
export const identityOf = (name: string): Identity => identityOfSeed(keyOfName(name));

const OFFICE = identityOf("office");

export class TrustedOffice extends MemoryOffice {
  constructor(test: ConstructorParameters<typeof MemoryOffice>[0], features = OFFICE_FEATURES) {
    super(test, { features: [...new Set([...features, membersFeature as Feature])] });
  }

  /** Starts the Pi that creates the office. */
  first(name = "first"): Promise<MemoryPi> {
    return this.start(name, firstCredential(OFFICE, identityOf(name).id, [name]));
  }

  /**
   * Lets a new Pi join through a member, by default with a new code, and waits until they agree.
   */
  async admit(admitter: MemoryPi, name: string, code?: NewJoinCodeDocument): Promise<MemoryPi> {
    const answer = askToJoin(admitter, name, code ?? (await newCode(admitter)));
    const pi = await this.start(name, answer.ok ? answer.value : assert.fail(answer.error));
    await this.agree([admitter, pi]);
    return pi;
  }

  /** Starts a Pi that has a credential. Its room has the same name. */
  start(name: string, credential: Uint8Array): Promise<MemoryPi> {
    const membership = { mesh: OFFICE.id, credential, contacts: [] };
    this.traitsOf = () => ({ member: { signer: identityOf(name), membership } });
    return this.add(name, name);
  }

  /** Lets virtual time pass until these Pis have the same entries. */
  async agree(pis: readonly MemoryPi[]): Promise<void> {
    for (let ranMs = 0; ranMs < 5 * MINUTE_MS; ranMs += SECOND_MS) {
      await this.run(SECOND_MS);
      if (new Set(pis.map(({ context }) => context.replica.digest().toHex())).size === 1) return;
    }
    assert.fail("the Pis do not agree");
  }
}

export function newCode(pi: MemoryPi, body: object = {}): Promise<NewJoinCodeDocument> {
  return pi.call("POST /v1/join-codes", body);
}

export function admissionsOf({ context, host }: MemoryPi): Admissions {
  return new Admissions(context, host.process?.trust ?? assert.fail("the Pi is off"));
}

/** The permit of the Pi with this name. */
export function permitOf(name: string, { code }: Pick<NewJoinCodeDocument, "code">) {
  const decoded = decodeJoinCode(code);
  assert.ok(decoded.ok);
  return signPermit(OFFICE.id, identityOfSeed(seedOf(decoded.value)), identityOf(name).id, [name]);
}

/** The answer of a member to the Pi with this name. */
export function askToJoin(member: MemoryPi, name: string, code: Pick<NewJoinCodeDocument, "code">) {
  return admissionsOf(member).admit(identityOf(name).id, permitOf(name, code));
}

export function remove(through: MemoryPi, { host }: MemoryPi): Promise<void> {
  return through.call(`DELETE /v1/nodes/${host.id}`);
}

/** The sorted names of the members that a Pi lists. One that never started is "?". */
export async function membersAt(pi: MemoryPi): Promise<string> {
  const members = await pi.call<NodeDocument[]>("GET /v1/nodes?all=yes");
  return members
    .map(({ name, never_started }) => (never_started ? "?" : name))
    .sort()
    .join();
}
