import { type Fault, fault } from "#base/problems/fault";
import type { Service } from "#base/service";
import { MINUTE_MS, type Millis } from "#base/time/time";
import { administratorsTable } from "#feature/writers";
import type { NodeContext } from "#mesh/node-context";
import { ONLY } from "#mesh/tables/keys";
import { nodeName } from "../nodes/nodes.ts";

/** Each Pi waits a random part of this, times the number of Pis, so that few make the same copy. */
const TURN_MS: Millis = 100;

/** Copies the signed changes that their Pi withdrew, and names the Pis that forge changes. */
export class CarrierWatch implements Service {
  private cancelCopy: (() => void) | undefined;
  private endWatch: (() => void) | undefined;

  constructor(private readonly context: NodeContext) {}

  start(): void {
    const { mesh } = this.context;
    this.look();
    // A copy fails while the disk is full.
    mesh.every(MINUTE_MS, () => this.look());
    this.endWatch = mesh.onEntries((entries) => {
      if (entries.some(({ key }) => mesh.tables.registerOf(key))) this.look();
    });
  }

  stop(): void {
    this.endWatch?.();
    this.cancelCopy?.();
  }

  faults(): readonly Fault[] {
    return [...this.forgeries(), ...this.lostLists()];
  }

  /** One list wins whole if two did not know each other. Their carriers report that. */
  private lostLists(): readonly Fault[] {
    const { replica, self } = this.context;
    const row = administratorsTable.row(replica, ONLY);
    const lost = row?.concurrent.find((one) => one.signed?.json !== row.signed?.json);
    if (lost === undefined || (lost.by !== self && row?.by !== self)) return [];
    return [fault("administrators-change-lost")];
  }

  private forgeries(): readonly Fault[] {
    const { mesh, replica } = this.context;
    const forgers = mesh.tables.registers.flatMap((table) =>
      [...replica.live(`${table.name}/`)]
        .filter(({ entry }) => table.isForged(replica, entry))
        .map(({ entry }) => nodeName(replica, entry.origin)),
    );
    return [...new Set(forgers)].map((pi) => fault("change-forged", { pi }));
  }

  /** Reading all registers also makes them remember their winners. */
  private look(): void {
    const { mesh, replica, timers, random } = this.context;
    const orphans = () => mesh.tables.registers.flatMap((table) => table.orphans(replica));
    if (orphans().length === 0 || this.cancelCopy !== undefined) return;
    const pis = [...replica.origins()].length;
    this.cancelCopy = timers.set(random.next() * pis * TURN_MS, () => {
      mesh.writeCopies(orphans());
      this.cancelCopy = undefined;
    });
  }
}
