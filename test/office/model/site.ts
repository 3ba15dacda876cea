// The physical side of a history: Pis, cables, plugs and thermometers. It also keeps track of which
// changes have reached which Pi, which follows from who could talk to whom.

import assert from "node:assert/strict";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { Refused } from "#feature/operation";
import type { FakePlug } from "../../support/fakes/plugs.ts";
import type { MemoryOffice, MemoryPi } from "../../support/memory-office.ts";
import { type Change, type Fields, Ledger, type Shown, type Wish } from "./ledger.ts";
import { readShown } from "./read-shown.ts";
import type { Probe } from "./relays.ts";

/** A reading is used until two minutes after the next one was due. */
const READING_LIFE_MS = 3 * MINUTE_MS;
const AGREEMENT_MS_MAX = 5 * MINUTE_MS;

interface WiredProbe {
  readonly place: Probe["place"];
  pi: MemoryPi;
  degC: number | undefined;
  /** When it last measured each temperature. */
  readonly measuredMs: Map<number, Millis>;
}

export class Site {
  /** A readable log of the history so far. */
  readonly story: string[] = [];
  /** By their addresses. */
  readonly plugs = new Map<string, FakePlug>();
  /** By their serial numbers. */
  readonly probes = new Map<string, WiredProbe>();
  removed: MemoryPi | undefined;
  private cut: { readonly pi: MemoryPi; readonly heal: () => void } | undefined;
  private readonly known = new Map<MemoryPi, ReadonlySet<Change>>();
  private readonly shownAt = new Map<string, Shown>();
  private namingCount = 0;
  readonly office: MemoryOffice;

  constructor(office: MemoryOffice) {
    this.office = office;
  }

  get nowMs(): Millis {
    return this.office.world.scheduler.nowMs;
  }

  get members(): MemoryPi[] {
    return this.office.pis.filter((pi) => pi !== this.removed);
  }

  get running(): MemoryPi[] {
    return this.members.filter(({ host }) => host.isRunning);
  }

  /** The groups of running members that can reach each other. */
  get groups(): [MemoryPi, ...MemoryPi[]][] {
    const alone = this.running.filter((pi) => this.isIsolated(pi));
    const others = this.running.filter((pi) => !this.isIsolated(pi));
    return [alone, others].flatMap(([first, ...rest]) => (first ? [[first, ...rest]] : []));
  }

  isIsolated(pi: MemoryPi): boolean {
    return pi === this.cut?.pi;
  }

  tell(event: string): void {
    const time = new Date(this.nowMs).toISOString().slice(14, 19);
    const withNames = this.office.pis.reduce(
      (text, { host }) => text.replaceAll(host.id, host.name),
      event,
    );
    this.story.push(`${time}  ${withNames}`);
  }

  /** Sends a request as root. Returns the response, or undefined if the Pi refuses. */
  async send(pi: MemoryPi, request: string, body?: object): Promise<Fields | undefined> {
    const line = `${pi.host.name}: ${request} ${JSON.stringify(body) ?? ""}`.trim();
    try {
      const pending = pi.call<Fields | undefined>(request, structuredClone(body));
      // Only a manual override waits for its device. All other requests take no virtual time.
      const response = await (request.includes("/actuators/")
        ? this.office.wait(pending)
        : pending);
      this.tell(request.startsWith("POST") ? `${line} -> ${response?.id ?? response?.room}` : line);
      return response ?? {};
    } catch (error) {
      this.tell(`${line} -> ${error}`);
      if (error instanceof Refused) return undefined;
      throw error;
    }
  }

  /** Notes the wishes that a Pi has acknowledged. */
  record(pi: MemoryPi, wishes: readonly Wish[]): void {
    for (const wish of wishes) {
      const past = this.known.get(pi) ?? new Set();
      this.known.set(pi, new Set([...past, { ...wish, past }]));
    }
  }

  /** What a Pi shows. It is only read again once something has happened, to save time. */
  async readShown(pi: MemoryPi): Promise<Shown> {
    const moment = `${pi.host.name} ${this.nowMs} ${this.story.length}`;
    const shown = this.shownAt.get(moment) ?? (await readShown(pi));
    this.shownAt.set(moment, shown);
    return shown;
  }

  ledgerOf(pi: MemoryPi): Ledger {
    return new Ledger([...(this.known.get(pi) ?? [])]);
  }

