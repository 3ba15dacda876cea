// Paces the searches for hosts and devices, so that a switch doesn't disconnect this Pi.
//
// A Cisco switch with dynamic ARP inspection disables a port that sends more than 15 ARP packets in
// a second. It counts requests and replies, in all subnets and VLANs of the port. All subnets of a
// Pi therefore share one pace, at which they take turns to contact a single address.
//
// We don't send ARP packets ourselves. The kernel does, at these times after a contact (arp(7)):
// - After 0, 1 and 2 seconds, if the address isn't in its neighbour table.
// - After 5, 6 and 7 seconds, if the address has an old entry there.
// - After 5 seconds, as a reply, if the host checks our address in return.
//
// With at most two contacts in any second, these seven delays add up to 14 packets in the worst
// case. A run of unused addresses causes 6.

import { pause } from "#base/time/deadline";
import type { Millis } from "#base/time/time";
import type { FeatureContext } from "#feature/feature";

/** This is more than half a second, because the kernel's timers are imprecise. */
const TURN_MS = 600;

/** A part of the scan that contacts addresses, such as the sweep of one subnet. */
export interface Sender {
  /** Identifies the sender from one turn to the next. */
  readonly id: string;
  readonly priority: "urgent" | "routine";
  /** Contacts the next address. Returns false if none is due. */
  send(): boolean;
}

export class ArpPace {
  /** The monotonic time from which the next turn can be given. */
  nextTurnMs: Millis = -Infinity;
  private turnCount = 0;
  /** The number of each sender's last turn. */
  private readonly lastTurns = new Map<string, number>();
  private readonly context: Pick<FeatureContext, "clock" | "timers">;

  constructor(context: Pick<FeatureContext, "clock" | "timers">) {
    this.context = context;
  }

  /**
   * Reserves the next turn ahead of all senders, and resolves when the caller may contact one
   * address. The scan stands still in the meantime, so only take a few turns in a row.
   */
  async waitForTurn(): Promise<void> {
    const { clock, timers } = this.context;
    const waitMs = this.nextTurnMs - clock.monotonicMs();
    if (waitMs > 0) {
      this.nextTurnMs += TURN_MS;
      await pause(timers, waitMs);
    }

    // Count from the present, because the timer may have been late.
    this.nextTurnMs = Math.max(this.nextTurnMs, clock.monotonicMs() + TURN_MS);
  }

  /**
   * Lets one sender send, unless the last turn was too recent. Urgent senders come first, and then
   * the sender that has waited longest.
   */
  giveTurn(senders: readonly Sender[]): void {
    const nowMs = this.context.clock.monotonicMs();
    if (nowMs < this.nextTurnMs) return;

    const lastTurnOf = ({ id }: Sender) => this.lastTurns.get(id) ?? 0;
    const queue = senders.toSorted(
      (left, right) =>
        Number(right.priority === "urgent") - Number(left.priority === "urgent") ||
        lastTurnOf(left) - lastTurnOf(right),
    );

    for (const sender of queue) {
      if (!sender.send()) continue;

      this.turnCount += 1;
      this.lastTurns.set(sender.id, this.turnCount);
      this.nextTurnMs = nowMs + TURN_MS;
      return;
    }
  }
}
