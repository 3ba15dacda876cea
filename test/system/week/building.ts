import programs from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { syncBuiltinESMExports } from "node:module";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { TestContext } from "node:test";
import { promisify } from "node:util";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "#base/time/time";
import { FakeLan } from "../../support/fakes/lan.ts";
import { ServedPlug } from "../../support/fakes/plug-network.ts";
import { FakePlug } from "../../support/fakes/plugs.ts";
import { addressOf, thermometer } from "../../support/fakes/radio.ts";
import { freePorts } from "../../support/node-process.ts";
import { Pi } from "./pi.ts";
import { LEAP_MS, MONDAY_MS, WeekTime } from "./time.ts";

export const MOTION_PIN = 17;
const W1 = "/sys/bus/w1/devices";
const W1_BYTES = "80 01 4b 46 7f ff 0c 10 c6";

/** A Bluetooth thermometer in the studio. It sends nothing at 0 %. */
interface Wireless {
  readonly mac: string;
  readonly degC: number;
  battery: number;
}

/**
 * The world around the Pis. People work from 9 to 17 on weekdays, and meet from 10 to 12. The lab
 * gets cold without its heater, and the other rooms stay near 21 °C.
 */
export class Building {
  readonly folder = mkdtempSync(join(tmpdir(), "watercooler-week-"));
  readonly time: WeekTime;
  readonly pis: Pi[] = [];
  private readonly lan = new FakeLan("10.0.0.0/24", () => this.time.nowMs);
  /** The plug's clock leaves out the leaps, or its own timer would switch it off in each. */
  private plugMs = 0;
  readonly heater = new FakePlug("shelly-plus", { nowMs: () => this.plugMs });
  private labDegC = 18;
  /** The wired thermometers that don't measure: they are loose, or stuck at a temperature. */
  readonly faults = new Map<Pi, "loose" | number>();
  readonly atWindow: Wireless = { mac: addressOf(1), degC: 18, battery: 40 };
  readonly atDoor: Wireless = { mac: addressOf(2), degC: 22, battery: 90 };
  /** The MAC addresses of the phones of all who work here. */
  readonly phones: string[] = [];
  /** The messages in the alert channel. */
  readonly messages: string[] = [];
  private lastMs: number;
  private readonly context: TestContext;

  constructor(context: TestContext) {
    this.context = context;
    this.lastMs = MONDAY_MS - 10 * MINUTE_MS;
    this.time = new WeekTime(context, this.lastMs);
    this.time.onStep = () => this.step();
    this.time.leapMs = () => (this.heater.isOn ? 10 * MINUTE_MS : LEAP_MS);
    this.time.needsHeating = () => !this.heater.isOn && this.labDegC < 21 && this.isBetween(5, 18);
    this.hidePrograms();
    context.after(async () => {
      await Promise.all(this.pis.map((pi) => pi.powerOff()));
      this.time.stop();
      rmSync(this.folder, { recursive: true, force: true });
    });
  }

  async addPi(name: string, room: string): Promise<Pi> {
    const [mesh = 0, api = 0] = await freePorts(2);
    const pi = new Pi(this, name, room, { mesh, api });
    const number = this.pis.push(pi);
    pi.machine.join(this.lan, `b8:27:eb:00:00:0${number}`, `10.0.0.${number}`);
    return pi;
  }

  /** Returns the address of the heater's plug. */
  async plugInHeater(): Promise<string> {
    const served = await ServedPlug.start(this.heater);
    this.context.after(() => served.stop());
    return served.address;
  }

  /** Returns the URL of a webhook. */
  async openChannel(): Promise<string> {
    const server = createServer(async (request, response) => {
      this.messages.push(((await json(request)) as { text: string }).text);
      response.end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    this.context.after(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/alerts`;
  }

  private isBetween(fromHour: number, toHour: number): boolean {
    const sinceMs = this.time.nowMs - MONDAY_MS;
    const hour = (sinceMs % DAY_MS) / HOUR_MS;
    return Math.floor(sinceMs / DAY_MS) % 7 < 5 && hour >= fromHour && hour < toHour;
  }

  private step(): void {
    const { nowMs } = this.time;
    if (nowMs - this.lastMs < 10 * SECOND_MS) return;
    this.plugMs += Math.min(nowMs - this.lastMs, MINUTE_MS);
    const hours = (nowMs - this.lastMs) / HOUR_MS;
    this.lastMs = nowMs;
    this.labDegC += hours * ((this.heater.isOn ? 3 : 0) - (this.labDegC - 12) / 50);
    const drift = 0.4 * Math.sin(nowMs / (90 * MINUTE_MS));
    for (const [number, pi] of this.pis.entries()) {
      if (this.isBetween(9, 17)) this.showPhonesTo(pi);

      const fault = this.faults.get(pi);
      const folder = `${W1}/28-00000000000${number}`;
      const degC = fault ?? (pi.room === "lab" ? this.labDegC : 21 + drift);
      if (degC === "loose") pi.files.remove(folder);
      else {
        const w1_slave = `${W1_BYTES} : crc=c6 YES\n${W1_BYTES} t=${Math.round(1_000 * degC)}`;
        pi.files.put(folder, { w1_slave });
      }
      const isUsed = pi.room === "lab" ? this.isBetween(9, 17) : this.isBetween(10, 12);
      pi.header.drive(MOTION_PIN, isUsed ? 1 : 0);
      if (pi.room !== "hall" && pi.room !== "kitchen") continue;
      for (const { mac, degC, battery } of [this.atWindow, this.atDoor]) {
        const signal = pi.room === "hall" ? -60 : -80;
        if (battery > 0) pi.radio?.receive({ ...thermometer(mac, degC + drift, battery), signal });
      }
    }
  }

  private showPhonesTo(pi: Pi): void {
    for (const [number, mac] of this.phones.entries()) {
      pi.machine.hear(this.lan, { mac, ips: [`10.0.0.${100 + number}`] });
    }
  }

  /** The Pis find none of this computer's programs, so the week is the same on every computer. */
  private hidePrograms(): void {
    const execFile = (...all: readonly unknown[]) => {
      const done = all.at(-1) as (error: Error | null, stdout: string, stderr: string) => void;
      const missing = Object.assign(new Error("not found"), { code: "ENOENT" });
      setImmediate(done, missing, "", "");
    };
    // A new Pi mints its certificate with the promise form, which stays real.
    Object.assign(execFile, { [promisify.custom]: promisify(programs.execFile) });
    Object.assign(programs, { execFile });
    syncBuiltinESMExports();
  }
}
