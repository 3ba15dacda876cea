import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import test from "node:test";
import { type Host, ip, Lan, lanMissing } from "../support/lan.ts";
import { until } from "../support/until.ts";

const skip = lanMissing();

test("only clients in the Pi's subnets or in access.networks are visitors, over IPv4 and IPv6", {
  skip,
}, async (context) => {
  const lan = new Lan([undefined, undefined]);
  context.after(() => lan.remove());
  const [pi, router] = lan.hosts as [Host, Host];

  const addIpv6Address = ({ name }: Host, prefix: string) =>
    ip("-n", name, "addr", "add", prefix, "dev", "eth0", "nodad");
  for (const prefix of ["10.77.0.50/24", "10.8.0.21/32", "203.0.113.5/32"]) {
    router.addAddress(prefix);
  }
  for (const prefix of [
    "2001:db8:9::2/64",
    "2001:db8:9::50/64",
    "fd00:8::21/128",
    "2001:db8:66::1/128",
  ]) {
    addIpv6Address(router, prefix);
  }
  ip("-n", pi.name, "route", "add", "default", "via", router.address);

  /**
   * Returns the status of a request from the address `source`: 200 for a visitor, 401 for another
   * private address, and 403 for another public address.
   */
  const statusFor = (source: string) => {
    const host = source.includes(":") ? "[2001:db8:9::1]" : pi.address;
    const curl = ["curl", "-s", "--noproxy", "*", "--max-time", "20", "--interface", source];
    const more = ["-w", "%{http_code}", "-o", "/dev/null", `http://${host}:8080/v1/people`];
    return Number(spawnSync("ip", ["netns", "exec", router.name, ...curl, ...more]).stdout);
  };
  const routed = ["10.8.0.21", "fd00:8::21", "203.0.113.5", "2001:db8:66::1"];

  pi.start();
  await until("a neighbour is a visitor", () => statusFor("10.77.0.50") === 200);

  addIpv6Address(pi, "2001:db8:9::1/64");
  ip("-n", pi.name, "-6", "route", "add", "default", "via", "2001:db8:9::2");
  assert.equal(statusFor("2001:db8:9::50"), 200, "also at an address that is new");
  assert.notEqual(statusFor("2001:db8:9::2"), 200, "the IPv6 router may send for anybody");
  assert.deepEqual(routed.map(statusFor), [401, 401, 403, 403]);

  await pi.setOffice({ access: { networks: ["10.0.0.0/8", "fd00:8::/64", "203.0.113.0/24"] } });
  assert.deepEqual(routed.map(statusFor), [200, 200, 200, 403]);
  assert.equal(statusFor(router.address), 401, "the router may send for anybody");

  await pi.kill("SIGKILL");
  const off = "echo 1 > /proc/sys/net/ipv6/conf/all/disable_ipv6";
  execFileSync("ip", ["netns", "exec", pi.name, "sh", "-c", off]);
  pi.start();
  await until("it starts without IPv6", () => statusFor("10.8.0.21") === 200);
});
