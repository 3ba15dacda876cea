import assert from "node:assert/strict";
import test from "node:test";
import { type FreeRoom, nearestRoom } from "#dashboard/screens/nearest-room";
import { roomDocument } from "#office/rooms/schemas";

const PLACES = { here: { x: 0, y: 0 }, near: { x: 0, y: 0.3 }, far: { x: 0.3, y: 0 } };

/**
 * Builds a free room whose next booking starts `minutes` after the epoch, which is "now" in this
 * test. Without `minutes`, the room has no calendar.
 */
function freeRoom(key: string, floor: string, minutes?: number, building?: string): FreeRoom {
  const empty = { readings: [], targets: [], motion: false, count: undefined };
  const facts = { calendar: undefined, outOfRange: [], followedTargets: [] };
  const room = roomDocument({ ...empty, ...facts, room: key, floor, building });
  if (minutes === undefined) return { room, calendar: undefined };

  const from = new Date(minutes * 60_000).toISOString();
  const bookings = [{ from, to: from }];
  return { room, calendar: { room: key, now: "not-booked", bookings, updated_at: from } };
}

test("free rooms are ranked by floor, then by having a calendar, then by distance on the plan", () => {
  const here = freeRoom("here", "2", 60);
  const wanted = [
    freeRoom("near", "2", 60),
    freeRoom("far", "2", 60),
    freeRoom("a-not-on-the-plan", "2", 60),
    freeRoom("a-no-calendar", "2"),
    freeRoom("z-below", "1", 60),
    freeRoom("above", "5", 60),
    freeRoom("a-roof", "roof", 60),
    freeRoom("a-annex", "2", 60, "Annex"),
  ];

  for (const [rank, best] of wanted.entries()) {
    const rooms = [here, freeRoom("booked-soon", "2", 5), ...wanted.slice(rank).reverse()];
    assert.equal(nearestRoom(here.room, rooms, PLACES, 0), best, best.room.room);
  }
  assert.equal(nearestRoom(here.room, [here], PLACES, 0), undefined);
});
