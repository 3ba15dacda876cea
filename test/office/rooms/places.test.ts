import assert from "node:assert/strict";
import test from "node:test";
import { filterByPlace, type PlaceNames } from "#office/rooms/shared/places";

const ROOMS = [
  { room: "lab", building: "Boston", floor: "1" },
  { room: "sales", building: "Boston", floor: "2" },
  { room: "hall", building: "São Paulo", floor: "1" },
  { room: "shed" },
];

function select(place: PlaceNames) {
  const match = filterByPlace(place, ROOMS);
  return match.type === "found" ? match.rooms.map(({ room }) => room) : match;
}

test("a place selects its rooms", () => {
  assert.deepEqual(select({}), ["lab", "sales", "hall", "shed"]);
  assert.deepEqual(select({ building: "boston" }), ["lab", "sales"]);
  assert.deepEqual(select({ floor: "2" }), ["sales"]);
  assert.deepEqual(select({ floor: "Boston/1" }), ["lab"]);
  assert.deepEqual(select({ floor: "1", building: "sao paulo" }), ["hall"]);
});

test("the first floors of two buildings are never mixed, and an unknown place is not empty", () => {
  assert.deepEqual(select({ floor: "1" }), {
    type: "ambiguous-floor",
    choices: ["Boston/1", "São Paulo/1"],
  });
  assert.deepEqual(select({ floor: "2", building: "São Paulo" }), {
    type: "unknown-floor",
    choices: ["São Paulo/1"],
  });
  assert.deepEqual(select({ building: "Paris" }), {
    type: "unknown-building",
    choices: ["Boston", "São Paulo"],
  });
});
