import type { Service } from "#base/service";
import { type Millis, SECOND_MS } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";
import { orRefuse, Refused } from "#feature/operation";
import { ownerTable, type Person, recoveryKeyTable } from "#feature/writers";
import { ONLY } from "#mesh/tables/keys";
import { carryChanges, signHere } from "./changes.ts";
import { ownerProof, setupCode } from "./shared/recovery-key.ts";
import { ownerRequestTable, REQUEST_SLOTS } from "./tables.ts";

/** How long another Pi waits for the one with the recovery key, and how often it looks. */
const ANSWER_MS_MAX: Millis = 5 * SECOND_MS;
const LOOK_MS: Millis = 100;

type OwnerRequest = Person & { readonly proof: string };

/**
 * The recovery key's short life on the first Pi. That Pi names the first owner who proves the setup
 * code, seals the key to the owner, and wipes it when she has saved it.
 */
export class Recovery implements Service {
  private endWatch: (() => void) | undefined;
  private cancelLook: (() => void) | undefined;

  constructor(private readonly context: FeatureContext) {}

  start(): void {
    const { mesh, timers } = this.context;
    const lookSoon = () => {
      this.cancelLook?.();
      this.cancelLook = timers.set(0, () => this.look());
    };
    lookSoon();
    this.endWatch = mesh.onEntries((entries) => {
      const matters = (key: string) =>
        recoveryKeyTable.isChangedBy(key) || ownerRequestTable.has(key);
      if (entries.some(({ key }) => matters(key))) lookSoon();
    });
  }

  stop(): void {
    this.endWatch?.();
    this.cancelLook?.();
  }

  /** The code for the first owner. Undefined on other Pis, and once there is an owner. */
  code(): string | undefined {
    const { recoveryKey, hash } = this.context;
    const held = this.owner() === undefined ? recoveryKey.read() : undefined;
    return held && setupCode(held.seed, hash);
  }

  /** Has this Pi or the one with the recovery key name the first owner. Throws `Refused`. */
  async requestOwner(request: OwnerRequest): Promise<void> {
    if (this.code() !== undefined) this.nameOwner([request]);
    else if (this.owner() === undefined) await this.passOn(request);
    const owner = this.owner();
    if (owner?.key === request.key) return;
    if (owner !== undefined) throw new Refused(409, "this office has an owner already: sign in");
    const fix = "check that the first Pi is on, and open the link that it printed";
    throw new Refused(403, `the setup code was not accepted: ${fix}`);
  }

  private async passOn(request: OwnerRequest): Promise<void> {
    const { context } = this;
    const taken = ownerRequestTable
      .rowsIn(context.replica.state(context.self))
      .map(({ key }) => key);
    const slot = [...Array(REQUEST_SLOTS).keys()].find((one) => !taken.includes(one));
    if (slot === undefined) throw new Refused(429, "others are trying too: wait a few seconds");
    orRefuse(ownerRequestTable.set(context, slot, request));
    for (let ms = 0; ms < ANSWER_MS_MAX && this.owner() === undefined; ms += LOOK_MS) {
      await new Promise<void>((resolve) => context.timers.set(LOOK_MS, resolve));
    }
    ownerRequestTable.delete(context, slot);
  }

  private look(): void {
    const { context } = this;
    const { replica, recoveryKey, log } = context;
    try {
      const stored = recoveryKeyTable.get(replica, ONLY);
      if (stored === "saved") recoveryKey.wipe();
      const held = recoveryKey.read();
      if (held === undefined || stored === "saved") return;
      this.nameOwner(ownerRequestTable.rows(replica).map(({ value }) => value));
      const to = this.owner()?.key;
      if (to === undefined || stored?.to === to) return;
      const sealed = { key: recoveryKeyTable.name, value: { to, sealed: held.sealTo(to) } };
      carryChanges(context, signHere(context, held.signer, [sealed]));
    } catch (error) {
      log.write("warn", "can't hand over the recovery key", { error: (error as Error).message });
    }
  }

  private nameOwner(requests: readonly OwnerRequest[]): void {
    const { context } = this;
    const code = this.code();
    const held = context.recoveryKey.read();
    if (code === undefined || held === undefined) return;
    const proved = requests.find((one) => one.proof === ownerProof(code, one, context.hash));
    if (proved === undefined) return;
    const named = { key: ownerTable.name, value: { name: proved.name, key: proved.key } };
    carryChanges(context, signHere(context, held.signer, [named]));
  }

  private owner(): Person | undefined {
    this.context.mesh.mergeFormerIncarnation();
    return ownerTable.get(this.context.replica, ONLY);
  }
}
