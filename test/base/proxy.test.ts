import assert from "node:assert/strict";
import test from "node:test";
import { proxyFor } from "#base/network/proxy";

const PROXY = "http://proxy.example:3128";

test("hosts on the Internet use the proxy, and hosts in the local network never do", () => {
  for (const host of ["slack.com", "lan.example.com", "203.0.113.5", "2001:db8:77::5"]) {
    assert.equal(proxyFor(host, 443, { https_proxy: PROXY }), PROXY, host);
    assert.equal(proxyFor(host, 443, { HTTPS_PROXY: PROXY }), PROXY, host);
    assert.equal(proxyFor(host, 443, { https_proxy: "" }), undefined, host);
  }
  for (const host of ["localhost", "nas", "plug.local", "Chat.LAN.", "192.168.1.9", "fd00::9"]) {
    assert.equal(proxyFor(host, 443, { https_proxy: PROXY }), undefined, host);
  }
  for (const host of ["100.101.1.9", "fd7a:115c:a1e0::9", "influx.tail1234.ts.net"]) {
    assert.equal(proxyFor(host, 443, { https_proxy: PROXY }), undefined, host);
  }
});

test("no_proxy can exempt domains, addresses and subnets from the proxy", () => {
  const isDirect = (host: string, exceptions: string) =>
    proxyFor(host, 443, { https_proxy: PROXY, no_proxy: exceptions }) === undefined;

  for (const noProxy of ["*", "firm.com", ".firm.com", "*.Firm.com", "a.org, chat.firm.com:443"]) {
    assert.equal(isDirect("chat.firm.com", noProxy), true, noProxy);
  }
  for (const noProxy of ["", ",", "irm.com", "firm.com:8443", "www.chat.firm.com"]) {
    assert.equal(isDirect("chat.firm.com", noProxy), false, noProxy);
  }

  assert.equal(isDirect("203.0.113.5", "203.0.113.0/24"), true);
  assert.equal(isDirect("203.0.113.5", "113.5"), false);
  assert.equal(isDirect("2001:db8:77::5", "[2001:db8:77:0::5]"), true);
});
