import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { utf8 } from "#base/bytes/bytes";
import { type Address, type NodeId, nodeIdOfKey, PUBLIC_KEY_BYTES } from "#base/id";
import type { Result } from "#base/result";
import { compareTexts } from "#mesh/protocol/crdt/lattice";
import type {
  Batch,
  Durability,
  Snapshot,
  Store,
  StoredEntry,
  StoreFailure,
} from "#mesh/store/port";

/** One store under test, with operations that the port lacks. */
export interface StoreFixture {
  readonly store: Store;
  /** Closes the store and opens it again. */
  reopen(): Store;
  /** Commits a batch that must fail half-way. */
  commitFailing(batch: Batch): Result<void, StoreFailure>;
  dispose(): void;
}

const ORIGINS = [1, 2, 3, 4].map((byte) =>
  nodeIdOfKey(new Uint8Array(PUBLIC_KEY_BYTES).fill(byte)),
);
const [ALPHA, BETA] = ORIGINS as [NodeId, NodeId];
/** Plain objects, as the stores return. */
const PLAIN = { noNullPrototype: true } as const;
const RUNS = Number(process.env.STORE_RUNS ?? 60);

export function entry(key: string, text: string): StoredEntry {
  return {
    key,
    body: utf8(text),
    signature: new Uint8Array(64).fill(text.length % 256),
    heardWallMs: 1_700_000_000_000,
  };
}

export function put(origin: NodeId, coverage: string, ...entries: StoredEntry[]): Batch {
  return { origins: [{ origin, coverage, put: entries, drop: [] }] };
}

/** A sorted snapshot, because the port guarantees no order. */
export function inOrder({ origins, remembered, meta }: Snapshot): Snapshot {
  return {
    origins: origins
      .map((one) => ({
        ...one,
        entries: [...one.entries].sort((a, b) => compareTexts(a.key, b.key)),
      }))
      .sort((a, b) => compareTexts(a.origin, b.origin)),
    remembered: [...remembered].sort((a, b) => compareTexts(a.id, b.id)),
    meta: Object.fromEntries(Object.entries(meta).sort(([a], [b]) => compareTexts(a, b))),
  };
}

