import assert from "node:assert/strict";
import { cpSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { request } from "#base/http-request";
import type { Address } from "#base/id";
import { silentLog } from "#base/log";
import type { Clock, Millis } from "#base/time/time";
import { checkConfig } from "#config/check";
import { completeConfig } from "#config/config";
import { type RunningNode, startNode } from "#daemon/start-node";
import { ACTUATOR_PLATFORMS, type ActuatorPlatform } from "#firmware-bridge/actuators/catalogue";
import type { ConnectionTransport } from "#mesh/connections/port";
import { WIRE_VERSION } from "#mesh/protocol/overlay/codec";
import { JOIN_FILE } from "#trust/joining/enter-office";
import { MemoryHeader } from "../../support/fakes/gpio.ts";
import { MemoryI2cBus } from "../../support/fakes/i2c.ts";
import { FakeMachine } from "../../support/fakes/lan.ts";
import { FakeRadio } from "../../support/fakes/radio.ts";
import { MemoryFiles } from "../../support/fakes/sysfs.ts";
import type { WeekTime } from "./time.ts";

export interface Site {
  readonly folder: string;
  readonly time: WeekTime;
  readonly pis: readonly Pi[];
}

const same = <T>(own: T) => own;

/** The Pis by their clocks, because a driver gets nothing else that identifies its Pi. */
const PIS = new WeakMap<object, Pi>();

// The heater's plug is in the network "office", so a Pi behind a cut cable can't reach it.
const shelly: ActuatorPlatform = ACTUATOR_PLATFORMS.shelly;
const createShelly = shelly.create;
shelly.create = (config, deps) => {
  const pi = PIS.get(deps.clock) ?? assert.fail("the driver belongs to no Pi");
  const requestOverCable: typeof request = (...args) =>
    pi.network === "office" ? request(...args) : Promise.reject(new Error("no answer"));
  return createShelly(config, { ...deps, request: requestOverCable });
};

/** A whole node in this process: its keys, TLS connections, files and API are real. */
export class Pi {
  readonly files = new MemoryFiles();
  readonly header = new MemoryHeader();
  readonly machine = new FakeMachine();
  radio: FakeRadio | undefined;
  /** Only Pis with the same network reach each other. */
  network = "office";
  /** How far its wall clock is behind. */
  behindMs: Millis = 0;
  id = "";
  readonly data: string;
  private node: RunningNode | undefined;
  private isPowered = false;
  private readonly site: Site;
  readonly name: string;
  readonly room: string;
  private readonly ports: { readonly mesh: number; readonly api: number };

  constructor(
    site: Site,
    name: string,
    room: string,
    ports: { readonly mesh: number; readonly api: number },
  ) {
    this.site = site;
    this.name = name;
    this.room = room;
    this.ports = ports;
    this.data = join(site.folder, name);
  }

  get url(): string {
    return `http://127.0.0.1:${this.ports.api}`;
  }

  get address(): Address {
    return `127.0.0.1:${this.ports.mesh}` as Address;
  }

  /** Starts it as the installer does, with "new" or a join code. */
  install(code: string): Promise<void> {
    mkdirSync(this.data, { mode: 0o700 });
    writeFileSync(join(this.data, JOIN_FILE), code);
    return this.powerOn();
  }

  /** Throws with the message that the service would log. */
  async powerOn(): Promise<void> {
    const { name, room, site } = this;
    const peers = site.pis.filter((pi) => pi !== this).map(({ address }) => address);
    const yaml = {
      node: { name, room },
      mesh: { listen: this.address, peers, discovery: "off" },
      neighbours: { read: room === "hall" },
      api: { listen: `127.0.0.1:${this.ports.api}` },
    };
    const file = await checkConfig(name, JSON.stringify(yaml));
    assert.ok(file.ok, JSON.stringify(file));
    const config = completeConfig(file.value, { env: {}, hostname: name, homedir: "" }, this.data);
    const bootMs = site.time.nowMs;
    const clock: Clock = {
      wallMs: () => site.time.nowMs - this.behindMs,
      monotonicMs: () => site.time.nowMs - bootMs,
    };
    PIS.set(clock, this);
    this.radio = new FakeRadio(clock);
    this.isPowered = true;
    const started = await startNode(config, {
      clock,
      log: silentLog,
      version: "0.3.0",
      signal: new AbortController().signal,
      hardware: {
        i2c: (number) => new MemoryI2cBus(number),
        openLine: this.header.open,
        files: this.files,
        bluetooth: this.radio,
        networks: this.machine,
      },
      wire: {
        version: WIRE_VERSION,
        hello: same,
        frames: same,
        entries: same,
        connections: (own) => this.cabled(own),
        begin: () => {},
      },
    });
    if (!started.ok) throw new Error(started.error);
    this.node = started.value;
    this.id = started.value.id;
  }

  /** Pulls the plug: it tells no other Pi, and its card stays as it is now. */
  async powerOff(): Promise<void> {
    const { node, data } = this;
    if (node === undefined) return;
    this.node = undefined;
    this.isPowered = false;
    cpSync(data, `${data}.card`, { recursive: true, filter: (path) => !path.endsWith(".sock") });
    await node.stop();
    rmSync(data, { recursive: true });
    renameSync(`${data}.card`, data);
  }

  private reaches(other: Pi | undefined): boolean {
    return this.isPowered && (other === undefined || other.network === this.network);
  }

  /** Frames vanish in a cut cable, without an error. */
  private cabled(own: ConnectionTransport): ConnectionTransport {
    const { time, pis } = this.site;
    const dials = new Map<Address, object>();
    const dialled = (address: Address) => {
      time.open.delete(dials.get(address));
      dials.delete(address);
    };
    let tell: Parameters<ConnectionTransport["start"]>[0] = () => {};
    return {
      start: (listener) => {
        tell = listener;
        return own.start((event) => {
          time.traffic++;
          if (event.type === "dial-failed") dialled(event.address);
          if (event.type === "up") for (const address of event.hello.addresses) dialled(address);
          listener(event);
        });
      },
      dial: (address, expected) => {
        if (!this.reaches(pis.find((pi) => pi.address === address))) {
          setImmediate(tell, { type: "dial-failed", address, reason: "unreachable" });
          return;
        }
        dials.set(address, dials.get(address) ?? {});
        time.open.add(dials.get(address));
        own.dial(address, expected);
      },
      send: (peer, frame) =>
        this.reaches(pis.find(({ id }) => id === peer)) ? own.send(peer, frame) : "sent",
      bound: () => own.bound(),
      close: (peer) => own.close(peer),
      stats: () => own.stats(),
      stop: () => {
        for (const address of dials.keys()) dialled(address);
        return own.stop();
      },
    };
  }
}
