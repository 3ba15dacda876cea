import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { base64urlnopad } from "@scure/base";
import { bearerFor } from "#api/client/bearer";
import type { Link } from "#feature/writers";
import { accessFeature } from "#office/access/feature";
import { simSigner } from "../simulator/trust.ts";
import { ask, assertProblem, kitchenPi, LiveReader, serve } from "../support/api-harness.ts";
import { until } from "../support/until.ts";

const JSON_TYPE = { "content-type": "application/json" };
const PUSH = { sensor: "desk", kind: "temperature", value: 20 };
const PROXIED = { "x-forwarded-for": "198.51.100.7" };

/** A Pi with an API, whose monotonic clock the test sets. */
async function office(context: TestContext) {
  const time = { nowMs: 1_000 };
  const pi = await kitchenPi(context);
  const clock = { wallMs: Date.now, monotonicMs: () => time.nowMs };
  const { port } = await serve(context, { pi, clock });
  let links = 0;
  const makeLink = async (link: Partial<Link>) => {
    links += 1;
    const secret = base64urlnopad.encode(new Uint8Array(32).fill(links));
    const key = { ...simSigner(secret), secret };
    const value = { name: "Script", role: "push", endsMs: null, ...link };
    await pi.change([{ key: `link/${key.id}`, value }]);
    return key;
  };
  /** A GET request, or with a body a POST request. */
  const send = (bearer: string | undefined, path: string, body?: object, more = {}) =>
    ask(port, path, {
      as: "visitor",
      headers: { ...JSON_TYPE, ...more, ...(bearer && { authorization: `Bearer ${bearer}` }) },
      ...(body && { method: "POST", body: JSON.stringify(body) }),
    });
  return { pi, port, time, makeLink, send };
}

test("a signed request works once, for a minute, at one Pi, and only as it was", async (context) => {
  const { time, makeLink, send } = await office(context);
  const key = await makeLink({});
  const challenge = String((await send(undefined, "/v1/access")).json().challenge);
  const request = { method: "POST", target: "/v1/readings", body: JSON.stringify(PUSH) };
  const push = (bearer: string, body: object = PUSH) => send(bearer, "/v1/readings", body);

  const bearer = bearerFor(key, challenge, request);
  assertProblem(await push(bearer, { ...PUSH, value: 30 }), 401, /does not match/);
  assertProblem(await send(bearer, "/v1/people"), 401, /does not match/);
  assert.equal((await push(bearer)).status, 202);
  assertProblem(await push(bearer), 401, /sent before/);
  assertProblem(await push(bearerFor(key, "other_1000", request)), 401, /another Pi/);
  const forged = bearerFor({ ...key, sign: simSigner("thief").sign }, challenge, request);
  assertProblem(await push(forged), 401, /does not match/);

  // The Pi forgets used bearers in steps, and never one that is still good.
  time.nowMs += 59_500;
  assert.equal((await push(bearerFor(key, challenge, request))).status, 202);
  assertProblem(await push(bearer), 401, /sent before/);
  time.nowMs += 501;
  assertProblem(await push(bearerFor(key, challenge, request)), 401, /too old/);
  for (const noise of ["x", "....", "A".repeat(400), `${key.id.slice(8)}.`]) {
    assert.equal((await push(noise)).status, 401, noise);
  }
});

test("each role may do its own things, also from another network", async (context) => {
  const { makeLink, send } = await office(context);
  const changes = [{ key: "target/kitchen/temperature", value: { value: 21, before: null } }];
  const statuses = async (bearer: string | undefined, more: object) => {
    const replies = [
      await send(bearer, "/v1/rooms", undefined, more),
      await send(bearer, "/v1/people", undefined, more),
      await send(bearer, "/v1/changes", { changes }, more),
      await send(bearer, "/v1/readings", PUSH, more),
      await send(bearer, "/v1/log", undefined, more),
    ];
    return replies.map(({ status }) => status);
  };
  const as = async (role: Link["role"]) => statuses((await makeLink({ role })).secret, PROXIED);
  assert.deepEqual(await statuses(undefined, PROXIED), [401, 401, 401, 401, 401]);
  assert.deepEqual(await statuses(undefined, {}), [200, 200, 204, 401, 401]);
  assert.deepEqual(await as("view"), [200, 200, 403, 403, 403]);
  assert.deepEqual(await as("use"), [200, 200, 204, 403, 403]);
  assert.deepEqual(await as("push"), [403, 403, 403, 202, 403]);
});

