// Chooses the office's certificate among those that the Pis have made, and makes one if there is
// none.

import type { Change } from "#base/change";
import { oncePer } from "#base/once-per";
import type { Service } from "#base/service";
import { messageOf, pause } from "#base/time/deadline";
import { SECOND_MS } from "#base/time/time";
import type { FeatureContext, TlsCredentials } from "#feature/feature";
import { REMOVAL_NOTICE_MS } from "#mesh/removals";
import { newId } from "../access/credentials.ts";
import { certificateTable, type StoredCertificate } from "./tables.ts";

/** How long a Pi waits for another Pi's certificate before it makes one. */
const CHECK_MS = 10 * SECOND_MS;

export interface UsableCertificate extends TlsCredentials {
  /** The SHA-256 fingerprint, as pairs of hexadecimal digits with colons. */
  readonly fingerprint: string;
}

export class OfficeCertificate implements Service {
  /** A certificate is "overdue" if it was already missing at the previous check. */
  private state: "present" | "overdue" | "minting" = "overdue";
  private readonly context: FeatureContext;

  constructor(context: FeatureContext) {
    this.context = context;
  }

  async start(): Promise<void> {
    const { mesh, joinedAs, self, certificates } = this.context;
    if (certificates === undefined) return;

    mesh.every(CHECK_MS, () => this.check());
    // The first Pi doesn't wait, because the setup link of a new office must work at once.
    const isFirstPi = joinedAs(self)?.chain?.length === 1;
    if (isFirstPi) await this.mintIfMissing();
  }

  /** Returns the certificate that this Pi presents, or undefined if the office has none yet. */
  current(): UsableCertificate | undefined {
    return this.choose(certificateTable.rows(this.context.replica));
  }

  /** Returns the changes that delete every certificate, because a lost Pi holds their keys. */
  withdrawal(): Change[] {
    return certificateTable
      .rows(this.context.replica)
      .map(({ key }) => certificateTable.change(key));
  }

  /**
   * Makes the certificate that follows a withdrawal. A removed Pi still receives new entries for a
   * moment, so this waits until every Pi has disconnected it.
   */
  async replace(): Promise<void> {
    // A Pi that has removed itself leaves this to the others.
    if (this.context.mesh.isForgotten) return;

    await pause(this.context.timers, 2 * REMOVAL_NOTICE_MS);
    await this.mintIfMissing();
  }

  /** Makes a certificate unless the office has one. The next check repeats a failed attempt. */
  private async mintIfMissing(): Promise<void> {
    const { certificates, counters, mesh } = this.context;
    if (certificates === undefined || mesh.isForgotten) return;
    if (this.state === "minting" || this.current() !== undefined) return;

    this.state = "minting";
    try {
      const credentials = await certificates.mint();
      // Another Pi's certificate may have arrived in the meantime.
      if (this.current() === undefined) this.store(credentials);
    } catch (error) {
      counters.warn("The HTTPS certificate could not be created", messageOf(error));
    }
    this.state = this.current() === undefined ? "overdue" : "present";
  }

  private check(): void {
    if (this.state === "minting") return;

    if (this.current() !== undefined) this.state = "present";
    else if (this.state === "present") this.state = "overdue";
    else void this.mintIfMissing();
  }

  private store({ cert, key }: TlsCredentials): void {
    const { context } = this;
    const written = certificateTable.winners(context.replica);
    const generation = written.filter(({ value }) => value === undefined).length;
    const rank = context.joinedAs(context.self)?.rank ?? 0;

    const stored = certificateTable.set(context, newId(context), { cert, key, generation, rank });
    if (!stored.ok) throw new Error(stored.error.detail);
  }

  /**
   * A replacement beats any certificate from before the withdrawal. Otherwise, the Pi that joined
   * first wins, so that a new Pi can't displace a certificate that people already trust. Rows have
   * the same order on every Pi, which settles a tie.
   */
  private readonly choose = oncePer(
    (rows: readonly { value: StoredCertificate }[]): UsableCertificate | undefined => {
      const candidates = rows
        .map(({ value }) => value)
        .sort((left, right) => right.generation - left.generation || left.rank - right.rank);

      for (const { cert, key } of candidates) {
        const fingerprint = this.context.certificates?.fingerprintOf({ cert, key });
        if (fingerprint !== undefined) return { cert, key, fingerprint };
      }
      return undefined;
    },
  );
}
