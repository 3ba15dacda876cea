import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import test from "node:test";
import { promisify } from "node:util";
import { gunzipSync } from "node:zlib";
import { AS_ADMINISTRATOR, ask, raw, serve } from "../support/api-harness.ts";

const features = String(spawnSync("curl", ["--version"]).stdout);
const skip = features.includes("HTTP2") ? false : "no curl with HTTP/2: apt install curl";
const TARGET = "/v1/targets/kitchen/temperature";
const READING = JSON.stringify({ sensor: "desk", kind: "temperature", value: 21 });

for (const version of ["--http1.0", "--http1.1", "--http2"]) {
  test(`curl ${version} sets a target, reads it and sends a reading`, { skip }, async (context) => {
    const { port, pushed } = await serve(context);
    const curl = async (path: string, ...extraArgs: string[]) => {
      const token = `Authorization: ${AS_ADMINISTRATOR.authorization}`;
      const headers = ["-H", token, "-H", "Content-Type: application/json"];
      const args = [version, "--fail", "--noproxy", "*", ...headers, ...extraArgs];
      return (await promisify(execFile)("curl", [...args, `127.0.0.1:${port}${path}`])).stdout;
    };

    await curl(TARGET, "-X", "PUT", "-d", '{"value":23}');
    assert.equal(JSON.parse(await curl(TARGET)).value, 23);
    await curl("/v1/readings", "-d", READING);
    assert.equal(pushed().length, 1);
  });
}

test("an HTTP/1.0 request may omit the Host header, but may not name an unknown host", async (context) => {
  const { port } = await serve(context);
  assert.match(await raw(port, "GET /v1/rooms HTTP/1.0\r\n\r\n"), /^HTTP\/1\.1 200 /);
  const foreign = await raw(port, "GET /v1/rooms HTTP/1.0\r\nHost: evil.example\r\n\r\n");
  assert.match(foreign, /^HTTP\/1\.1 421 /);
});

test("HAProxy's default health check succeeds", async (context) => {
  const { port } = await serve(context);
  assert.match(await raw(port, "OPTIONS / HTTP/1.0\r\n\r\n"), /^HTTP\/1\.1 200 /);
});

test("a browser may send 15 kB of other sites' cookies", async (context) => {
  const { port } = await serve(context);
  const headers = { cookie: `intranet=${"x".repeat(15_000)}` };
  assert.equal((await ask(port, "/v1/rooms", { headers })).status, 200);
});

test("a forwarded port accepts writes from its own origin, but not from other origins", async (context) => {
  const { port } = await serve(context);
  const host = "192.0.2.7:9000";
  const sendFrom = async (origin: string) => {
    const headers = { host, origin, "content-type": "application/json" };
    return (await ask(port, "/v1/readings", { method: "POST", headers, body: READING })).status;
  };

  assert.equal(await sendFrom(`http://${host}`), 202);
  assert.equal(await sendFrom("http://192.0.2.8:9000"), 403);
  assert.equal(await sendFrom("http://192.0.2.7:3000"), 403);
});

test("large responses are compressed, except those for administrators", async (context) => {
  const { port, pi } = await serve(context);
  const headers = { "accept-encoding": "gzip" };
  const compressed = await ask(port, "/openapi.json", { headers });
  assert.equal(String(gunzipSync(compressed.bytes)), (await ask(port, "/openapi.json")).text);

  for (let index = 0; index < 30; index++)
    await pi.createToken({ name: `Screen ${index}`, role: "view" });
  const tokens = await ask(port, "/v1/tokens", { headers, as: "administrator" });
  assert.equal(tokens.headers["content-encoding"], undefined);
  assert.ok(tokens.bytes.length > 4096);
});
