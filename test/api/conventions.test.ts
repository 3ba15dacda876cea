// Checks every operation against docs/conventions.md.

import assert from "node:assert/strict";
import test from "node:test";
import { placeParameters } from "#feature/place-filter";
import { parseBound } from "#office/settings/period";
import { OPERATIONS } from "./declared-operations.ts";

/** The verbs of actions. Before you add one, check that none of these means the same. */
const VERB =
  /\/(preview|test|scan|restart|restore|resume|finish|request|setup|backup|rollout|take|extend|end|acknowledge)$/;
const LISTS = OPERATIONS.filter(
  ({ method, itemFields }) => method === "GET" && itemFields.length > 0,
);

test("paths are in kebab-case without a file extension, and fields are in snake_case", () => {
  for (const { name, path, queryFields, bodyFields, itemFields } of OPERATIONS) {
    assert.match(path, /^\/v1(\/([a-z]+(-[a-z]+)*|\{\w+\}))+$/);
    for (const field of [...queryFields, ...bodyFields, ...itemFields]) {
      assert.match(field, /^[a-z][a-z\d_]*$/, name);
    }
  }
});

test("a path parameter is named after a field of its list, and alike in all operations", () => {
  const nameByList = new Map<string, string>();
  for (const { name, path, pathFields } of OPERATIONS) {
    for (const { 1: parameter = "", index } of path.matchAll(/\/\{(\w+)\}/g)) {
      const listPath = path.slice(0, index);
      assert.ok(pathFields.includes(parameter), name);
      assert.equal(parameter, nameByList.get(listPath) ?? parameter, name);
      nameByList.set(listPath, parameter);

      const list = LISTS.find((other) => other.path === listPath);
      if (list && parameter !== "node") assert.ok(list.itemFields.includes(parameter), name);
    }
  }
});

test("a POST adds to a list or ends in a known verb, and only a POST previews or scans", () => {
  for (const { name, method, path } of OPERATIONS) {
    if (method === "POST") assert.ok(path.endsWith("s") || VERB.test(path), name);
    else assert.doesNotMatch(path, /\b(preview|test|scan|try|check)$/, name);
  }
});

test("every list whose items belong to rooms has the shared place filter", () => {
  const ofRooms = LISTS.filter(({ itemFields }) => itemFields.some((key) => /^rooms?$/.test(key)));
  const unfiltered = ofRooms.filter(({ query }) =>
    Object.entries(placeParameters).some(
      ([key, schema]) => Reflect.get(query?.entries ?? {}, key) !== schema,
    ),
  );

  // A token isn't in a room. Its `room`, `floor` and `building` limit what it can change.
  assert.deepEqual(
    unfiltered.map(({ path }) => path),
    ["/v1/tokens"],
  );
});

test("periods are called from and to, and every list of past events accepts them", () => {
  for (const { name, summary, queryFields, bodyFields } of OPERATIONS) {
    const fields = [...queryFields, ...bodyFields];
    assert.equal(fields.includes("from"), fields.includes("to"), name);
    for (const field of queryFields)
      assert.doesNotMatch(field, /^(since|until|start|end|for)$/, name);

    const isPast = summary.endsWith("newest first") && name !== "GET /v1/full-access";
    if (isPast) assert.ok(fields.includes("from"), name);
  }
});

test("a response has one JSON shape, and CSV is offered at the same path", () => {
  for (const { name, returns, offersCsv, queryFields } of OPERATIONS) {
    assert.notEqual(returns, "text/csv", name);
    if (typeof returns === "object") assert.notEqual(returns.type, "union", name);
    if (offersCsv) assert.ok(queryFields.includes("temperature_unit"), name);
    for (const field of queryFields) assert.doesNotMatch(field, /^(degrees|format|csv)$/, name);
  }
});

test("a date covers a whole day in the office's time zone, even when the clocks change", () => {
  const parse = (bound: "from" | "to", text: string) =>
    parseBound(bound, text, "America/New_York", Date.UTC(2026, 11, 1));

  assert.equal(parse("from", "2026-11-01"), Date.parse("2026-11-01T04:00Z"));
  assert.equal(parse("to", "2026-11-01"), Date.parse("2026-11-02T05:00Z"));
  assert.equal(parse("to", "2026-11-01 08:00"), Date.parse("2026-11-01T13:00Z"));
  assert.equal(parse("from", "2026-02-30"), undefined);
  assert.equal(parse("from", "2026-02-30 08:00"), undefined);
  // It is still 30 November in New York.
  assert.equal(parse("from", "08:00:30"), Date.parse("2026-11-30T13:00:30Z"));
  assert.equal(parse("from", "last-month"), parse("from", "2026-10-01"));
  assert.equal(parse("to", "2026-W44"), parse("to", "2026-11-01"));
});
