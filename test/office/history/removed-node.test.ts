import assert from "node:assert/strict";
import test from "node:test";
import { HOUR_MS } from "#base/time/time";
import { Publisher, toPublished } from "#office/history/exchange/publisher";
import type { SegmentServer } from "#office/history/exchange/segment-server";
import { historyTable, removedHistoryTable } from "#office/history/tables";
import { meet, newIdentity, TrustedPi } from "../../trust/trusted-pi.ts";

const hashes = (fill: number) =>
  toPublished("raw", [{ startMs: HOUR_MS, hash: new Uint8Array(32).fill(fill) }]);

/** The first bytes of the hashes by which a node checks another one's history. */
function believed({ context }: TrustedPi, about: TrustedPi) {
  const publisher = new Publisher(context, {} as SegmentServer);
  return publisher.publishedBy(about.id, "raw").map(({ hash }) => hash[0]);
}

test("the history of a removed Pi stays as it was, whatever a thief or a member writes", () => {
  const first = new TrustedPi(newIdentity(), "first");
  const second = first.admit("second");
  const stolen = first.admit("stolen");
  const liar = first.admit("liar");
  const pi = first.admit("pi");
  historyTable.set(stolen.context, "raw", hashes(1));
  removedHistoryTable.set(liar.context, { tier: "raw", node: stolen.id }, hashes(2));
  meet([first, second, stolen, liar, pi]);
  second.remove(stolen);
  meet([first, second, liar, pi]);
  historyTable.set(stolen.context, "raw", hashes(3));
  pi.hear(stolen);
  assert.deepEqual(believed(pi, stolen), [1]);
  // The hashes outlast the Pi that kept them, and the liar's never count.
  for (const one of [liar, second]) first.remove(one);
  meet([first, pi]);
  assert.deepEqual(believed(pi, stolen), [1]);
});
