import { bytes, many, optional, type RecordOf, record, text, uint } from "#base/bytes/tlv";
import { addressOf, nodeIdOfKey } from "#base/id";
import { SeededRandom } from "#base/random";
import { workingPeriod } from "#base/time/week";
import { tables } from "#daemon/features";
import { FRAME_BYTES_MAX } from "#mesh/connections/port";
import { portsWith } from "#mesh/key-rules";
import { Persistence } from "#mesh/persistence";
import { createFrameCodec } from "#mesh/protocol/overlay/codec";
import { Overlay } from "#mesh/protocol/overlay/overlay";
import { DEFAULT_PARAMETERS } from "#mesh/protocol/overlay/parameters";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { INCARNATION_KEY } from "#mesh/protocol/replica/incarnation-start";
import { Replica } from "#mesh/protocol/replica/replica";
import { TableSet } from "#mesh/tables/table-set";
import { hostViews } from "#office/network/mac-to-ip-map";
import { ownersByMac } from "#office/network/owners";
import { arrivalsOf } from "#office/nodes/arrivals";
import { nodeViews } from "#office/nodes/node-views";
import { agreedWallMs } from "#office/nodes/office-clock";
import { nodeDocument } from "#office/nodes/schemas";
import { personDocuments } from "#office/people/presence";
import { roomRules } from "#office/rooms/combining-rules";
import { CurrentRooms } from "#office/rooms/current-rooms";
import { readingMetrics } from "#office/rooms/metrics";
import { roomDocument } from "#office/rooms/schemas";
import { targetViews } from "#office/rooms/targets/stored-targets";
import { officeWeek } from "#office/settings/week";
import { simHash } from "../../simulator/trust.ts";
import { MemoryStore } from "../../support/fakes/memory-store.ts";
import { ManualClock } from "../../support/manual-time.ts";
import { Site } from "../../support/office-site.ts";
import { allRooms, readingViews } from "../../support/reading-views.ts";
import { type FuzzTarget, hold } from "./target.ts";
import { pieces } from "./targets-wire.ts";

const table = new IdentityTable();
const frames = createFrameCodec(table);
const entries = createEntryCodec(table);
const idOf = (number: number) => nodeIdOfKey(new Uint8Array(32).fill(number));
const SELF = idOf(1);
const PEER = idOf(2);
const OTHER = idOf(3);
const HOUR_MS = 3_600_000;

/** A replica that accepts every signature, because a member can sign anything. */
function trusting(): Replica {
  const ports = { hash: simHash, verify: () => true, admit: () => true };
  return new Replica(portsWith(ports, tables));
}

/** Several frames of one member, received by a node with two neighbours. */
const overlay: FuzzTarget = {
  name: "overlay",
  form: "bytes",
  take: (input) => {
    const replica = trusting();
    const clock = new ManualClock();
    const node = new Overlay({
      self: SELF,
      addresses: () => [addressOf("192.0.2.1", 7946)],
      replica,
      parameters: DEFAULT_PARAMETERS,
      random: new SeededRandom(1),
      clock,
      silentNodes: () => [],
    });
    let nowMs = 1_000;
    for (const id of [PEER, OTHER]) {
      node.handle({ type: "connection-up", peer: { id, addresses: [] } }, nowMs);
    }
    for (const frame of pieces(input)) {
      const message = frames.decode(frame);
      if (!message.ok) continue;
      nowMs += 50;
      const event = { type: "message", from: PEER, message: message.value } as const;
      for (const heard of [event, { type: "wake" } as const]) {
        for (const effect of node.handle(heard, nowMs)) {
          if (effect.type !== "send") continue;
          const bytes = frames.encode(effect.message);
          hold(bytes.length <= FRAME_BYTES_MAX, `a ${effect.message.type} is too long to send`);
          hold(frames.decode(bytes).ok, `a ${effect.message.type} can't be decoded`);
        }
      }
      const { active, passive } = node.membership.views;
      hold(active.size <= DEFAULT_PARAMETERS.activeMax, "the active view is too large");
      hold(passive.size <= DEFAULT_PARAMETERS.passiveMax, "the passive view is too large");
      hold(!active.has(SELF) && !passive.has(SELF), "a node is its own peer");
    }
    replica.digest();
  },
};

