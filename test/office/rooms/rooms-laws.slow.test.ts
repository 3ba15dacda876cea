// A property test for the cache of rooms. It applies random changes to an office, and compares the
// cached views with views that are computed from scratch.

import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import type { Kind } from "#base/readings/kind";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import { agedReadings, samplesIn, toSample } from "#office/devices/stored-readings";
import { sampleTable, sharedSamplesTable } from "#office/devices/tables";
import { nodeViews } from "#office/nodes/node-views";
import { nodeTable } from "#office/nodes/tables";
import { phoneChange } from "#office/people/changes";
import { targetChange } from "#office/rooms/changes";
import { roomRules } from "#office/rooms/combining-rules";
import { CurrentRooms } from "#office/rooms/current-rooms";
import { passagesTable } from "#office/rooms/tables";
import { targetViews } from "#office/rooms/targets/stored-targets";
import { simRemoval } from "../../simulator/trust.ts";
import { connect, Site, sampleOf } from "../../support/office-site.ts";
import { allRooms, readingViews } from "../../support/reading-views.ts";

const MINUTE_MS = 60_000;
const ROOMS = ["lab", "hall", "attic"] as const;
const KINDS = ["temperature", "motion", "count"] as const satisfies readonly Kind[];
const MAC = "02:00:00:00:00:01";
const SITES = 4;

/** An office as its first node sees it. That node caches the rooms that it has computed. */
class CachingOffice {
  nowMs = 0;
  readonly sites = Array.from({ length: SITES }, (_, index) => new Site(index + 1, `pi-${index}`));
  private readonly current = new CurrentRooms(this.main.replica);
  private readonly rules = roomRules(this.main.replica, new Map());
  private readonly details = new Map();

  constructor() {
    // The last Pi is out of reach, so its readings are stale.
    const reached = this.sites.slice(0, -1);
    for (const site of reached) connect(site, ...reached);
  }

  get main(): Site {
    return this.sites[0] as Site;
  }

  write(siteIndex: number, key: string, value: Uint8Array | undefined): void {
    const { main, nowMs } = this;
    const site = this.sites[siteIndex] as Site;
    if (main.replica.isRetired(site.self)) return;
    site.write(key, value, nowMs);
    main.hear(site, nowMs);
  }

  wait(spanMs: number): void {
    this.nowMs += spanMs;
  }

  cachedViews(): unknown {
    return this.computeViews(this.main.replica, this.current);
  }

  /** Computes the same views from a copy of the replica, for which nothing is cached. */
  freshViews(): unknown {
    const { replica } = new Site(1, "copy");
    for (const state of this.main.replica.origins()) {
      replica.restore(state.origin, state.coverage(), [...state.rows.values()]);
    }
    replica.applyRemovals();
    return this.computeViews(replica, new CurrentRooms(replica));
  }

  private computeViews(replica: Replica, current: CurrentRooms): unknown {
    const { nowMs, details, main } = this;
    const rules = current === this.current ? this.rules : roomRules(replica, new Map());
    const targets = targetViews(replica);
    const context = { self: main.self, nowMs };
    const now = { ...context, rules, details, targets, halfLifeMs: 5 * MINUTE_MS };

    const readings = current.readings(now);
    assert.deepEqual(readings, readingViews(replica, context));

    const rooms = allRooms(current, now);
    for (const view of rooms) {
      assert.deepEqual(new CurrentRooms(replica).views([view.room], now), [view]);
    }
    return { rooms, readings, nodes: nodeViews(replica, main.self, nowMs) };
  }
}

const at = fc.nat(SITES - 1);
const room = fc.constantFrom(...ROOMS);
const kind = fc.constantFrom(...KINDS);
type Step = (office: CachingOffice) => void;