/** The contract of Store (src/mesh/store/port.ts), for all implementations. */
export function storeSuite(name: string, createFixture: () => StoreFixture): void {
  const on = (title: string, run: (fixture: StoreFixture) => void) =>
    test(`${name}: ${title}`, () => {
      const fixture = createFixture();
      try {
        run(fixture);
      } finally {
        fixture.dispose();
      }
    });
  const commit = (store: Store, batch: Batch, durability: Durability = "batched") =>
    assert.deepEqual(store.commit(batch, durability), { ok: true, value: undefined });

  on("a new store is empty and has no failure", ({ store }) => {
    assert.deepEqual(store.load(), { origins: [], remembered: [], meta: {} });
    const { commits, syncs, failure, movedAside } = store.state();
    assert.deepEqual([commits, syncs, failure, movedAside], [0, 0, undefined, undefined]);
  });

  on("commits are loaded, also after reopening", ({ store, reopen }) => {
    commit(store, put(ALPHA, "c1", entry("room", "21.5"), entry("who", "Ada")));
    commit(store, put(BETA, "c2", entry("room", "19")), "durable");
    const wanted = {
      origins: [
        { origin: ALPHA, coverage: "c1", entries: [entry("room", "21.5"), entry("who", "Ada")] },
        { origin: BETA, coverage: "c2", entries: [entry("room", "19")] },
      ],
      remembered: [],
      meta: {},
    };
    assert.deepEqual(inOrder(store.load()), inOrder(wanted));
    assert.deepEqual(inOrder(reopen().load()), inOrder(wanted));
  });

  on(
    "a later commit replaces, deletes and forgets, and changes nothing else",
    ({ store, reopen }) => {
      commit(store, put(ALPHA, "c1", entry("a", "1"), entry("b", "1"), entry("c", "1")));
      commit(store, put(BETA, "c1", entry("a", "1")));
      const change = {
        origin: ALPHA,
        coverage: "c2",
        put: [entry("b", "2")],
        drop: ["c", "never"],
      };
      commit(store, { origins: [change], forget: [BETA, ORIGINS[3] as NodeId] });
      const origins = [
        { origin: ALPHA, coverage: "c2", entries: [entry("a", "1"), entry("b", "2")] },
      ];
      assert.deepEqual(inOrder(store.load()).origins, origins);
      assert.deepEqual(inOrder(reopen().load()).origins, origins);
    },
  );

  on("a batch is applied in order: put, drop, forget", ({ store }) => {
    const both = { origin: ALPHA, coverage: "c", put: [entry("a", "1")], drop: ["a"] };
    commit(store, { origins: [both, { ...both, origin: BETA }], forget: [BETA] });
    assert.deepEqual(store.load().origins, [{ origin: ALPHA, coverage: "c", entries: [] }]);
  });

  on("a forgotten origin starts empty when it comes back", ({ store, reopen }) => {
    commit(store, put(ALPHA, "c1", entry("old", "1")));
    commit(store, { forget: [ALPHA] }, "durable");
    commit(store, put(ALPHA, "c2", entry("new", "1")));
    const origins = [{ origin: ALPHA, coverage: "c2", entries: [entry("new", "1")] }];
    assert.deepEqual(reopen().load().origins, origins);
  });

  on("peers and meta are stored, the last value wins", ({ store, reopen }) => {
    const peer = (lastConnectedWallMs: number, ...addresses: string[]) => ({
      id: BETA,
      addresses: addresses as Address[],
      lastConnectedWallMs,
    });
    commit(store, {
      remember: [peer(1, "10.0.0.1:7001")],
      meta: { incarnation: "7", ["__proto__"]: "x" },
    });
    commit(store, {
      remember: [peer(2, "10.0.0.2:7001", "[fe80::1]:7001")],
      meta: { incarnation: "8" },
    });
    const { remembered, meta } = reopen().load();
    assert.deepEqual(remembered, [peer(2, "10.0.0.2:7001", "[fe80::1]:7001")]);
    assert.deepEqual(Object.entries(meta).sort(), [
      ["__proto__", "x"],
      ["incarnation", "8"],
    ]);
  });

  on("keys, bodies and coverage can be any text or bytes", ({ store, reopen }) => {
    const keys = [
      "",
      "\0",
      "a\0b",
      "Küche/Größe",
      "会議室",
      "👩‍💻",
      "e\u0301",
      "é",
      "'; DROP TABLE",
      "A",
      "a",
    ];
    const entries = keys.map((key) => entry(key, key));
    commit(
      store,
      put(ALPHA, "\0 ü", ...entries, { ...entry("empty", ""), body: new Uint8Array() }),
    );
    const [loaded] = reopen().load().origins;
    assert.equal(loaded?.coverage, "\0 ü");
    const bodies = new Map(loaded?.entries.map(({ key, body }) => [key, body]));
    for (const key of keys) assert.deepEqual(bodies.get(key), utf8(key), JSON.stringify(key));
    assert.deepEqual(bodies.get("empty"), new Uint8Array());
    assert.equal(bodies.size, keys.length + 1);
  });

  on("a large batch is stored completely", ({ store, reopen }) => {
    const many = Array.from({ length: 5_000 }, (_, at) => entry(`key-${at}`, "x".repeat(250)));
    commit(store, put(ALPHA, "c", ...many, entry("big", "y".repeat(8 * 1024))), "durable");
    const loaded = reopen().load().origins[0]?.entries ?? [];
    assert.equal(loaded.length, 5_001);
    assert.equal(loaded.find(({ key }) => key === "big")?.body.length, 8 * 1024);
  });

  on(
    "a failed batch changes nothing, and the next one works",
    ({ store, reopen, commitFailing }) => {
      commit(store, put(ALPHA, "c1", entry("a", "1")), "durable");
      const before = inOrder(store.load());
      const failed = commitFailing({
        ...put(ALPHA, "c2", entry("a", "2"), entry("b", "2")),
        meta: { m: "2" },
      });
      assert.equal(failed.ok, false);
      assert.equal(store.state().failure, failed.ok ? undefined : failed.error);
      assert.deepEqual(inOrder(store.load()), before);
      commit(store, put(BETA, "c3", entry("a", "3")));
      assert.equal(store.state().failure, undefined);
      const wanted = [
        ...before.origins,
        { origin: BETA, coverage: "c3", entries: [entry("a", "3")] },
      ];
      assert.deepEqual(inOrder(reopen().load()), inOrder({ ...before, origins: wanted }));
    },
  );

  on("commits and syncs are counted", ({ store }) => {
    commit(store, put(ALPHA, "c", entry("a", "1")));
    assert.equal(store.state().syncs, 0);
    commit(store, put(ALPHA, "c", entry("a", "2")), "durable");
    commit(store, put(ALPHA, "c", entry("a", "3")));
    // An empty durable commit must still sync all earlier ones.
    commit(store, {}, "durable");
    const { commits, syncs } = store.state();
    assert.deepEqual([commits, syncs], [4, 2]);
  });

  on("a closed store refuses commits, and can be closed twice", ({ store }) => {
    store.close();
    store.close();
    assert.deepEqual(store.commit({ meta: { a: "1" } }, "batched"), { ok: false, error: "broken" });
  });

  test(`${name}: commits and reopening give the same result as a simple model`, async () => {
    await fc.assert(
      fc.property(fc.array(step(), { maxLength: 25 }), (steps) => {
        const fixture = createFixture();
        try {
          let store = fixture.store;
          const model = new Model();
          for (const { batch, durability, reopen } of steps) {
            commit(store, batch, durability);
            model.apply(batch);
            if (reopen) store = fixture.reopen();
          }
          assert.deepEqual(inOrder(store.load()), inOrder(model.snapshot()));
          assert.deepEqual(inOrder(fixture.reopen().load()), inOrder(model.snapshot()));
        } finally {
          fixture.dispose();
        }
      }),
      { numRuns: RUNS },
    );
  });
}

