// The time from motion to a lamp.
import { EventEmitter, once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { RealOffice } from "../../test/support/real-office.ts";
import { median, nowMs, until } from "../measuring.ts";
import { profile } from "../profile.ts";
import { progress, reportGoal } from "../report.ts";
import type { Options } from "../sections.ts";
import { type Pi, startPis } from "../service.ts";

const TRIES = 20;
/** The processes are idle again after this time. */
const REST_MS = 300;
const SWITCH_MS_MAX = 5_000;

export const LIGHT_RULE = { advice: { lights: { kind: "motion", above: 0.5, switch: "light" } } };

export type Motion = "on" | "off";

/** A lamp emits "on" and "off" for the commands that it gets. */
export class Lamp extends EventEmitter {
  /** `move` makes the motion sensor in its room report. */
  constructor(private readonly move: (motion: Motion) => unknown) {
    super();
  }

  /** Ends the motion and begins it again. Returns the ms until "on", or Infinity after 5 s. */
  async tryOnce(): Promise<number> {
    const off = await this.follow("off");
    await sleep(REST_MS);
    const on = await this.follow("on");
    await sleep(REST_MS);
    // A command that is only repeated is no answer to the motion.
    return off === Infinity ? off : on;
  }

  /** Waits until it works, then returns the times of 20 tries. */
  async times(): Promise<number[]> {
    progress(`switching a lamp ${TRIES} times`);
    await until("the lamp follows the motion", async () => (await this.tryOnce()) < Infinity);
    const times: number[] = [];
    while (times.length < TRIES) times.push(await this.tryOnce());
    return times;
  }

  private async follow(motion: Motion): Promise<number> {
    const startMs = nowMs();
    const switched = once(this, motion, { signal: AbortSignal.timeout(SWITCH_MS_MAX) });
    this.move(motion);
    return switched.then(
      () => nowMs() - startMs,
      () => Infinity,
    );
  }
}

/** Lets a lamp be switched by HTTP. Returns the settings of a device for it. */
export async function serveLamp(lamp: Lamp) {
  const server = createServer((request, response) => {
    lamp.emit(request.url?.slice(1) ?? "");
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const urls = { on_url: `${url}/on`, off_url: `${url}/off` };
  return { platform: "http", name: "lamp", kind: "light", room: "desk", ...urls };
}

/** Reports motion in the room "desk" to the push sensor of a Pi. */
export function pushMotion(pi: Pi, motion: Motion): Promise<number> {
  const reading = { sensor: "box", kind: "motion", room: "desk", value: motion === "on" };
  return pi.write("POST", "/v1/readings", reading);
}

export async function measure(options: Options): Promise<void> {
  const office = new RealOffice();
  const lamp = new Lamp((motion) => pushMotion(desk, motion));
  const outputs = [await serveLamp(lamp)];
  const [desk, lab] = await startPis(office, [
    { name: "desk" },
    { name: "lab", more: { outputs } },
  ]);
  await office.agreed();
  await desk.setOffice(LIGHT_RULE);
  const times = await lamp.times();
  reportGoal("lampMedian", median(times));
  reportGoal("lampWorst", Math.max(...times));
  await profile("lamp", lab, options, () => lamp.times());
}