const saidFields = { key: text(1, 160), value: optional(bytes(2, 8_192)), wallMs: uint(3) };
const said = record(saidFields);
type Said = RecordOf<typeof saidFields>;

/** A replica that received this entry from a member. */
export function heard({ key, value, wallMs }: Said): Replica {
  const replica = trusting();
  const site = new Site(1, "liar");
  for (const held of site.replica.state(site.self)?.rows.values() ?? []) {
    replica.join(held.entry, 5, HOUR_MS);
  }
  const dot = { ...(replica.state(site.self)?.position() ?? { incarnation: 1 }), seq: 9 };
  const content = { origin: site.self, key, dot, stamp: { wallMs, counter: 0 }, value };
  const entry = entries.decode(entries.encode(content), new Uint8Array(64));
  if (entry.ok) replica.join(entry.value, 10, HOUR_MS);
  return replica;
}

/** An entry with any key and value, and everything the office computes from it. */
const office: FuzzTarget = {
  name: "office",
  form: "bytes",
  take: (input) => {
    const decoded = said.decode(input);
    if (!decoded.ok || decoded.value.key === INCARNATION_KEY) return;
    const replica = heard(decoded.value);
    const self = idOf(1);
    const nowMs = 1_000;
    const arrivals = arrivalsOf({ replica: replica, joinedAs: () => undefined });
    const rules = roomRules(replica, arrivals);
    const readings = readingViews(replica, { self, nowMs, arrivals });
    const nodes = nodeViews(replica, self, nowMs);
    const now = { self, nowMs, arrivals, rules, details: new Map(), halfLifeMs: HOUR_MS };
    const rooms = allRooms(new CurrentRooms(replica), { ...now, targets: targetViews(replica) });
    const clock = { monotonicMs: () => nowMs, wallMs: () => HOUR_MS };
    const devices = hostViews({ replica, self, clock }, { keepMs: HOUR_MS, awayAfterMs: HOUR_MS });
    const people = personDocuments(devices, ownersByMac(replica), HOUR_MS);
    const documents = [
      rooms.map((room) =>
        roomDocument({
          ...room,
          calendar: undefined,
          outOfRange: [],
          followedTargets: [],
        }),
      ),
      nodes.map(nodeDocument),
      devices,
      people,
      workingPeriod(officeWeek(replica), agreedWallMs(0, [decoded.value.wallMs])),
    ];
    JSON.stringify(documents, (_, value: unknown) => {
      hold(
        typeof value !== "number" || Number.isFinite(value),
        "the document has an invalid number",
      );
      return value;
    });
    const samples = readingMetrics(readings).flatMap((metric) => metric.samples);
    hold(
      samples.every(({ value }) => Number.isFinite(value)),
      "a metric has an invalid number",
    );
  },
};

const row = record({ key: text(1, 200), body: bytes(2, 10_000), signature: bytes(3, 100) });
const rows = record({ coverage: text(1, 4_096), row: many(bytes(2, 12_000), 32) });

/** The rows of the store, as a starting node reads them. */
const stored: FuzzTarget = {
  name: "stored-rows",
  form: "bytes",
  take: (input) => {
    const decoded = rows.decode(input);
    if (!decoded.ok) return;
    const { coverage } = decoded.value;
    const clock = new ManualClock();
    const held = decoded.value.row.flatMap((one) => {
      const parsed = row.decode(one);
      return parsed.ok ? [{ ...parsed.value, heardWallMs: 5 }] : [];
    });
    const replica = trusting();
    const persistence = new Persistence(
      new MemoryStore(),
      replica,
      idOf(1),
      clock,
      new TableSet([]),
    );
    const origin = { origin: idOf(1), coverage, entries: held };
    persistence.restore({ origins: [origin], remembered: [], meta: {} }, entries);
    replica.dropObsolete();
    replica.digest();
    replica.state(idOf(1))?.position();
  },
};

export const ROWS = { row, rows, said };
export const MESH_TARGETS = [overlay, office, stored];
