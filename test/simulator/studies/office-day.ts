import type { Kind } from "#base/readings/kind";
import { MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";
import { sampleTable } from "#office/devices/tables";
import { sampleOf } from "../../support/office-site.ts";
import { realCodec } from "../frames.ts";
import type { SimHost } from "../host.ts";
import type { SimOptions, SimPorts } from "../ports.ts";
import { World } from "../world.ts";
import { drawOffice, type Sample } from "./office-picture.ts";
import { markdown, type Study } from "./study.ts";

const NODES = 200;
const FLOORS = 5;
/** Simulated time of each part. The results are scaled to an hour. */
const CALM_MS = 3 * MINUTE_MS;
const OUTAGE_MS = 4 * MINUTE_MS;
const AGAIN_MS_MAX = 5 * MINUTE_MS;
/**
 * The sensors of each Pi, and the average time between readings with default deadbands.
 */
const SENSORS: readonly (readonly [Kind, Millis])[] = [
  ["temperature", 60 * SECOND_MS],
  ["humidity", 90 * SECOND_MS],
  ["co2", 60 * SECOND_MS],
  ["motion", 120 * SECOND_MS],
];
/** WebSocket 4 bytes, TLS 1.3 record 22, TCP with timestamps 32, IP 20. */
const FRAME_OVERHEAD_BYTES = 78;
/** One in this many frames is encoded to measure its size. */
const MEASURED_EVERY = 10;
const PROBES = 20;
const SAMPLE_MS = 5 * SECOND_MS;

interface Figures {
  readonly nodes: number;
  readonly "one mesh after, s": number;
  readonly "kB per Pi and hour": number;
  readonly "frames per Pi and minute": number;
  readonly "reading on all Pis, median, ms": number;
  readonly "reading on all Pis, slowest, ms": number;
  readonly "floor offline: reading on all others, slowest, ms": number;
  readonly "floor back online: all agree after, s": number;
}

/** Traffic and delays in a large office. */
export const officeDayStudy: Study = {
  name: "office-day",
  about: "200 Pis on five floors: traffic, delays, and a floor whose switch fails",
  run: (options, ports) => {
    const office = new OfficeDay(options.nodes ?? NODES, options.seed);
    const figures = office.run((phase) => {
      if (options.output === "text") ports.stderr(`${phase} ...\n`);
    });
    print(options, ports, figures);
    const { world, samples } = office;
    if (options.svg !== undefined) ports.writeFile(options.svg, drawOffice(world.hosts, samples));
    return 0;
  },
};

class OfficeDay {
  readonly world: World;
  readonly samples: Sample[] = [];
  private bytes = 0;
  private readonly floors: readonly (readonly SimHost[])[];
  private readonly nodes: number;

  constructor(nodes: number, seed: number) {
    this.nodes = nodes;
    this.world = new World({ seed });
    const { network } = this.world;
    network.watch = (_from, _to, message) => {
      if (network.frames % MEASURED_EVERY !== 0) return;
      const length = realCodec.encode(message).length + FRAME_OVERHEAD_BYTES;
      this.bytes += MEASURED_EVERY * length;
    };
    const hosts = this.world.startHosts(nodes);
    for (const host of hosts)
      for (const [kind, everyMs] of SENSORS) this.measure(host, kind, everyMs);
    const perFloor = Math.ceil(nodes / FLOORS);
    this.floors = Array.from({ length: FLOORS }, (_, floor) =>
      hosts.slice(floor * perFloor, (floor + 1) * perFloor),
    );
    this.sample();
  }

  run(onPhase: (phase: string) => void): Figures {
    const { world, nodes } = this;
    onPhase("all Pis start");
    const togetherMs = world.runUntil(() => this.agreeing(world.hosts) > 0.99, AGAIN_MS_MAX, 500);
    onPhase("normal work");
    const { bytes } = this;
    const { frames } = world.network;
    world.run(CALM_MS);
    const calmBytes = this.bytes - bytes;
    const perHour = (60 * MINUTE_MS) / CALM_MS / nodes;
    const calmFrames = (world.network.frames - frames) / nodes / (CALM_MS / MINUTE_MS);
    const calm = this.spread(world.hosts);
    onPhase("the switch of a floor fails");
    const [offline = [], ...online] = this.floors;
    const rest = online.flat();
    const undo = offline.map((host) =>
      world.partition(
        [host],
        world.hosts.filter((one) => one !== host),
      ),
    );
    world.run(OUTAGE_MS);
    const outage = this.spread(rest);
    onPhase("the switch works again");
    for (const reconnect of undo) reconnect();
    const backMs = world.runUntil(() => this.agreeing(world.hosts) > 0.99, AGAIN_MS_MAX, 500);
    world.run(MINUTE_MS);
    return {
      nodes,
      "one mesh after, s": seconds(togetherMs),
      "kB per Pi and hour": Math.round((calmBytes * perHour) / 1_000),
      "frames per Pi and minute": Math.round(calmFrames),
      "reading on all Pis, median, ms": calm.median,
      "reading on all Pis, slowest, ms": calm.slowest,
      "floor offline: reading on all others, slowest, ms": outage.slowest,
      "floor back online: all agree after, s": seconds(backMs),
    };
  }

  /** Makes some writes, and measures how long each took to reach all `hosts`. */
  private spread(hosts: readonly SimHost[]): { median: number; slowest: number } {
    const tookMs: number[] = [];
    for (let probe = 0; probe < PROBES; probe++) {
      const writer = hosts[(probe * 7) % hosts.length];
      writer?.write("probe", String(probe), "batched");
      const all = () =>
        hosts.every((host) => writer && host.read(writer.id, "probe") === String(probe));
      tookMs.push(this.world.runUntil(all, AGAIN_MS_MAX, 10) ?? Number.POSITIVE_INFINITY);
      this.world.run(SECOND_MS);
    }
    tookMs.sort((left, right) => left - right);
    return { median: tookMs[PROBES / 2] ?? 0, slowest: tookMs[PROBES - 1] ?? 0 };
  }

  private agreeing(hosts: readonly SimHost[]): number {
    const counts = new Map<string, number>();
    for (const { process } of hosts) {
      const digest = process?.replica.digest().join() ?? "";
      counts.set(digest, (counts.get(digest) ?? 0) + 1);
    }
    return Math.max(...counts.values()) / hosts.length;
  }

  private measure(host: SimHost, kind: Kind, everyMs: Millis): void {
    const random = this.world.random.fork();
    const writeLater = () => {
      this.world.scheduler.set(everyMs * 2 * random.next(), () => {
        const value = Math.round(random.next() * 1_000) / 10;
        const common = { room: host.name, ageMs: 0, everyMs: 5 * MINUTE_MS, stillMs: undefined };
        const record = { ...common, value };
        host.process?.node.write(
          sampleTable.entryKey(kind),
          sampleOf({ ...record, simulated: 1 }, kind),
          "batched",
        );
        writeLater();
      });
    };
    writeLater();
  }

  private sample(): void {
    this.world.scheduler.set(SAMPLE_MS, () => {
      const atMs = this.world.scheduler.nowMs;
      this.samples.push({ atMs, agreeing: this.agreeing(this.world.hosts) });
      this.sample();
    });
  }
}

function print({ output }: SimOptions, { stdout }: SimPorts, figures: Figures): void {
  if (output === "json") return stdout(`${JSON.stringify(figures, undefined, 2)}\n`);
  stdout(markdown(["measurement", "result"], Object.entries(figures)));
}

function seconds(spanMs: Millis | undefined): number {
  return spanMs === undefined ? Number.POSITIVE_INFINITY : Math.round(spanMs / 100) / 10;
}
