import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { base64urlnopad } from "@scure/base";
import { apiOperations } from "#api/operations";
import { fault } from "#base/problems/fault";
import { problemOf, THE_OFFICE } from "#base/problems/problem";
import { FEATURES } from "#daemon/features";
import { demoFeature } from "#demo/feature";
import type { Operation } from "#feature/operation";
import { alertsFeature } from "#office/alerts/feature";
import { nodesFeature } from "#office/nodes/feature";
import { simSigner } from "../simulator/trust.ts";
import { AS_ADMINISTRATOR, ask, kitchenPi, LiveReader, serve } from "../support/api-harness.ts";
import { until } from "../support/until.ts";

const OPERATIONS = [...FEATURES, demoFeature(), { operations: apiOperations }].flatMap(
  ({ operations = [] }) => operations as readonly Operation[],
);
const OPEN = ["GET /v1/access", "GET /v1/health", "GET /v1/packages/{sha256}", "POST /v1/owner"];
const PROXIED = { "x-forwarded-for": "198.51.100.7" };
const JSON_TYPE = { "content-type": "application/json" };
const nameOf = ({ method, path }: Operation) => `${method} ${path}`;

async function office(context: TestContext) {
  const pi = await kitchenPi(context);
  await pi.change([{ key: "owner", value: { name: "Olivia", key: simSigner("olivia").id } }]);
  const link = async (role: string, more = {}) => {
    const secret = base64urlnopad.encode(new Uint8Array(32).fill(role.charCodeAt(0)));
    const value = { name: "Script", role, endsMs: null, ...more };
    await pi.change([{ key: `link/${simSigner(secret).id}`, value }]);
    return { authorization: `Bearer ${secret}` };
  };
  const close = () => pi.setOffice({ access: { visitors: "none" } });
  return { ...(await serve(context, { pi })), link, close };
}

type Office = Awaited<ReturnType<typeof office>>;

test("only signing in, the health and the package are open to everybody", () => {
  const open = OPERATIONS.filter(({ needs }) => needs === "nothing");
  assert.deepEqual(open.map(nameOf).sort(), OPEN);
  const forScripts = OPERATIONS.filter(({ needs }) => needs === "push");
  assert.deepEqual(forScripts.map(nameOf), ["POST /v1/readings"]);
});

const OUTSIDERS: Record<string, (office: Office) => Promise<Record<string, string>>> = {
  "a visitor of a closed office": ({ close }) => close().then(() => ({})),
  "a caller behind a proxy": async () => PROXIED,
  "a link that sends readings": ({ link }) => link("push"),
};

for (const [who, headersOf] of Object.entries(OUTSIDERS)) {
  test(`${who} reads nothing through any operation or the live socket`, async (context) => {
    const served = await office(context);
    const { pi, port } = served;
    const headers = await headersOf(served);
    const status = headers.authorization === undefined ? 401 : 403;
    const { paths } = (await ask(port, "/openapi.json", { as: "administrator" })).json();
    const closed = OPERATIONS.filter(
      (one) => one.path in Object(paths) && one.needs !== "push" && !OPEN.includes(nameOf(one)),
    );
    assert.ok(closed.length > 60, `${closed.length} operations`);

    for (const { method, path } of closed) {
      const target = path.replaceAll(/\{\w+\}/g, "cellar");
      const reply = await ask(port, target, { method, as: "visitor", headers });
      assert.equal(reply.status, status, `${method} ${path}`);
      assert.doesNotMatch(reply.text, /kitchen|cellar|Olivia/i);
    }
    const reader = new LiveReader(port, headers);
    await until("the socket is refused", () => reader.refusedWith === status);

    const access = (await ask(port, "/v1/access", { headers })).json();
    const { office: _, challenge, time, you, ...rest } = access;
    const hidden = { visitors: null, recovery_key: null, owner: null, administrators: [] };
    assert.deepEqual(rest, { has_owner: true, ...hidden });

    const { publisher } = pi.use(nodesFeature);
    context.mock.method(publisher, "look", () => {});
    Object.defineProperty(publisher, "faultsFound", { value: [fault("card-copied")] });
    const health = await ask(port, "/v1/health", { headers });
    assert.deepEqual([health.status, health.json()], [503, { status: "degraded", problems: [] }]);
    assert.match((await ask(port, "/v1/health", { as: "administrator" })).text, /card-copied/);
  });
}

test("the mistakes of a link that sends readings name no sensor and no room", async (context) => {
  const { port, link } = await office(context);
  const headers = { ...JSON_TYPE, ...(await link("push", { room: "lab" })) };
  const refusalOf = async (sensor: string) => {
    const body = JSON.stringify({ sensor, kind: "temperature", value: 20 });
    const { status, text } = await ask(port, "/v1/readings", { method: "POST", headers, body });
    assert.doesNotMatch(text, /kitchen|door/);
    return status;
  };
  assert.deepEqual([await refusalOf("window"), await refusalOf("desk")], [404, 403]);
});

test("closing the office ends a visitor's live socket, but not that of a link", async (context) => {
  const { pi, port, link, close } = await office(context);
  const view = await link("view");
  const visitor = new LiveReader(port);
  const wall = new LiveReader(port, view);
  context.after(() => wall.socket.terminate());
  await Promise.all([visitor.message(0), wall.message(0)]);

  await close();
  pi.measure(27.25, { sensor: "other", room: "vault" });
  await pi.office.run(1_000);
  await until("the wall has the news", () => JSON.stringify(wall.messages).includes("vault"));
  await until("the socket closes", () => visitor.socket.readyState === visitor.socket.CLOSED);
  assert.doesNotMatch(JSON.stringify(visitor.messages), /vault/);
  for (const path of ["/metrics", "/v1/prometheus/targets", "/v1/rooms"]) {
    assert.equal((await ask(port, path, { headers: view })).status, 200, path);
  }
  await pi.call("GET /v1/rooms", undefined, { from: "socket" });
});

test("only administrators and root read chores", async (context) => {
  const { pi, port, link } = await office(context);
  const failing = fault("influx-failing", { host: "influx.example", reason: "HTTP 500" });
  const chore = problemOf(failing, { subject: THE_OFFICE, room: "" });
  context.mock.method(pi.use(alertsFeature), "list", () => [chore]);
  const readsChore = async (headers: Record<string, string>) => {
    const reader = new LiveReader(port, headers);
    context.after(() => reader.socket.terminate());
    const texts = [
      JSON.stringify(await reader.message(0)),
      (await ask(port, "/v1/alerts", { headers })).text,
      (await ask(port, "/v1/ask?q=what+needs+attention", { headers })).text,
    ];
    return texts.map((text) => /influx/i.test(text));
  };

  assert.deepEqual(await readsChore({}), [false, false, false]);
  assert.deepEqual(await readsChore(await link("use")), [false, false, false]);
  assert.deepEqual(await readsChore(AS_ADMINISTRATOR), [true, true, true]);
  assert.deepEqual(await pi.call("GET /v1/alerts", undefined, { from: "socket" }), [chore]);
  assert.equal(OPERATIONS.find(({ path }) => path === "/v1/connections")?.needs, "administrator");
});
