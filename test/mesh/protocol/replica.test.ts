// What a replica tells the store and the overlay about its changes, and how a node starts again.
import assert from "node:assert/strict";
import test from "node:test";
import { utf8 } from "#base/bytes/bytes";
import { compareStamps } from "#base/time/hlc";
import { DAY_MS } from "#base/time/time";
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
