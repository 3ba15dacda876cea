// Simulates days of a mesh and measures memory and disk use. The first host also writes to a real
// SQLite file. node --expose-gc growth-week.js DAYS HOSTS
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { silentLog } from "#base/log";
import { pick, randomInt, SeededRandom } from "#base/random";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";
import { openStore } from "#mesh/store/open";
import type { Batch, Durability, Store } from "#mesh/store/port";
import { SimClock } from "../../simulator/clock.ts";
import type { SimLan } from "../../simulator/discovery.ts";
import { SimHost } from "../../simulator/host.ts";
import { Network } from "../../simulator/network.ts";
import { Scheduler } from "../../simulator/scheduler.ts";
import { Trace } from "../../simulator/trace.ts";
import type { SimTransport } from "../../simulator/transport.ts";
import { MemoryStore } from "../../support/fakes/memory-store.ts";

const HOUR_MS = 3_600_000;
const POLL_HOURS = 6;
/** Average time between readings, settings and restarts of each host. */
const READING_MS = 30_000;
const SETTING_MS = 600_000;
const RESTART_MS = 2 * HOUR_MS;
const SENSORS = 4;
const SETTINGS = 20;

const [, , days = "7", count = "3"] = process.argv;

/** Also writes every commit to a real file. */
class MirroredStore extends MemoryStore {
  private readonly mirror: Store;

  constructor(mirror: Store) {
    super();
    this.mirror = mirror;
  }

  override commit(batch: Batch, durability: Durability) {
    const done = this.mirror.commit(batch, durability);
    if (!done.ok) throw new Error(done.error);
    return super.commit(batch, durability);
  }
}

const scheduler = new Scheduler();
const random = new SeededRandom(1);
const network = new Network(scheduler, random.fork(), new Trace());
const hosts: SimHost[] = [];
const segment: SimLan = {
  network,
  multicastWorks: true,
  running: (): readonly SimTransport[] =>
    hosts.flatMap(({ process: running }) => running?.transport ?? []),
};
for (let at = 0; at < Number(count); at++) {
  hosts.push(
    new SimHost(`pi-${at}`, {
      clock: new SimClock(scheduler, 1),
      segment,
      parameters: DEFAULT_PARAMETERS,
      random: random.fork(),
      onStart: () => {},
    }),
  );
}
const folder = mkdtempSync(join(tmpdir(), "watercooler-growth-"));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
const opened = openStore(join(folder, "state.db"), silentLog);
if (!opened.ok) throw new Error(opened.error.message);
const store = opened.value;
const [first] = hosts as [SimHost];
first.disk = new MirroredStore(store);
for (const host of hosts) host.start();

/** Repeats an action on a random host. */
function repeat(everyMs: number, act: (host: SimHost, turn: number) => void): void {
  let turn = 0;
  const again = () => {
    const host = pick(random, hosts);
    if (host !== undefined) act(host, ++turn);
    scheduler.set(random.next() * 2 * (everyMs / hosts.length), again);
  };
  again();
}

repeat(READING_MS, (host, turn) => {
  host.write(`sensor-${randomInt(random, SENSORS)}`, `value ${turn}`, "batched");
});
repeat(SETTING_MS, (host, turn) => {
  const value = random.next() < 0.2 ? undefined : `setting ${turn}`;
  host.write(`setting-${randomInt(random, SETTINGS)}`, value, "durable");
});
repeat(RESTART_MS, (host) => {
  host.kill();
  host.start();
});

const origins = () => [...(first.process?.replica.origins() ?? [])];
for (let hour = POLL_HOURS; hour <= Number(days) * 24; hour += POLL_HOURS) {
  scheduler.runFor(POLL_HOURS * HOUR_MS);
  globalThis.gc?.();
  globalThis.gc?.();
  const digests = new Set(
    hosts.flatMap(({ process: running }) => (running ? [running.replica.digest().toHex()] : [])),
  );
  process.send?.({
    hour,
    heapMib: process.memoryUsage().heapUsed / 2 ** 20,
    storeKib: store.state().bytes / 2 ** 10,
    rows: origins().reduce((sum, { rows }) => sum + rows.size, 0),
    digests: digests.size,
  });
}
process.exit(0);
