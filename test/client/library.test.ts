import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import test, { type TestContext } from "node:test";
import { WebSocketServer } from "ws";
import { connect } from "#client/library/connect";
import { type Answers, fakeNode, refusing, SELF } from "../support/cli-harness.ts";
import { until } from "../support/until.ts";

/** Starts a fake Pi, whose snapshot lists the Pis that are in `urls` at that moment. */
async function fakePi(context: TestContext, urls: string[], answers: Answers, mesh = "ours") {
  const fake = await fakeNode(context, answers);
  urls.push(fake.url);
  const live = new WebSocketServer({ server: fake.server });
  let connections = 0;
  live.on("connection", (socket) => {
    connections++;
    const nodes = urls.map((url) => ({ id: url, state: "online", api: [url] }));
    const rooms = [{ room: "lab" }];
    socket.send(JSON.stringify({ type: "snapshot", nodes, rooms, mesh: { mesh }, self: SELF }));
  });

  const send = (message: object) => {
    for (const socket of live.clients) socket.send(JSON.stringify(message));
  };
  const stop = () => {
    fake.server.close();
    for (const socket of live.clients) socket.terminate();
  };
  context.after(stop);
  return { ...fake, send, stop, connections: () => connections };
}

async function connectTo(context: TestContext, url: string) {
  const office = await connect(url);
  context.after(() => office.close());
  return office;
}

test("changes update the lists and become events, and unknown messages do neither", async (context) => {
  const pi = await fakePi(context, [], {});
  const office = await connectTo(context, pi.url);
  const events: unknown[] = [];
  office.on("room", ({ room }) => events.push(room));
  office.on("gone", (gone) => events.push(gone));

  pi.send({ type: "from-a-newer-version", mesh: { mesh: "ours" }, self: SELF });
  pi.send({ type: "change", rooms: [{ room: "hall" }] });
  pi.send({ type: "change", gone: { rooms: ["lab"] } });
  await until("both events", () => events.length === 2);
  assert.deepEqual(events, ["hall", { list: "rooms", key: "lab" }]);
  assert.deepEqual([...office.rooms.keys()], ["hall"]);
});

test("after a Pi's failure, a read is repeated, but a change that was sent is not", async (context) => {
  const urls: string[] = [];
  const first = await fakePi(context, urls, { "*": () => {} });
  const second = await fakePi(context, urls, { "*": { from: "second" } });
  const office = await connectTo(context, first.url);

  const read = office.request("GET", "/read");
  const sent = office.request("POST", "/sent", {});
  await until("the Pi has both requests", () => first.asked.length === 2);
  first.stop();
  const unsent = office.request("POST", "/unsent", {});

  await assert.rejects(sent, { code: "unconfirmed" });
  assert.deepEqual(await Promise.all([read, unsent]), [{ from: "second" }, { from: "second" }]);
  assert.deepEqual(second.asked.toSorted(), ["/read", "/unsent"]);
  assert.deepEqual(office.connection, { state: "live", url: second.url });
});

test("another office that has taken a Pi's address isn't followed", async (context) => {
  const urls: string[] = [];
  const home = await fakePi(context, urls, {});
  const stranger = await fakePi(context, urls, {}, "theirs");
  const office = await connectTo(context, home.url);

  home.stop();
  await until("the connection is lost", () => office.connection.state === "lost");
  assert.ok(stranger.connections() > 0);

  const waiting = office.request("GET", "/v1/rooms");
  office.close();
  await assert.rejects(waiting, { code: "closed" });
  assert.deepEqual(stranger.asked, []);
});

test("a token is never sent to an address without TLS", async (context) => {
  const pi = await fakeNode(context, {});
  const requests: IncomingMessage[] = [];
  pi.server.on("request", (request) => requests.push(request));
  await assert.rejects(connect(pi.url, { token: "wct_secret" }), { code: "unreachable" });
  assert.deepEqual(requests, []);
});

test("a refusal has the Pi's own explanation, and invalid arguments are named", async (context) => {
  const { url } = await fakeNode(context, { "*": refusing(401, "Sign in.") });
  await assert.rejects(connect(url), { code: "refused", status: 401, message: "Sign in." });
  await assert.rejects(connect("watercooler.local"), TypeError);
  await assert.rejects(connect(url, { certificate: "office.pem" }), TypeError);
  await assert.rejects(connect(url, { token: "two words" }), TypeError);
});
