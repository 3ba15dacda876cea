import assert from "node:assert/strict";
import test from "node:test";
import { scrapeTargets } from "#office/nodes/operations";
import { ask, assertProblem, serve } from "../support/api-harness.ts";
import { idOf, node } from "../support/example-views.ts";

const labels = (name: string, number: number) => ({
  node_name: name,
  room: name.replace("-pi", ""),
  __meta_watercooler_id: idOf(number),
  __param_scope: "own",
});

test("every node with an API is a scrape target, even while it is offline", () => {
  const nodes = [
    node(1, "hall-pi"),
    node(2, "lab-pi", { state: "offline", api: ["http://[fd00::2]:8080", "http://10.0.0.2:8080"] }),
    node(4, "mute-pi", { api: [] }),
    node(5, "odd-pi", { api: ["no URL"] }),
  ];
  assert.deepEqual(scrapeTargets(nodes, "elsewhere"), [
    { targets: ["192.0.2.1:8080"], labels: labels("hall-pi", 1) },
    { targets: ["[fd00::2]:8080"], labels: labels("lab-pi", 2) },
  ]);
});

test("HTTP is preferred to HTTPS, and the port is always included", () => {
  const both = node(1, "hall-pi", { api: ["https://10.0.0.1:8443", "http://10.0.0.1:80"] });
  const secure = node(2, "lab-pi", { api: ["https://10.0.0.2:443"] });
  assert.deepEqual(scrapeTargets([both, secure], "elsewhere"), [
    { targets: ["10.0.0.1:80"], labels: labels("hall-pi", 1) },
    { targets: ["10.0.0.2:443"], labels: { ...labels("lab-pi", 2), __scheme__: "https" } },
  ]);
});

test("an API on loopback is only a target on the node's own machine", () => {
  const api = ["http://127.0.0.1:8080", "http://[::1]:8080"];
  assert.deepEqual(scrapeTargets([node(1, "hall-pi", { api })], "elsewhere"), []);
  const [target] = scrapeTargets([node(1, "hall-pi", { api })], "here");
  assert.deepEqual(target?.targets, ["127.0.0.1:8080"]);
});

test("scrape targets are served as JSON, and scope=own limits metrics to the node's readings", async (context) => {
  const { port, pi } = await serve(context);
  (await pi.office.add("hall-pi", "kitchen")).measure(20, { sensor: "hall" });
  await pi.office.run(15_000);

  const found = await ask(port, "/v1/prometheus/targets");
  assert.equal(found.headers["content-type"], "application/json");

  const sensors = async (query: string) => {
    const { text } = await ask(port, `/metrics${query}`);
    return [...text.matchAll(/^watercooler_reading\{.*device="([^"]+)"/gm)]
      .map(([, device]) => device)
      .sort();
  };
  assert.deepEqual(await sensors("?scope=own"), ["climate"]);
  assert.deepEqual(await sensors(""), ["climate", "hall"]);
  assertProblem(await ask(port, "/metrics?scope=all"), 400, /"own" or "mesh"/);
});

test("with scope=own, only the Pi with a sensor's latest reading reports it", async (context) => {
  const { port, pi } = await serve(context);
  const hall = await pi.office.add("hall-pi", "hall");
  await pi.addDevices({ sensors: [{ platform: "push", name: "desk", id: "desk" }] });
  await pi.office.run(15_000);

  const isReportedAfterPushTo = async (receiver: typeof pi, temperature: number) => {
    await receiver.call("POST /v1/readings", { sensor: "desk", temperature });
    await pi.office.run(1_000);
    const { text } = await ask(port, "/metrics?scope=own");
    return /^watercooler_reading\{.*device="desk"/m.test(text);
  };
  assert.equal(await isReportedAfterPushTo(pi, 20), true);
  assert.equal(await isReportedAfterPushTo(hall, 21), false);
});
