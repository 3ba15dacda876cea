// Sends the place and period parameters to every operation that declares them.

import assert from "node:assert/strict";
import test from "node:test";
import { DAY_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import { OPERATIONS } from "./declared-operations.ts";
import { plantOffice } from "./visitor-walk.ts";

interface Item {
  readonly room?: string;
  readonly rooms?: readonly string[];
  readonly rule?: Item;
}

const REQUIRED: Readonly<Record<string, string>> = {
  "/v1/history": "room=lab&kind=temperature",
  "/v1/history/rooms": "kind=temperature",
  "/v1/history/activity": "room=lab",
  "/v1/report": "period=this-week",
};

const listReadsWith = (parameter: string) =>
  OPERATIONS.filter(
    ({ method, queryFields }) => method === "GET" && queryFields.includes(parameter),
  );

test("all routes understand places and periods in the same way", async (context) => {
  const pi = await plantOffice(context);
  await pi.setOffice({ office: { time_zone: "Asia/Tokyo" } });
  await pi.call("PATCH /v1/rooms/lab", { floor: "1", building: "Porto" });
  await pi.call("PATCH /v1/rooms/store", { floor: "2", building: "Porto" });
  await pi.call("POST /v1/rooms", { name: "Attic", floor: "2", building: "Boston" });
  await pi.call("POST /v1/rules", { room: "lab", kind: "co2", above: 1_200, say: "Air the room." });

  const start = instant(pi.context.clock.wallMs() - 600_000);
  const past = { room: "lab", kind: "co2", interval_s: 60, start, offsets_s: [0], values: [500] };
  const upload = await pi.call<{ id: string }>("POST /v1/import-uploads", { name: "lab.csv" });
  await pi.office.wait(pi.call(`POST /v1/import-uploads/${upload.id}/readings`, past));
  await pi.office.wait(pi.call(`POST /v1/import-uploads/${upload.id}/finish`));
  await pi.office.run(120_000);

  const get = <T>(pattern: string, query = "") => {
    const path = pattern.replace("{room}/{actuator}", "lab/lamp");
    return pi.office.wait(pi.call<T>(`GET ${path}?${REQUIRED[path] ?? ""}&${query}`));
  };
  const listRooms = async (path: string, query = "") => {
    const document = await get<Item[] | { rooms: Item[] }>(path, query);
    const items = Array.isArray(document) ? document : document.rooms;
    return items.map(({ room, rooms, rule }) => room ?? rooms?.[0] ?? rule?.room);
  };

  for (const { path } of listReadsWith("floor")) {
    await context.test(`${path} is filtered by place`, async () => {
      const all = await listRooms(path);
      // The only person was seen by a router, which doesn't know their room.
      if (path !== "/v1/people") assert.ok(all.includes("lab"));

      for (const [query, rooms] of Object.entries<readonly unknown[]>({
        "room=Lab": ["lab"],
        "floor=1": ["lab"],
        "building=porto": ["lab", "store"],
        "floor=2&building=Boston": ["attic-boston"],
        "floor=Porto/2": ["store"],
        "room=lab&building=Boston": [],
      })) {
        const expected = all.filter((room) => rooms.includes(room));
        assert.deepEqual(await listRooms(path, query), expected, query);
      }

      await assert.rejects(get(path, "floor=2"), { status: 409 });
      for (const query of ["room=cellar", "floor=9", "building=Paris"]) {
        await assert.rejects(get(path, query), { status: 404 }, query);
      }
    });
  }

  for (const { path, itemFields } of listReadsWith("from")) {
    await context.test(`${path} is limited to a period`, async () => {
      for (const query of ["from=recently", "to=2026-02-30", "from=-1h&to=-2h"]) {
        await assert.rejects(get(path, query), { status: 400 }, query);
      }

      if (itemFields.length === 0) {
        const { from, to } = await get<Record<string, string>>(
          path,
          "from=2026-01-03&to=2026-01-03",
        );
        assert.deepEqual([from, to], ["2026-01-02T15:00:00.000Z", "2026-01-03T15:00:00.000Z"]);
        return;
      }

      const count = async (query = "") => (await get<unknown[]>(path, query)).length;
      const nextYear = instant(pi.context.clock.wallMs() + 365 * DAY_MS).slice(0, 10);
      assert.ok((await count()) > 0);
      assert.equal(await count("from=-1d"), await count());
      assert.equal(await count("to=2020-01-01"), 0);
      assert.equal(await count(`from=${nextYear}&to=${nextYear}`), 0);
    });
  }

  await context.test("a period that is too long to add up is refused", async () => {
    await assert.rejects(get("/v1/history/out-of-range", "from=-60d"), { status: 400 });
  });

  await context.test("a token that can't view a list can't probe for places in it", async () => {
    const token = await pi.createToken({ name: "Logger", role: "push", room: "lab" });
    for (const { name } of listReadsWith("floor")) {
      await assert.rejects(pi.call(`${name}?building=Paris`, undefined, token), { status: 403 });
    }
  });
});