  /** Lets time pass until the Pis of each group have told each other everything. */
  async converge(): Promise<void> {
    const deadlineMs = this.nowMs + AGREEMENT_MS_MAX;
    await this.office.run(SECOND_MS);

    for (const group of this.groups) {
      while (!haveSameDigest(group)) {
        assert.ok(this.nowMs < deadlineMs, "no agreement: the Pis' digests still differ");
        // This is no divisor of a second, so that it doesn't keep meeting a regular write.
        await this.office.run(930);
      }

      const shared = new Set(group.flatMap((pi) => this.ledgerOf(pi).changes));
      for (const pi of group) this.known.set(pi, shared);
    }

    // A Pi takes a moment to adopt a new name or room, and to tell the others.
    const namings = this.running
      .flatMap((pi) => this.ledgerOf(pi).changes)
      .filter(({ type, key }) => type === "edit" && key.startsWith("pi/"));
    if (namings.length === this.namingCount) return;

    this.namingCount = namings.length;
    await this.office.run(2 * SECOND_MS);
    await this.converge();
  }

  async addPi(room: string): Promise<MemoryPi> {
    const name = `pi-${this.office.pis.length + 1}`;
    const pi = await this.office.add(name, room);
    this.tell(`${name} joins in the ${room}`);
    this.record(pi, [{ type: "create", key: `pi/${pi.host.id}`, fields: { name, room } }]);

    if (this.cut !== undefined) this.isolate(this.cut.pi);
    return pi;
  }

  /** Cuts one Pi off from the others, in place of any earlier one. All Pis still reach the plugs. */
  isolate(pi: MemoryPi): void {
    const others = this.office.pis.filter((other) => other !== pi);
    const heal = this.office.partition([pi], others);
    this.cut?.heal();
    this.cut = { pi, heal };
    this.tell(`only ${pi.host.name} is cut off`);
  }

  heal(): void {
    if (this.cut === undefined) return;

    this.cut.heal();
    this.cut = undefined;
    this.tell("the network is whole again");
  }

  async switchOn(pi: MemoryPi): Promise<void> {
    if (pi.host.isRunning) return;

    this.tell(`${pi.host.name} starts`);
    await pi.start();
    this.namingCount = 0;
  }

  cutPower(pi: MemoryPi): void {
    this.tell(`${pi.host.name} loses power`);
    pi.kill("powerCut");
  }

  /** Connects a new plug to the network, and returns its address. */
  addPlug(): string {
    const number = this.plugs.size + 10;
    const address = `192.0.2.1${number}`;
    const mac = `A8032ABE54${number}`;
    this.plugs.set(address, this.office.addPlug(address, "shelly-plus", { mac }));
    return address;
  }

  /** Wires a new thermometer to a Pi, and returns its serial number. */
  addProbe(pi: MemoryPi, place: Probe["place"], degC: number): string {
    const serial = `28-0000000000${this.probes.size + 10}`;
    this.probes.set(serial, { pi, place, degC, measuredMs: new Map() });
    this.setProbe(serial, degC);
    return serial;
  }

  /** Changes what a thermometer measures. Without a temperature, its wire comes loose. */
  setProbe(serial: string, degC: number | undefined): void {
    const probe = this.probes.get(serial) ?? assert.fail(`There is no probe ${serial}.`);
    const folder = `/sys/bus/w1/devices/${serial}`;
    probe.degC = degC;

    if (degC === undefined) probe.pi.files.remove(folder);
    else probe.pi.files.put(folder, { w1_slave: `58 01 : crc=2d YES\n58 01 t=${degC * 1000}` });

    const event = degC === undefined ? "is disconnected" : `measures ${degC} °C`;
    this.tell(`the ${probe.place} probe ${serial} on ${probe.pi.host.name} ${event}`);
  }

  /** Notes what each thermometer measures now, and returns the thermometers for the oracle. */
  readProbes(): Map<string, Probe> {
    const probes = new Map<string, Probe>();
    for (const [serial, { place, pi, measuredMs, ...probe }] of this.probes) {
      const degC = this.running.includes(pi) ? probe.degC : undefined;
      if (degC !== undefined) measuredMs.set(degC, this.nowMs);

      const recent = [...measuredMs].filter(([, atMs]) => this.nowMs - atMs <= READING_LIFE_MS);
      probes.set(serial, { place, degC, recentDegC: recent.map(([value]) => value) });
    }
    return probes;
  }
}

function haveSameDigest(pis: readonly MemoryPi[]): boolean {
  return new Set(pis.map(({ context }) => String(context.replica.digest()))).size === 1;
}
