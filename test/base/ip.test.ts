import assert from "node:assert/strict";
import test from "node:test";
import { canonicalAddress, isInSubnet } from "#base/ip";

test("the zone ID of an IPv6 address is ignored, even if it contains a hyphen", () => {
  assert.equal(isInSubnet("fe80::1%br-lan", "fe80::/10"), true);
});

test("only an IPv4-mapped address becomes IPv4", () => {
  assert.equal(canonicalAddress("::FFFF:127.0.0.1"), "127.0.0.1");
  assert.equal(canonicalAddress("::127.0.0.1"), "::7f00:1");
});

test("an invalid subnet contains no address", () => {
  for (const subnet of ["", "10.0.0.0", "10.0.0.0/33", "10.0.0/8", "::/x", "1:2/0", "::1::/0"]) {
    assert.equal(isInSubnet("10.0.0.1", subnet), false, subnet);
    assert.equal(isInSubnet("::1", subnet), false, subnet);
  }
});

test("a malformed or unusually spelled address is not in any subnet", () => {
  for (const ip of ["012.0.0.1", "0xa.0.0.1", "10.0.0.256", "10.0.0", "10.0.0.1.", "10.0.0.1.2"]) {
    assert.equal(isInSubnet(ip, "10.0.0.0/8"), false, ip);
  }
  for (const ip of ["1:2:3:4:5:6:7:8:", "::10.0.0.1"]) {
    assert.equal(isInSubnet(ip, "::/0"), false, ip);
  }
});
