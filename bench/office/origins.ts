import { createHash } from "node:crypto";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { concatBytes, equalBytes, utf8 } from "#base/bytes/bytes";
import { type Address, keyOfNodeId, type NodeId } from "#base/id";
import { SeededRandom } from "#base/random";
import type { Kind } from "#base/readings/kind";
import { completeConfig } from "#config/config";
import { startNode } from "#daemon/start-node";
import type { ConnectionEvent, ConnectionTransport } from "#mesh/connections/port";
import { createFrameCodec, WIRE_VERSION } from "#mesh/protocol/overlay/codec";
import type { Entry } from "#mesh/protocol/replica/entry";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { Replica } from "#mesh/protocol/replica/replica";
import { EntryWriter } from "#mesh/protocol/replica/writer";
import { ONLY } from "#mesh/tables/keys";
import { type StoredReading, toSample } from "#office/devices/stored-readings";
import { sampleTable } from "#office/devices/tables";
import { connectionsTable, nodeTable } from "#office/nodes/tables";
import { holdMs } from "#office/sensors/reading-publisher";
import { generateKeyPem, type Identity, identityFromPem } from "#trust/keys/identity";
import { firstCredential } from "#trust/members/credential";
import { atRate } from "../measuring.ts";

// A real node behind which there seem to be many others. It passes on what they write, so the
// measured node receives the same messages as in an office with that many Pis.

export interface OriginsPlan {
  /** The real node's id and data folder. */
  readonly id: NodeId;
  readonly folder: string;
  readonly port: number;
  readonly origins: number;
  /** The mesh's root key. */
  readonly rootPem: string;
}

const VALUES: Readonly<Partial<Record<Kind, number>>> = {
  temperature: 21,
  humidity: 45,
  pressure: 1_010,
  co2: 600,
  light: 300,
};
const KINDS = Object.keys(VALUES) as readonly Kind[];
const ENTRY_DOMAIN = utf8("watercooler entry 2\0");
const EVERY_MS = 10_000;
/** Errors of the clocks and the way through the mesh delay an entry by up to this. */
const DELAY_MS_MAX = 50;
const SEED = 7;
/**
 * Each Pi is connected to those this far away in a ring: four connections, and few steps to any
 * other.
 */
const CONNECTION_STEPS = [-14, -1, 1, 14];

const clock = { wallMs: () => Date.now(), monotonicMs: () => performance.now() };
const sha256 = (bytes: Uint8Array) => new Uint8Array(createHash("sha256").update(bytes).digest());

function newIdentity(): Identity {
  const made = identityFromPem(generateKeyPem());
  if (!made.ok) throw new Error(made.error);
  return made.value;
}

/** A Pi that only exists as a key and what it writes. */
class Origin {
  readonly id: NodeId;
  readonly credential: Uint8Array;
  private readonly writer: EntryWriter;
  private settings: Uint8Array = new Uint8Array();
  private readonly random: SeededRandom;
  private readonly index: number;

  constructor(index: number, root: Identity) {
    this.index = index;
    const identity = newIdentity();
    this.id = identity.id;
    this.credential = firstCredential(root, identity.id);
    const meshKey = keyOfNodeId(root.id) ?? new Uint8Array();
    this.random = new SeededRandom(SEED + index);
    const replica = new Replica({ hash: sha256, verify: () => true, admit: () => true });
    this.writer = new EntryWriter(replica, {
      self: identity.id,
      credential: this.credential,
      boot: sha256(utf8(String(index)))
        .subarray(0, 8)
        .toHex(),
      moved: false,
      random: this.random,
      codec: createEntryCodec(new IdentityTable()),
      sign: (body) => identity.sign(concatBytes([ENTRY_DOMAIN, meshKey, body])),
      carryOver: (_key, value) => value,
      reserved: 0,
      reserve: () => {},
    });
  }

  begin(): readonly Entry[] {
    const number = this.index + 1;
    const node = nodeTable.encode({
      name: `pi-${number}`,
      room: this.room,
      version: "0.1.0",
      // None, because the measured node would dial them to fetch history.
      addresses: [],
      api: [`http://127.0.2.${number % 250}:8080`],
    });
    const start = this.writer.begin(clock.monotonicMs(), clock.wallMs());
    return [...start, ...this.write(nodeTable.name, node), ...this.measure()];
  }

  /**
   * Publishes its connections with a hash of the settings: at first, and whenever that has changed.
   */
  publishConnections(active: NodeId[], settings: Uint8Array | undefined): readonly Entry[] {
    if (settings === undefined || equalBytes(settings, this.settings)) return [];

    this.settings = settings;
    return this.write(connectionsTable.name, connectionsTable.encode({ active, settings }));
  }

  get hasConnections(): boolean {
    return this.settings.length > 0;
  }

  private get room(): string {
    return `room-${this.index + 1}`;
  }

