import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { checkConfig } from "#config/check";
import { administratorOf, OLIVIA } from "../../support/administrator.ts";
import { folder } from "../../support/cli-harness.ts";
import { devicesOf } from "../../support/devices.ts";
import { until } from "../../support/until.ts";
import { serve } from "./service-node.ts";

const WATCHDOG_MS = 60_000;
/** A marker that is part of every secret, and that appears nowhere else in a node's output. */
const MARK = "SeCrEt";
const secret = (what: string, prefix = "") => `${prefix}${MARK}-${what}`;

const hasSystemd = spawnSync("systemd-notify", ["--version"]).status === 0;
const skip = hasSystemd ? false : "systemd-notify is missing: apt-get install systemd";

/** Starts a careless server, which refuses every request and echoes it in the error message. */
async function refusingServer(context: TestContext): Promise<string> {
  const server = createServer((request, response) => {
    let body = "";
    request.on("data", (chunk) => {
      body += chunk;
    });
    request.on("end", () => {
      const error = `${request.url} ${request.headers.authorization} ${body}`;
      response.writeHead(401, { "content-type": "application/json" });
      response.end(JSON.stringify({ ok: false, error, message: error }));
    });
  });

  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  context.after(() => {
    server.closeAllConnections();
    server.close();
  });
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns settings that have a secret in every possible place. */
function settingsWithSecrets(host: string) {
  return {
    mqtt: { url: `mqtt://user:${secret("broker")}@127.0.0.1:1`, password: secret("mesh") },
    heartbeat: { url: `http://${host}/${secret("heartbeat")}` },
    influx: { url: `http://${host}/${secret("base")}`, bucket: "b", token: secret("influx") },
    notifications: [
      { to: "webhook", url: `http://${host}/${secret("hook")}`, secret: secret("signing") },
      { to: "webhook", url: `http://127.0.0.1:1/${secret("closed")}` },
      { to: "ntfy", url: `http://${host}/${secret("topic")}`, token: secret("ntfy") },
      { to: "mqtt", url: "mqtt://127.0.0.1:1", username: "user", password: secret("password") },
      {
        to: "email",
        server: "127.0.0.1",
        port: 1,
        username: "user",
        password: secret("email"),
        from: "pi@example.com",
        recipients: ["ana@example.com"],
      },
      { to: "slack", channel: "#office" },
      { to: "mattermost", channel: "team/office" },
    ],
    chat: {
      slack: {
        app_token: secret("app", "xapp-"),
        bot_token: secret("bot", "xoxb-"),
        api_url: `http://${host}/api/`,
      },
      mattermost: { url: `http://${host}`, token: secret("mattermost") },
    },
  };
}

test("no secret appears in the log or in a response, even when every integration fails", {
  skip,
}, async (context) => {
  const host = await refusingServer(context);
  const config = {
    node: { name: "desk", room: "lab" },
    mesh: { listen: "127.0.0.1:0", discovery: "off" },
    api: { listen: "127.0.0.1:0" },
    neighbours: { read: false },
    log: { level: "debug" },
  };
  const startMs = performance.now();
  const data = join(folder(context), "data");
  const node = await serve(context, { ...config, data }, WATCHDOG_MS);

  const rules = { hot: { kind: "temperature", above: 24, say: "hot" } };
  const administrator = await administratorOf(data, node.api);
  const get = async (path: string) => (await administrator.fetch(node.api + path)).json();
  await administrator.send(node.api, "PATCH", "/v1/settings", {
    rules,
    ...settingsWithSecrets(host),
  });

  const pi = (await get("/v1/nodes/self/status")) as { id: string; name: string };
  // Nothing listens on port 9, so the plug has a problem to show.
  const plug = { name: "plug", kind: "light", address: "127.0.0.1:9", password: secret("plug") };
  const actuators = [{ ...plug, platform: "tasmota" }];
  const sensors = [{ platform: "push", name: "climate" }];
  await administrator.change(node.api, devicesOf(pi, { sensors, actuators }));

  const text = async (path: string) => (await fetch(`${node.api}${path}`)).text();
  const body = JSON.stringify({ sensor: "climate", kind: "temperature", value: 30 });
  const headers = { "content-type": "application/json", ...administrator.headers };
  await fetch(`${node.api}/v1/readings`, { method: "POST", headers, body });
  const failing = /sending a notification to .+? failed/g;
  await until("announcements fail", () => (node.log.match(failing) ?? []).length >= 3);
  await until("chats fail", () => /slack/i.test(node.log) && /mattermost/i.test(node.log));

  const paths = [
    "/v1/health",
    "/v1/nodes/self/status",
    "/v1/mesh",
    "/v1/nodes",
    "/metrics",
    "/v1/devices",
    "/v1/actuators",
  ];
  await until("the plug fails", async () => /failing/.test(await text("/v1/devices")));
  const answers = await Promise.all(paths.map(text));
  // Administrators may see the path in InfluxDB's URL, so that path is removed from their response.
  answers.push(await text("/v1/settings"), JSON.stringify(await get("/v1/devices")));
  answers.push(JSON.stringify(await get("/v1/settings")).replace(secret("base"), ""));
  assert.match(answers.join(), /HTTP 401|refuse/);

  const good = readFileSync(node.config, "utf8");
  const invalidConfigs = [
    JSON.stringify({ ...JSON.parse(good), ...settingsWithSecrets(host) }),
    good.replace('"mesh":{', '"mesh":{"invit":"SeCrEt-misspelt",'),
    good.slice(0, -2),
  ];
  for (const wrong of invalidConfigs) {
    assert.notEqual(wrong, good);
    writeFileSync(node.config, wrong);
    await node.reload();
    assert.match(node.status, /rejected/);
  }
  answers.push(await text("/v1/health"));

  node.child.kill("SIGTERM");
  await node.ended;

  const output = [node.log, ...node.heard.flatMap(({ lines }) => lines), ...answers].join("\n");
  assert.doesNotMatch(output, new RegExp(MARK));
  for (const text of [OLIVIA.password, administrator.token]) assert.ok(!output.includes(text));
  assert.doesNotMatch(output, /PRIVATE KEY/);

  // Each kind of failure is logged at once, and then once a minute.
  const kinds = (node.log.match(/^<4>sending a notification to .+? failed/gm) ?? []).map(String);
  const minutes = Math.floor((performance.now() - startMs) / MINUTE_MS);
  assert.ok(kinds.length >= 3, node.log);
  assert.ok(kinds.length <= new Set(kinds).size * (1 + minutes), node.log);
});

test("configuration errors don't reveal secrets", async () => {
  const checked = await checkConfig(
    "a.yaml",
    JSON.stringify({ mesh: { password: [secret("password")] } }),
  );
  assert.ok(!checked.ok);
  assert.doesNotMatch(checked.error.join("\n"), new RegExp(MARK));
});
