import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test from "node:test";
import { diagnose } from "#base/problems/diagnoses";
import { err } from "#base/result";
import { readFeed } from "#office/calendars/feed/start-reader";

const EVENT = "BEGIN:VEVENT\nDTSTART:20260110T090000Z\nDURATION:PT1H\nEND:VEVENT\n";
const QUERY = { fromMs: Date.UTC(2026, 0, 10), toMs: Date.UTC(2026, 0, 18), zone: "UTC" };

// Each reading starts a process, so the other failures are in `read-feed.slow.test.ts`.
test("a truncated calendar is refused, because its missing bookings would look like free time", async (context) => {
  const server = createServer((_, response) => response.end(`BEGIN:VCALENDAR\n${EVENT}`));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  context.after(() => server.close());

  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const answer = await readFeed({ ...QUERY, hasTitles: false, etag: undefined, address });
  assert.deepEqual(answer, err(diagnose("calendar-incomplete")));
});
