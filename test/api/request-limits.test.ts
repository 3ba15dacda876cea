import assert from "node:assert/strict";
import { connect } from "node:net";
import test from "node:test";
import { HEADERS_MAX } from "#base/network/http-server";
import { raw, serve } from "../support/api-harness.ts";
import { assertDropsFloods, pipeline } from "../support/pipelining.ts";

test("a flood of pipelined HTTP requests is dropped, but one request may wait", async (context) => {
  const { port } = await serve(context);
  const open = () => connect(port, "127.0.0.1");

  await assertDropsFloods(open);
  assert.equal(await pipeline(open(), 2), 2);
});

test("a proxy's header can't be hidden behind many others", async (context) => {
  const { port } = await serve(context);
  const requests = {
    "/v1/people": ["Connection: close"],
    "/v1/live": ["Connection: Upgrade", "Upgrade: websocket"],
  };
  const send = (path: keyof typeof requests, headerCount: number) => {
    const headers = ["Host: localhost", ...requests[path]];
    while (headers.length < headerCount - 1) headers.push(`D${headers.length}: 1`);
    headers.push("X-Forwarded-For: 198.51.100.7");
    return raw(port, `GET ${path} HTTP/1.1\r\n${headers.join("\r\n")}\r\n\r\n`);
  };

  assert.match(await send("/v1/people", HEADERS_MAX), /^HTTP\/1\.1 401 /);
  for (const count of [HEADERS_MAX + 1, 1_100]) {
    assert.match(await send("/v1/people", count), /^HTTP\/1\.1 431 /);
    assert.match(await send("/v1/live", count), /^HTTP\/1\.1 431 /);
  }
});