const measures = fc.record({ at, room, kind, value: fc.nat(1), restored: fc.nat(4) }).map(
  ({ at, room, kind, value, restored }): Step =>
    (office) => {
      const rest = { ageMs: 0, everyMs: 10_000, simulated: undefined, wallMs: undefined };
      const more = {
        restored: restored === 1 ? 1 : undefined,
        stillMs: undefined,
      };
      const bytes = sampleOf({ value, room, ...rest, ...more }, kind);
      office.write(at, sampleTable.entryKey(kind === "count" ? "climate" : kind), bytes);
    },
);
/** One of two sensors that share an entry has a new value, and the other is carried along. */
const shares = fc.record({ at, room, sensor: fc.constantFrom("a", "b"), value: fc.nat(1) }).map(
  ({ at, room, sensor, value }): Step =>
    (office) => {
      const site = office.sites[at] as Site;
      const row = sharedSamplesTable.row(site.replica, site.self, "0");
      const context = { clock: { monotonicMs: () => office.nowMs } } as NodeContext;
      const others = (row ? samplesIn(row.entry) : []).filter((sample) => sample.sensor !== sensor);
      const carried = others.map((sample) => ({
        sensor: sample.sensor,
        ...toSample(row ? agedReadings(context, row, sample.readings) : []),
      }));
      const fresh = { sensor, room, everyMs: 10_000, readings: [{ kind: "temperature", value }] };
      const samples = [...carried, fresh].sort((left, right) =>
        left.sensor < right.sensor ? -1 : 1,
      );
      // A carried reading ages by at least 1 ms. Without the wait, that would show up as a
      // difference.
      office.write(at, sharedSamplesTable.entryKey("0"), sharedSamplesTable.encode({ samples }));
      office.wait(1_000);
    },
);
const removes = fc.record({ at, kind }).map(
  ({ at, kind }): Step =>
    (office) =>
      office.write(at, sampleTable.entryKey(kind === "count" ? "climate" : kind), undefined),
);
const waits = fc.constantFrom(1_000, 20_000, 2 * MINUTE_MS, 10 * MINUTE_MS).map(
  (ms): Step =>
    (office) =>
      office.wait(ms),
);
const moves = fc.record({ at, room, name: fc.constantFrom("pi-0", "pi-9") }).map(
  ({ at, room, name }): Step =>
    (office) => {
      const record = { name, room, version: "1", addresses: [], api: [] };
      office.write(at, nodeTable.name, nodeTable.encode(record));
    },
);
const sets = fc.record({ at, room, value: fc.integer({ min: 18, max: 22 }) }).map(
  ({ at, room, value }): Step =>
    (office) => {
      const site = office.sites[at] as Site;
      const change = targetChange(room, "temperature", value === 18 ? null : value, null);
      site.change(change, office.nowMs, { kind: "visitor", name: MAC });
      office.main.hear(site, office.nowMs);
    },
);
const registers = fc.record({ at, isOn: fc.boolean() }).map(
  ({ at, isOn }): Step =>
    (office) => {
      const change = phoneChange(MAC, isOn ? `Ana ${at}` : undefined);
      // Write through the first Pi, which is never removed, because this test doesn't copy the
      // changes of a removed Pi.
      office.write(0, ...office.main.entryOf(change, office.nowMs));
    },
);
const walks = fc.record({ at, room, ins: fc.nat(5) }).map(
  ({ at, room, ins }): Step =>
    (office) =>
      office.write(
        at,
        passagesTable.entryKey({ room, sensor: "climate" }),
        passagesTable.encode({ ins, outs: 1, run: "run", quietMs: 0 }),
      ),
);
const adopts = fc.record({ at, kind, room, isRemoved: fc.boolean() }).map(
  ({ at, kind, room, isRemoved }): Step =>
    (office) => {
      const pi = (office.sites[at] as Site).self;
      const settings = { platform: "push", name: room, pi, room };
      const key = `device/${kind === "count" ? "climate" : kind}`;
      office.main.change({ key, value: isRemoved ? undefined : settings }, office.nowMs);
    },
);
const leaves = fc.integer({ min: 1, max: SITES - 1 }).map(
  (at): Step =>
    (office) => {
      const { self } = office.sites[at] as Site;
      office.write(0, ...simRemoval(self));
    },
);

test("cached rooms and rooms computed one by one match a computation from scratch", async () => {
  const often = [measures, measures, shares, shares, waits, waits];
  const step = fc.oneof(...often, removes, moves, sets, registers, walks, adopts, leaves);
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 25 }), (steps) => {
      const office = new CachingOffice();
      for (const [index, applyStep] of steps.entries()) {
        applyStep(office);
        // Skip some comparisons, so that the cache also has to handle several changes at once.
        if (index % 3 !== 1) assert.deepEqual(office.cachedViews(), office.freshViews());
      }
    }),
    { numRuns: 150 },
  );
});