/** A simple model of a store, independent of MemoryStore. */
class Model {
  private origins: Record<string, { coverage: string; rows: [string, StoredEntry][] }> = {};
  private peers: Snapshot["remembered"][number][] = [];
  private meta: [string, string][] = [];

  apply({ origins = [], forget = [], remember = [], meta = {} }: Batch): void {
    for (const { origin, coverage, put: entries, drop } of origins) {
      const had = this.origins[origin]?.rows ?? [];
      const last = entries.filter(
        (one, at) => !entries.slice(at + 1).some((e) => e.key === one.key),
      );
      const rows = had.filter(([key]) => !last.some((one) => one.key === key));
      rows.push(...last.map((one): [string, StoredEntry] => [one.key, one]));
      this.origins[origin] = { coverage, rows: rows.filter(([key]) => !drop.includes(key)) };
    }
    for (const origin of forget) delete this.origins[origin];
    for (const peer of remember) {
      this.peers = [...this.peers.filter(({ id }) => id !== peer.id), peer];
    }
    for (const [key, value] of Object.entries(meta)) {
      this.meta = [...this.meta.filter(([known]) => known !== key), [key, value]];
    }
  }

  snapshot(): Snapshot {
    const origins = Object.entries(this.origins).map(([origin, { coverage, rows }]) => ({
      origin: origin as NodeId,
      coverage,
      entries: rows.map(([, one]) => one),
    }));
    return { origins, remembered: this.peers, meta: Object.fromEntries(this.meta) };
  }
}

function step() {
  const text = fc.string({ unit: "binary", maxLength: 12 });
  const key = fc.oneof(fc.constantFrom("a", "b", "c"), text);
  const bytes = (min: number, max: number) => fc.uint8Array({ minLength: min, maxLength: max });
  const wallMs = fc.oneof(fc.nat(), fc.constantFrom(1_763_700_000_123, 0, 12.5, -86_400_000));
  const stored = fc.record(
    {
      key,
      body: bytes(0, 900),
      signature: bytes(64, 64),
      heardWallMs: wallMs,
    },
    PLAIN,
  );
  const origin = fc.constantFrom(...ORIGINS);
  const change = fc.record(
    {
      origin,
      coverage: text,
      put: fc.array(stored, { maxLength: 6 }),
      drop: fc.array(key, { maxLength: 3 }),
    },
    PLAIN,
  );
  const address = fc.constantFrom(
    "10.0.0.1:7001",
    "[fe80::2%eth0]:1",
    "pi.local:65535",
  ) as fc.Arbitrary<Address>;
  const batch = fc.record(
    {
      origins: fc.array(change, { maxLength: 3 }),
      forget: fc.array(origin, { maxLength: 1 }),
      remember: fc.array(
        fc.record(
          {
            id: origin,
            addresses: fc.array(address, { maxLength: 3 }),
            lastConnectedWallMs: wallMs,
          },
          PLAIN,
        ),
        { maxLength: 2 },
      ),
      meta: fc.dictionary(text, text, { maxKeys: 3, ...PLAIN }),
    },
    { requiredKeys: [], ...PLAIN },
  );
  return fc.record({
    batch: batch as fc.Arbitrary<Batch>,
    durability: fc.constantFrom<Durability>("batched", "durable"),
    reopen: fc.boolean(),
  });
}
