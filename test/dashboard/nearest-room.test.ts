import assert from "node:assert/strict";
import test from "node:test";
import { type FreeRoom, nearestRoom } from "#dashboard/screens/nearest-room";
import { roomDocument } from "#office/rooms/schemas";

const PLACES = { here: { x: 0, y: 0 }, near: { x: 0, y: 0.3 }, far: { x: 0.3, y: 0 } };

/** A free room whose next booking begins `minutes` after 1970. Without them, it has no calendar. */
function free(key: string, floor: string, minutes?: number, building?: string): FreeRoom {
  const empty = { readings: [], targets: [], motion: false, count: undefined };
  const facts = { calendar: undefined, outOfRange: [], followedTargets: [] };
  const room = roomDocument({ ...empty, ...facts, room: key, floor, building });
  if (minutes === undefined) return { room, calendar: undefined };
  const from = new Date(minutes * 60_000).toISOString();
  const bookings = [{ from, to: from }];
  return { room, calendar: { room: key, now: "not-booked", bookings, updated_at: from } };
}

test("the nearest room is on the nearest floor, has a calendar, and is near on the plan", () => {
  const here = free("here", "2", 60);
  const wanted = [
    free("near", "2", 60),
    free("far", "2", 60),
    free("a-not-on-the-plan", "2", 60),
    free("a-no-calendar", "2"),
    free("z-below", "1", 60),
    free("above", "5", 60),
    free("a-roof", "roof", 60),
    free("a-annex", "2", 60, "Annex"),
  ];
  for (const [at, best] of wanted.entries()) {
    const rooms = [here, free("booked-soon", "2", 5), ...wanted.slice(at).reverse()];
    assert.equal(nearestRoom(here.room, rooms, PLACES, 0), best, best.room.room);
  }
  assert.equal(nearestRoom(here.room, [here], PLACES, 0), undefined);
});