test("a link for a room sends readings only for that room", async (context) => {
  const { makeLink, send } = await office(context);
  const pushes = async (link: Partial<Link>, reading: object) =>
    (await send((await makeLink(link)).secret, "/v1/readings", { ...PUSH, ...reading })).status;
  assert.equal(await pushes({ room: "kitchen" }, {}), 202);
  assert.equal(await pushes({ room: "kitchen" }, { room: "lab" }), 403);
  assert.equal(await pushes({ room: "lab" }, {}), 403);
  assert.equal(await pushes({ floor: "2" }, {}), 403);
});

test("one request with a link switches an output of its room", async (context) => {
  const { pi, port, makeLink } = await office(context);
  const fan = { name: "fan", kind: "ventilation", platform: "relay", pin: 17 };
  await pi.addDevices({ outputs: [{ ...fan, shortest_run: "0s", shortest_pause: "0s" }] });
  await pi.office.run(5_000);
  const put = async (link: Partial<Link> | undefined, body: object, output = "fan") => {
    const key = link && (await makeLink(link));
    const headers = { ...JSON_TYPE, ...(key && { authorization: `Bearer ${key.secret}` }) };
    const request = { as: "visitor", method: "PUT", headers, body: JSON.stringify(body) } as const;
    let isAnswered = false;
    const reply = ask(port, `/v1/outputs/kitchen/${output}`, request);
    void reply.finally(() => (isAnswered = true));
    await until("the answer", () => pi.office.run(100).then(() => isAnswered));
    return reply;
  };

  const on = { state: "on", for: "30min" };
  assert.equal((await put(undefined, on)).status, 401);
  assert.equal((await put({ role: "view" }, on)).status, 403);
  assert.equal((await put({ role: "use", room: "lab" }, on)).status, 403);
  assert.equal((await put({ role: "use" }, on, "lamp")).status, 404);
  assertProblem(await put({ role: "use" }, { state: "on", for: "soon" }), 400, /30min/);
  assert.equal(
    pi.device("fan").changes.some(({ state }) => state === "on"),
    false,
  );

  const switched = (await put({ role: "use", room: "kitchen" }, on)).json();
  assert.deepEqual([switched.state, switched.wanted], ["on", "on"]);
  assert.equal((await put({ role: "use" }, { state: "off" })).json().state, "off");
});

test("a link stops at its end, and a revoked one loses its live socket", async (context) => {
  const { pi, port, makeLink, send } = await office(context);
  const ended = await makeLink({ role: "view", endsMs: 1 });
  assertProblem(await send(ended.secret, "/v1/people"), 401, /has ended/);

  const wall = await makeLink({ role: "view" });
  await pi.change([{ key: "phone/02:00:00:00:00:01", value: { person: "Ana" } }]);
  const reader = new LiveReader(port, { ...PROXIED, authorization: `Bearer ${wall.secret}` });
  context.after(() => reader.socket.terminate());
  assert.match(JSON.stringify(await reader.message(0)), /"Ana"/);
  await pi.change([{ key: `link/${wall.id}` }]);
  assertProblem(await send(wall.secret, "/v1/people"), 401, /revoked/);
  await until("the socket closes", () => reader.socket.readyState === reader.socket.CLOSED);
});

test("another website gets the rights of a link's secret, and no others", async (context) => {
  const { pi, makeLink, send } = await office(context);
  const site = { origin: "http://localhost:5173", cookie: "watercooler_phone=x" };
  const push = await makeLink({});
  const view = await makeLink({ role: "view" });
  const { mock } = context.mock.method(pi.use(accessFeature), "callerOf");

  const { status, headers } = await send(push.secret, "/v1/readings", PUSH, site);
  assert.deepEqual([status, headers["access-control-allow-origin"]], [202, "*"]);
  assert.equal(headers["access-control-allow-credentials"], undefined);
  assertProblem(await send(push.secret, "/v1/rooms", undefined, site), 403, /role "view"/);
  assertProblem(await send(view.secret, "/v1/readings", PUSH, site), 403, /role "push"/);

  const sender = mock.calls.at(-1)?.arguments[0];
  assert.deepEqual([sender?.from, sender?.cookie], ["elsewhere", undefined]);

  const [administrator, unknown] = [0, 99].map((byte) =>
    base64urlnopad.encode(new Uint8Array(32).fill(byte)),
  );
  for (const bearer of [administrator, unknown, "junk", view.id.replace("did:key:", "")]) {
    assertProblem(await send(bearer, "/v1/rooms", undefined, site), 403, /other websites/);
  }
  const plain = await send(undefined, "/v1/rooms", undefined, site);
  assert.equal(plain.headers["access-control-allow-origin"], undefined);
});
