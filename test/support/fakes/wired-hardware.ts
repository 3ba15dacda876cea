import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { appendFileSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Host } from "../lan.ts";
import { until } from "../until.ts";

export const BOARD_PORT = "/dev/ttyACM0";
export const THERMOMETER = "28-0316a2795f3c";

/** The reason why a Pi can't get this hardware, or false. */
export function wiredHardwareMissing(): string | false {
  const missing = ["socat", "nsenter", "pgrep"].find((tool) => !existsSync(`/usr/bin/${tool}`));
  return missing !== undefined && `needs ${missing}`;
}

/**
 * Pins, a 1-Wire thermometer and a serial board for one running Pi of the guide's office. Only that
 * Pi sees them: the tools of libgpiod are scripts on its path, and it has its own `/sys/bus` and
 * `/dev`.
 */
export class WiredHardware {
  private readonly folder: string;
  private cable: ChildProcess | undefined;
  private readonly pi: Host;

  constructor(pi: Host) {
    this.pi = pi;
    this.folder = join(pi.folder, pi.name);
  }

  async connect(): Promise<void> {
    const { folder } = this;
    const scripts = {
      gpiodetect: 'echo "gpiochip0 [pinctrl-bcm2711] (58 lines)"',
      gpioget: '[ "$1" = --version ] && echo v2.2 || echo 0',
      gpiomon: `for pin; do :; done; exec tail -n +1 -F ${folder}/gpio$pin 2>/dev/null`,
    };
    for (const [name, script] of Object.entries(scripts)) {
      writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
    }
    for (const name of [`bus/w1/devices/${THERMOMETER}`, "dev/pts"]) {
      mkdirSync(join(folder, name), { recursive: true });
    }
    this.setTemperature(24);
    const port = join(folder, BOARD_PORT);
    this.cable = spawn("socat", ["-u", "-", `pty,raw,echo=0,link=${port}`]);
    await until("the board is plugged in", () => existsSync(port));
    const mounts = `
      mount --bind bus /sys/bus
      [ ! -d /sys/class/gpio ] || mount -t tmpfs none /sys/class/gpio
      touch dev/null && mount --bind /dev/null dev/null
      mount --bind /dev/pts dev/pts
      mount --rbind dev /dev`;
    execFileSync("nsenter", ["-m", "-t", `${this.pi.pid}`, "sh", "-ec", `cd ${folder}${mounts}`]);
  }

  /** A rising edge on a GPIO line. */
  raise(line: number): void {
    appendFileSync(join(this.folder, `gpio${line}`), "1\n");
  }

  private setTemperature(degrees: number): void {
    const bytes = "80 01 4b 46 7f ff 0c 10 c6";
    const text = `${bytes} : crc=c6 YES\n${bytes} t=${degrees * 1_000}\n`;
    writeFileSync(join(this.folder, "bus/w1/devices", THERMOMETER, "w1_slave"), text);
  }

  /** The board prints one line of JSON. */
  print(line: object): void {
    this.cable?.stdin?.write(`${JSON.stringify(line)}\n`);
  }

  disconnect(): void {
    this.cable?.kill();
  }
}
