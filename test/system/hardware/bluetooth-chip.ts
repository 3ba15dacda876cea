import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { type BoundProcess, endProcess, spawnBound } from "./bound-process.ts";

export interface Sender {
  readonly address: string;
  /** The packet and its scan response, in hexadecimal. */
  readonly data: string;
  readonly response?: string;
}

/** The virtual Pi's Bluetooth chip, and the senders around it. Each sends every 2 s. */
export class BluetoothChip {
  readonly socket: string;
  /** Each change of scanning: "off", "passive" or "active". */
  readonly states: string[] = [];
  private readonly file: string;
  private process: BoundProcess | undefined;

  constructor(work: string) {
    this.socket = join(work, "chip");
    this.file = join(work, "senders.json");
    this.surround([]);
  }

  /** Call this when QEMU runs. */
  start(python: string): void {
    const script = "test/system/hardware/bluetooth-chip.py";
    this.process = spawnBound([python, script, this.socket, this.file]);
    this.process.stderr.pipe(process.stderr);
    createInterface({ input: this.process.stdout }).on("line", (line) => this.states.push(line));
  }

  surround(senders: readonly Sender[]): void {
    writeFileSync(`${this.file}.new`, JSON.stringify(senders));
    renameSync(`${this.file}.new`, this.file);
  }

  stop(): Promise<void> {
    return endProcess(this.process);
  }
}
