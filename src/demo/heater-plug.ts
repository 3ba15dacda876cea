// A fake Tasmota smart plug for the heater in the demo's lab. It runs in the demo's process, and
// answers the real driver's commands. The heater is a network device so that the demo can show a
// failover to another Pi.

import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { type Millis, SECOND_MS } from "#base/time/time";
import { HEATER } from "./offices/small.ts";
import type { PiProcess } from "./pi-process.ts";

/** A MAC address from the range that is reserved for documentation (RFC 7042). */
const MAC = "00:00:5e:00:53:08";
/** A `PulseTime` of up to 111 is in tenths of a second. Higher values are seconds plus 100. */
const PULSE = { tenthsMax: 111, secondsOffset: 100 };

/** Serves the plug on loopback until `ended` aborts, and adds it as a device of `pi`. */
export async function addHeater(pi: PiProcess, ended: AbortSignal): Promise<void> {
  const plug = new HeaterPlug();
  const server = createServer((request, response) => {
    const command = new URLSearchParams(request.url?.split("?")[1]).get("cmnd") ?? "";
    response.setHeader("Connection", "close");
    response.end(JSON.stringify(plug.answer(command, performance.now())));
  });
  await once(server.listen({ port: 0, host: "127.0.0.1", signal: ended }), "listening");

  await pi.send("PUT", `/v1/devices/${HEATER.id}`, {
    platform: "tasmota",
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    name: "Heater",
    kind: "heating",
    room: HEATER.room,
    // This plug has no meter, so the report estimates its energy.
    watts: 1_500,
    // Without minimum times, the heater reacts immediately when a visitor tries it.
    min_run_time: "0s",
    min_off_time: "0s",
  });
}

/** A relay with a timer that switches it off, unless a Pi renews the timer in time. */
class HeaterPlug {
  private isOn = false;
  /** Tasmota's `PulseTime`, which is how long the relay stays on. At 0, there is no timer. */
  private pulse = 0;
  private offAtMs: Millis = Number.POSITIVE_INFINITY;

  /** Carries out a command such as "Power1 on". Without an argument, a command only reads. */
  answer(command: string, nowMs: Millis): object {
    if (nowMs >= this.offAtMs) this.isOn = false;

    const [name, argument] = command.split(" ");
    if (name === "Status") {
      return { Status: { PowerOnState: 0 }, StatusNET: { Mac: MAC }, StatusSTS: this.state() };
    }
    if (name !== "Power1" && name !== "PulseTime1") return { Command: "Unknown" };

    if (argument !== undefined) {
      if (name === "Power1") this.isOn = argument === "on";
      else this.pulse = Number(argument);
      this.offAtMs = nowMs + (msOfPulse(this.pulse) || Number.POSITIVE_INFINITY);
    }
    if (name === "Power1") return this.state();

    const left = this.isOn && this.pulse > 0 ? pulseOfMs(this.offAtMs - nowMs) : 0;
    return { PulseTime1: { Set: this.pulse, Remaining: left } };
  }

  private state(): object {
    return { POWER: this.isOn ? "ON" : "OFF" };
  }
}

function msOfPulse(pulse: number): Millis {
  return (pulse <= PULSE.tenthsMax ? pulse / 10 : pulse - PULSE.secondsOffset) * SECOND_MS;
}

function pulseOfMs(spanMs: Millis): number {
  const seconds = Math.ceil(spanMs / SECOND_MS);
  return seconds * 10 <= PULSE.tenthsMax ? seconds * 10 : seconds + PULSE.secondsOffset;
}
