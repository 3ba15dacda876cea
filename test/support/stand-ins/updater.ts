import type { UpdaterFiles } from "#feature/feature";
import type { UpdaterStatus } from "#office/updates/updater-status";

type UpdateResult = NonNullable<UpdaterStatus["result"]>;

/** The updater of one Pi, which runs as root. The test says when it takes an order, and the end. */
export class StandInUpdater implements UpdaterFiles {
  readonly orders: string[] = [];
  now: UpdaterStatus = {
    has_source: true,
    failed_looks: 0,
    newest: null,
    needs_restart: false,
    trial: null,
    result: null,
  };

  status(): string {
    return JSON.stringify(this.now);
  }

  order(line: string): void {
    this.orders.push(line);
  }

  begin(version: string, former: string): void {
    this.now = { ...this.now, trial: { version, former } };
  }

  end(outcome: UpdateResult["outcome"], reason: UpdateResult["reason"] = null): void {
    const { trial, result } = this.now;
    if (trial === null) throw new Error("no trial is running");

    const number = (result?.number ?? 0) + 1;
    const log = ["last line"];
    this.now = { ...this.now, trial: null, result: { ...trial, number, outcome, reason, log } };
  }
}