  measure(): readonly Entry[] {
    const readings = KINDS.map((kind): StoredReading => {
      const value = (VALUES[kind] ?? 0) + Math.round(this.random.next() * 50) / 10;
      const about = { sensor: "air", kind, key: `air/${kind}`, room: this.room };
      return { ...about, value, ageMs: 0, everyMs: EVERY_MS };
    });
    return this.write(sampleTable.entryKey("air"), sampleTable.encode(toSample(readings)));
  }

  private write(key: string, value: Uint8Array): readonly Entry[] {
    return this.writer.write(key, value, clock.monotonicMs(), clock.wallMs());
  }
}

/** Adds a neighbour within this process, through which the entries arrive. */
function withNeighbour(
  connections: ConnectionTransport,
  neighbour: { readonly id: NodeId; readonly credential: Uint8Array },
  connected: (receive: (entries: readonly Entry[]) => void) => void,
): ConnectionTransport {
  const codec = createFrameCodec(new IdentityTable());
  const { id: peer, credential } = neighbour;
  let listener: (event: ConnectionEvent) => void = () => {};
  const receive = (message: Parameters<typeof codec.encode>[0]) =>
    listener({ type: "frame", peer, bytes: codec.encode(message) });
  return {
    start: async (given) => {
      listener = given;
      await connections.start(given);
      const hello = { boot: "origins", addresses: [], version: WIRE_VERSION, credential };
      const remote = "127.0.0.1:1" as Address;
      listener({ type: "up", peer, hello, remote });
      receive({ type: "join", addresses: [] });
      connected((entries) =>
        receive({ type: "gossip", broadcasts: entries.map((entry) => ({ entry, round: 1 })) }),
      );
    },
    send: (to, frame) => {
      if (to !== peer) return connections.send(to, frame);
      const decoded = codec.decode(frame);
      if (decoded.ok && decoded.value.type === "ping") {
        const { nonce } = decoded.value;
        queueMicrotask(() => receive({ type: "pong", nonce }));
      }
      return "sent";
    },
    bound: () => connections.bound(),
    dial: (address, expected) => connections.dial(address, expected),
    close: (to) => connections.close(to),
    stats: () => connections.stats(),
    stop: () => connections.stop(),
  };
}

const plan = JSON.parse(process.argv[2] ?? "{}") as OriginsPlan;
const root = identityFromPem(plan.rootPem);
if (!root.ok) throw new Error(root.error);
const origins = Array.from({ length: plan.origins }, (_, index) => new Origin(index, root.value));
const [neighbour] = origins;
if (neighbour === undefined) throw new Error("The plan has no Pis.");
let spread: (entries: readonly Entry[]) => void = () => {};
let ownSettings: () => Uint8Array | undefined = () => undefined;

const around = { env: {}, hostname: hostname(), homedir: plan.folder };
const config = completeConfig(
  {
    node: { name: "origins", room: "origins" },
    data: plan.folder,
    mesh: { listen: `127.0.0.1:${plan.port}`, discovery: "off" },
    api: { listen: "127.0.0.1:0" },
    neighbours: { read: false },
  },
  around,
);
const same = <T>(own: T): T => own;
const log = {
  write: (level: string, message: string, fields = {}) => {
    if (level === "error") console.error(message, fields);
  },
};
const started = await startNode(config, {
  clock,
  log,
  version: "0.1.0",
  signal: new AbortController().signal,
  wire: {
    version: WIRE_VERSION,
    hello: same,
    frames: same,
    entries: same,
    connections: (connections) =>
      withNeighbour(connections, neighbour, (receive) => {
        spread = receive;
      }),
    begin: (_node, replica) => {
      ownSettings = () => connectionsTable.get(replica, plan.id, ONLY)?.settings;
    },
  },
});
if (!started.ok) throw new Error(started.error);
for (const origin of origins) {
  spread(origin.begin());
  // The node drops entries if its queue is full, and an imitated Pi never sends them again.
  await sleep(1);
}

function connectionsOf(index: number): NodeId[] {
  const ring = CONNECTION_STEPS.flatMap(
    (step) => origins.at((index + step) % origins.length)?.id ?? [],
  );
  return origins[index] === neighbour ? [plan.id, ...ring] : ring;
}

const delays = new SeededRandom(SEED);
atRate((origins.length * 1_000) / EVERY_MS, (count) => {
  const index = count % origins.length;
  const origin = origins[index] ?? neighbour;
  const write = () => {
    const connections = origin.publishConnections(connectionsOf(index), ownSettings());
    spread([...connections, ...origin.measure()]);
  };
  setTimeout(write, holdMs(origins.length, clock.wallMs()) + delays.next() * DELAY_MS_MAX);
});

// The office is complete once every Pi has published its connections.
while (!origins.every((origin) => origin.hasConnections)) await sleep(100);
process.send?.("ready");
