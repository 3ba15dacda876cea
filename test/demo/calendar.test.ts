import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { serveOutside } from "#demo/fake-services";
import { OfficeDay } from "#demo/office-day";
import { SMALL_OFFICE } from "#demo/offices/small";

/** Returns the meeting room's calendar in a demo that starts on a Friday at this hour and minute. */
async function readCalendar(context: TestContext, roomCount: number, hour: number, minute: number) {
  const office = { ...SMALL_OFFICE, rooms: SMALL_OFFICE.rooms.slice(0, roomCount) };
  const day = new OfficeDay(new Date(2027, 0, 8, hour, minute).getTime(), office);
  const ended = new AbortController();
  context.after(() => ended.abort());
  const url = await serveOutside(day, () => {}, ended.signal);
  return (await fetch(`${url}/meeting-room`)).text();
}

test("the demo's only bookable room isn't booked when the demo starts", async (context) => {
  assert.doesNotMatch(await readCalendar(context, 3, 15, 20), /Weekly review/);
  assert.doesNotMatch(await readCalendar(context, 3, 14, 59), /Weekly review/);
  assert.match(await readCalendar(context, 3, 13, 0), /Weekly review/);
  assert.match(await readCalendar(context, 5, 15, 20), /Weekly review/);
});
