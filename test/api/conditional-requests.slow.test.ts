import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { ask, assertProblem, serve } from "../support/api-harness.ts";

const RULE = { kind: "co2", above: 1_000, say: "Open a window." };

/** The resources that have an ETag, each with two different changes. */
const RESOURCES = [
  { path: "/v1/devices/shelf", method: "PATCH", bodies: [{ name: "One" }, { name: "Two" }] },
  { path: "/v1/rooms/library", method: "PATCH", bodies: [{ floor: "1" }, { floor: "2" }] },
  { path: "/v1/rules/air", method: "PUT", bodies: [800, 900].map((above) => ({ ...RULE, above })) },
  {
    path: "/v1/settings",
    method: "PATCH",
    bodies: ["Europe/Lisbon", "Asia/Tokyo"].map((time_zone) => ({ office: { time_zone } })),
  },
];

async function startOffice(context: TestContext) {
  const { port, pi } = await serve(context);
  await pi.call("PUT /v1/devices/shelf", { platform: "push", name: "Shelf" });
  await pi.call("POST /v1/rooms", { name: "Library" });
  await pi.call("PUT /v1/rules/air", RULE);

  const send = (method: string, path: string, body?: object, tag?: string) =>
    ask(port, path, {
      method,
      as: "administrator",
      headers: { "content-type": "application/json", ...(tag && { "if-match": tag }) },
      ...(body && { body: JSON.stringify(body) }),
    });
  const tagOf = async (path: string) => (await send("GET", path)).headers.etag ?? assert.fail(path);
  return { pi, send, tagOf };
}

for (const { path, method, bodies } of RESOURCES) {
  test(`only one of two changes to ${path} with the same ETag is stored`, async (context) => {
    const { send, tagOf } = await startOffice(context);
    const first = await tagOf(path);

    const replies = await Promise.all(bodies.map((body) => send(method, path, body, first)));
    assert.deepEqual(replies.map(({ status }) => status).sort(), [200, 412]);
    const second = await tagOf(path);
    assert.notEqual(second, first);
    assert.equal(replies.find(({ status }) => status === 200)?.headers.etag, second);

    // A compressing proxy turns the ETag into a weak one, and a script may omit If-Match.
    for (const tag of [`"other", W/${second}`, "*", undefined]) {
      assert.equal((await send(method, path, bodies[1], tag)).status, 200, tag);
    }

    if (path === "/v1/settings") return;
    assertProblem(await send("DELETE", path, undefined, first), 412, /changed/);
    assert.equal((await send("DELETE", path, undefined, await tagOf(path))).status, 204);
  });
}

test("a new reading doesn't change the ETag of its device or room", async (context) => {
  const { pi, tagOf } = await startOffice(context);
  const tags = () => Promise.all(["/v1/devices/shelf", "/v1/rooms/kitchen"].map(tagOf));
  const before = await tags();

  await pi.call("POST /v1/readings", { sensor: "shelf", kind: "co2", value: 700 });
  await pi.office.run(10_000);
  assert.deepEqual(await tags(), before);
});

test("PUT creates a missing resource with 201, unless it has If-Match", async (context) => {
  const { send } = await startOffice(context);
  const missing = { "/v1/rules/new": RULE, "/v1/devices/sill": { platform: "push", name: "Sill" } };

  for (const [path, body] of Object.entries(missing)) {
    assert.equal((await send("PUT", path, body, "*")).status, 412, path);
    assert.equal((await send("PUT", path, body)).status, 201, path);
    assert.equal((await send("PUT", path, body)).status, 200, path);
  }
});
