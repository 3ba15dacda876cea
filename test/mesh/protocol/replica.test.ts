// Tests how a replica reports its changes to the store and the overlay, and how a node restarts.
import assert from "node:assert/strict";
import test from "node:test";
import { utf8 } from "#base/bytes/bytes";
import { compareStamps } from "#base/time/hlc";
import { DAY_MS, MINUTE_MS } from "#base/time/time";
import { DELETED_KEYS_MAX } from "#mesh/protocol/replica/writer";
import { sampleTable } from "#office/devices/tables";
import { Site, sampleOf } from "../../support/office-site.ts";
import { Node, signed } from "../replica-bench.ts";

function writerAndReader() {
  const writer = new Node(0, 1);
  const reader = new Node(1, 1);
  reader.pull(writer, 10_000);
  reader.replica.takeChanges();

  const write = (value: string) => {
    writer.write("room", value);
    return writer.made.at(-1) ?? assert.fail();
  };
  return { writer, reader, write };
}

test("an overtaken entry is passed on once, but doesn't replace the newer value", () => {
  const { reader, write } = writerAndReader();
  const older = write("lab");
  const newer = write("hall");

  const outcomes = [newer, older, older].map((entry) => reader.receive(entry));
  assert.deepEqual(
    outcomes.map(({ fresh }) => fresh),
    [true, true, false],
  );
  assert.deepEqual(
    outcomes.map(({ changed }) => changed),
    [true, false, false],
  );
  assert.deepEqual(Object.values(reader.live()), ["hall"]);
});

test("each new value changes the digest, and is handed to the store once", () => {
  const { writer, reader, write } = writerAndReader();
  for (const value of ["lab", "hall"]) {
    const before = reader.digest();
    reader.receive(write(value));

    assert.notEqual(reader.digest(), before);
    assert.equal(reader.replica.takeChanges().get(writer.id)?.size, 1);
    assert.equal(reader.replica.takeChanges().size, 0);
  }
});

test("a forgotten node disappears from the values, the digest and the store", () => {
  const { writer, reader, write } = writerAndReader();
  reader.receive(write("lab"));
  const before = reader.digest();
  reader.replica.forget(writer.id);

  assert.notEqual(reader.digest(), before);
  assert.deepEqual([reader.live(), reader.replica.takeChanges().size], [{}, 0]);
  assert.deepEqual(reader.replica.takeDropped(), [writer.id]);
});

test("a node whose clock went back during a restart still stamps its writes in order", () => {
  const { writer, write } = writerAndReader();
  const { origin, key, dot } = write("lab");
  const next = { ...dot, seq: dot.seq + 1 };
  const last = signed({ origin, key, dot: next, value: utf8("hall") }, 365 * DAY_MS);
  writer.receive(last);
  writer.restart(writer.disk());

  assert.ok(compareStamps(write("kitchen").stamp, last.stamp) > 0);
});

test("only current values count towards a node's quota, after overwrites and restarts", () => {
  const { writer, write } = writerAndReader();
  const filled = () => writer.replica.state(writer.id)?.usage.bytes ?? assert.fail();
  write("a".repeat(10_000));
  const withOneValue = filled();

  write("b".repeat(10_000));
  assert.equal(filled(), withOneValue);

  // The entries of a new incarnation are a few bytes longer.
  writer.restart(writer.disk());
  assert.ok(filled() < 1.1 * withOneValue);

  write("short");
  assert.ok(filled() < withOneValue / 2);
});

test("a reading keeps its age when it is copied into a new incarnation", () => {
  const lab = new Site(1, "lab");
  const sample = sampleOf({ room: "lab", everyMs: MINUTE_MS, value: 21, ageMs: MINUTE_MS });
  lab.write(sampleTable.entryKey("climate"), sample, 2 * MINUTE_MS);

  // The writer starts a new incarnation to get rid of this many deleted keys.
  for (let index = 0; index <= DELETED_KEYS_MAX; index++) {
    lab.write(sampleTable.entryKey(`removed-${index}`), undefined, 7 * MINUTE_MS);
  }

  const copy = sampleTable.get(lab.replica, lab.self, "climate");
  assert.equal(copy?.readings[0]?.ageMs, 6 * MINUTE_MS);
});
