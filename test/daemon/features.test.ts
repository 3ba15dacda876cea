import assert from "node:assert/strict";
import test from "node:test";
import { Counters } from "#base/counters";
import { silentLog } from "#base/log";
import { limitFault } from "#base/problems/fault";
import { SeededRandom } from "#base/random";
import { ok, type Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { isMapping } from "#base/settings/values";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { tables } from "#daemon/features";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "#mesh/protocol/replica/entry";
import { LwwMap } from "#mesh/tables/lww-map";
import { SingleWriterTable } from "#mesh/tables/single-writer-table";
import type { Table, WriteContext } from "#mesh/tables/table";
import type { RoomDocument, RoomTargetDocument } from "#office/rooms/schemas";
import { simHash } from "../simulator/trust.ts";
import { MemoryOffice } from "../support/memory-office.ts";
import { Site } from "../support/office-site.ts";
import { hostileEntries } from "./hostile-entries.ts";

const TARGET = "/v1/targets/lab/temperature";

test("a reading reaches another Pi, and so does a target once a network partition ends", async (context) => {
  const office = new MemoryOffice(context);
  const lab = await office.add("lab-pi", "lab", "sensors: [{ platform: push, name: desk }]");
  const hall = await office.add("hall-pi", "hall");
  await office.run(10 * SECOND_MS);
  await lab.call("POST /v1/readings", { sensor: "desk", kind: "temperature", value: 19 });
  await office.run(15 * SECOND_MS);
  const room = await hall.call<RoomDocument>("GET /v1/rooms/lab");
  assert.equal(room.readings.temperature?.value, 19);

  const heal = office.partition([lab], [hall]);
  await hall.call(`PUT ${TARGET}`, { value: 21 });
  await office.run(MINUTE_MS);
  await assert.rejects(lab.call(`GET ${TARGET}`), { status: 404 });
  heal();
  await office.run(2 * MINUTE_MS);
  assert.equal((await lab.call<RoomTargetDocument>(`GET ${TARGET}`)).value, 21);
});

/** The first is too long for most fields, and the second for any entry. */
const TEXTS = ["é".repeat(400), "a".repeat(VALUE_BYTES_MAX + 1)];
const NUMBERS = [-1, -200, 2 ** 53, 1e300, Number.POSITIVE_INFINITY, Number.NaN];
const LIST_LENGTHS = [17, 1_000];

type Write = (context: WriteContext) => Result<void, WriteRefusal>;

/** Returns copies of a value, in each of which one text, number or list is excessive. */
function exaggerate(value: unknown): readonly unknown[] {
  if (typeof value === "string") return TEXTS;
  if (typeof value === "number") return NUMBERS;
  if (value instanceof Uint8Array) return [new Uint8Array(100)];
  if (Array.isArray(value)) {
    const [first] = value;
    if (first === undefined) return [];

    const longLists = LIST_LENGTHS.map((length) => Array(length).fill(first));
    return [...longLists, ...exaggerate(first).map((item) => [item])];
  }

  if (!isMapping(value)) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    exaggerate(inner).map((excessive) => ({ ...value, [name]: excessive })),
  );
}

/** Returns the writes that exceed a table's limits. `entries` must include a valid row for it. */
function listExcessiveWrites(table: Table, site: Site, entries: Entries): readonly Write[] {
  if (table instanceof LwwMap) {
    const { key, value } = table.example;
    const author = { kind: "token", name: "a".repeat(65) };
    return [
      ...vary(key, value).map(
        (row): Write =>
          (context) =>
            table.set(context, ...row),
      ),
      (context) => table.set(context, key, value, author),
    ];
  }

  assert.ok(table instanceof SingleWriterTable, `${table.name} is a new kind of table`);
  // The entries are random, and an empty list has nothing to exaggerate, so take the largest row.
  const bySize = entries.toSorted((left, right) => sizeOf(right) - sizeOf(left));
  const [row] = bySize.flatMap((entry) => table.read({ ...entry, origin: site.self }) ?? []);
  assert.ok(row, `there is a valid row for ${table.name}`);
  return vary(row.key, row.value).map((varied) => (context) => table.set(context, ...varied));
}

type Entries = ReturnType<typeof hostileEntries>;

const sizeOf = ({ value }: Entries[number]) => value?.length ?? 0;

function vary(key: unknown, value: unknown): readonly [key: unknown, value: unknown][] {
  return [
    ...exaggerate(key).map((excessive): [unknown, unknown] => [excessive, value]),
    ...exaggerate(value).map((excessive): [unknown, unknown] => [key, excessive]),
  ];
}

test("in every table, a value beyond the limits is cut or visibly refused, and never written", () => {
  const site = new Site(1, "lab-pi");
  const random = new SeededRandom(1);
  const victim = { id: site.self, hash: simHash };
  const entries = Array.from({ length: 20 }, () => hostileEntries(random, victim)).flat();

  const neverRefusing = new Set(tables.all.map(({ name }) => name));
  for (const table of tables.all) {
    for (const write of listExcessiveWrites(table, site, entries)) {
      const counters = new Counters(silentLog, { monotonicMs: () => 0, wallMs: () => 0 });
      let writes = 0;
      const store = (key: string, value: Uint8Array | undefined) => {
        writes += 1;
        assert.ok(Buffer.byteLength(key) <= KEY_BYTES_MAX, `${table.name} wrote a long key`);
        assert.ok((value?.length ?? 0) <= VALUE_BYTES_MAX, `${table.name} wrote a large value`);
        const written = site.write(key, value, 0);
        assert.ok(
          written.every((entry) => tables.isValid(entry)),
          `${table.name} wrote an invalid value`,
        );
        return ok(undefined);
      };
      const context = site.at(0);

      const result = write({ ...context, counters, mesh: { ...context.mesh, write: store } });
      assert.equal(writes, result.ok ? 1 : 0, table.name);
      if (result.ok) continue;

      // Status 422 tells a person what is wrong with their input, so it needs no alert.
      const isExplained = table instanceof LwwMap && result.error.status === 422;
      const alerts = isExplained ? [] : [limitFault("record-refused", { table: table.name })];
      assert.deepEqual(counters.faults(), alerts);
      neverRefusing.delete(table.name);
    }
  }

  // This table has neither a key nor any fields.
  assert.deepEqual([...neverRefusing], ["modes-converted"]);
});
