import assert from "node:assert/strict";
import test from "node:test";
import { nodesFeature } from "#office/nodes/feature";
import { pictureChanges } from "#office/rooms/changes";
import { placeTable } from "#office/rooms/tables";
import { ask, assertProblem, kitchenPi, LiveReader, serve } from "../support/api-harness.ts";
import { inRepository } from "../support/repository.ts";
import { until } from "../support/until.ts";

const json = { "content-type": "application/json" };
const staticDir = inRepository("dist/dashboard");

test("rooms can be placed on the floor plan, and scripts in its picture don't run", async (context) => {
  const { port, pi } = await serve(context);
  const plan = async () => (await ask(port, "/v1/plan")).json();
  assert.deepEqual(await plan(), { pictures: [], places: {} });

  const lab = { x: 0.5, y: 0.25 };
  await pi.change([placeTable.change("lab", lab), placeTable.change("hall", lab)]);
  assert.deepEqual((await plan()).places, { lab, hall: lab });
  await pi.change([placeTable.change("hall")]);
  assert.deepEqual((await plan()).places, { lab });
  for (const wrong of [placeTable.change("lab", { x: 2, y: 0 }), placeTable.change("?", lab)]) {
    await assert.rejects(pi.change([wrong]), { status: 422 });
  }

  assertProblem(await ask(port, "/v1/plan/pictures/a"), 404, /There is no picture with this ID/);
  const svg = "<svg xmlns='http://www.w3.org/2000/svg'><script>alert(1)</script></svg>";
  const picture = { slot: 0, id: "a", floor: "2", type: "image/svg+xml" } as const;
  await pi.change(pictureChanges(picture, Buffer.from(svg)));
  for (const wrong of [
    [{ key: "plan-picture/0", value: { ...picture, type: "text/html", parts: 1 } }],
    pictureChanges({ ...picture, id: "b" }, Buffer.alloc(48_001)),
    pictureChanges({ ...picture, id: "c", slot: 12 }, Buffer.from(svg)),
  ]) {
    await assert.rejects(pi.change(wrong), { status: 422 });
  }

  assert.deepEqual((await plan()).pictures, [picture]);
  const shown = await ask(port, "/v1/plan/pictures/a");
  assert.equal(shown.text, svg);
  assert.match(String(shown.headers["content-security-policy"]), /default-src 'none'.*sandbox/);
});

test("cross-origin requests without a token are only allowed from the office's own Pis", async (context) => {
  const pi = await kitchenPi(context);
  const { office } = pi;
  const hall = await office.add("hall-pi", "hall");
  await office.run(10_000);
  hall.kill();
  await office.run(60_000);
  const nodes = pi.use(nodesFeature).list();
  assert.equal(nodes.find(({ id }) => id === hall.host.id)?.state, "offline");

  const { port } = await serve(context, { pi, staticDir, hosts: ["watercooler.local"] });
  const openLiveSocket = async (origin: string) => {
    const headers = { origin, "sec-fetch-site": "cross-site" };
    const reader = new LiveReader(port, headers);
    await until("an answer", () => reader.refusedWith !== undefined || reader.messages.length > 0);
    reader.socket.terminate();
    return reader.refusedWith ?? "told";
  };
  const write = (origin: string, method = "POST") => {
    const body = JSON.stringify({ sensor: "climate", kind: "temperature", value: 1 });
    return ask(port, "/v1/readings", { method, headers: { origin, ...json }, body, as: "visitor" });
  };
  const allowedOrigin = async (origin: string, method?: string) =>
    (await write(origin, method)).headers["access-control-allow-origin"];

  for (const host of ["192.0.2.2", "hall-pi.local", "watercooler.local"]) {
    const origin = `http://${host}:8080`;
    assert.equal(await openLiveSocket(origin), "told");
    assert.equal((await write(origin, "OPTIONS")).status, 200);
    assert.notEqual((await write(origin)).status, 403);
    assert.deepEqual(
      [await allowedOrigin(origin, "OPTIONS"), await allowedOrigin(origin)],
      [origin, origin],
    );
  }

  for (const origin of [
    "http://192.0.2.3:8080",
    "http://192.0.2.2:8081",
    "https://192.0.2.2:8080",
    "http://192.0.2.2",
    "http://watercooler.local:3000",
    "http://hall-pi.example:8080",
    "http://192.0.2.2:8080.example",
    "null",
  ]) {
    assert.equal(await openLiveSocket(origin), 403, origin);
    assertProblem(await write(origin), 403, /site/);
    assert.deepEqual(
      [await allowedOrigin(origin, "OPTIONS"), await allowedOrigin(origin)],
      [undefined, undefined],
    );
  }
});
