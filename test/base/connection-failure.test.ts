import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test from "node:test";
import { connect } from "node:tls";
import { explainFailure, failureCode, NOT_TLS } from "#base/network/connection-failure";

/** Each case has an error code, a host, the expected advice, and advice that would mislead. */
const CASES: readonly (readonly [string, string, RegExp, RegExp])[] = [
  ["ECONNREFUSED", "10.0.0.7", /port 7946 was refused.*doctor/, /Wi-Fi/],
  ["ETIMEDOUT", "10.0.0.7", /client isolation.*firewall is blocking port 7946/, /tailscale/],
  ["ETIMEDOUT", "100.101.1.11", /tailscale status.*access rules/, /Wi-Fi/],
  ["ETIMEDOUT", "fd7a:115c:a1e0::1", /tailscale status/, /Wi-Fi/],
  ["EHOSTUNREACH", "lab-pi.tail1234.ts.net", /tailscale status/, /Wi-Fi/],
  ["ENETUNREACH", "10.0.0.7", /no route.*VPN/, /firewall/],
  ["EPERM", "10.0.0.7", /Allow this computer/, /Wi-Fi/],
  ["ENOTFOUND", "lab-pi.local", /within one subnet.*IP address/, /firewall/],
  ["ENOTFOUND", "lab-pi.tail1234.ts.net", /MagicDNS/, /subnet/],
  ["EAI_AGAIN", "lab-pi", /IP address/, /subnet|MagicDNS/],
  ["ECONNRESET", "10.0.0.7", /busy.*port/, /Wi-Fi/],
  ["NOT_TLS", "10.0.0.7", /not on the dashboard's port/, /http:/],
  ["PUBLIC_ADDRESS", "203.0.113.5", /public IP address.*VPN/, /Wi-Fi/],
];

test("each kind of connection failure gets advice that fits it", () => {
  for (const [code, host, helpful, misleading] of CASES) {
    const text = explainFailure(code, { host, port: 7946, service: "mesh" });
    assert.match(text, helpful);
    assert.doesNotMatch(text, misleading);
    assert.match(text, /^[A-Z].*\.$/);
  }
});

test("a client that speaks TLS to an HTTP port is told to use http://", async (context) => {
  const server = createServer().listen(0, "127.0.0.1");
  context.after(() => server.close());
  await once(server, "listening");

  const { port } = server.address() as AddressInfo;
  const [error] = await once(connect({ host: "127.0.0.1", port }), "error");
  assert.equal(failureCode(error), NOT_TLS);
  assert.match(explainFailure(NOT_TLS, { host: "pi", port, service: "api" }), /Use http:/);
});
