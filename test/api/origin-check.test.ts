import assert from "node:assert/strict";
import test from "node:test";
import * as fc from "fast-check";
import { isCrossSite, isLoopback, isOwnHost, parseHost } from "#api/auth/origin-check";
import { OwnNamesReader, searchDomains } from "#api/http/own-names";
import { canonicalAddress } from "#base/ip";
import { ManualClock } from "../support/manual-time.ts";

const OWN_NAMES = {
  hostName: "kitchen-pi",
  addresses: [
    { address: "192.0.2.1", internal: false },
    { address: "2001:db8::1", internal: false },
  ],
  domains: ["office.example", "studio"],
  dnsNames: ["kuche.speedport.ip"],
};

const accepted = [
  "localhost",
  "LOCALHOST:8080",
  "localhost.:1",
  "127.0.0.1",
  "127.0.0.1:8080",
  "[::1]:8080",
  "192.0.2.1:8080",
  "[2001:DB8:0::1]:99",
  "[::ffff:192.0.2.1]",
  "192.0.2.2",
  "[2001:db8::3]",
  "kitchen-pi",
  "Kitchen-Pi.local:8080",
  "kitchen-pi.local.",
  "kitchen-pi-2.local",
  "kitchen-pi3.local",
  "kitchen-pi-2",
  "kitchen-pi.lan",
  "kitchen-pi.home.arpa:8080",
  "kitchen-pi.fritz.box",
  "kitchen-pi.localdomain",
  "kitchen-pi.floor-2.internal",
  "kitchen-pi.office.example",
  "kuche.speedport.ip",
  "office.example:443",
];
for (const host of accepted) {
  test(`Host ${host} is accepted`, () => {
    assert.equal(isOwnHost(host, OWN_NAMES, ["Office.example", "[2001:db8::2]"]), true);
  });
}

const refused = [
  "",
  "evil.example",
  "kitchen-pi.example",
  "kitchen-pi.studio",
  "kitchen-pi.box",
  "kitchen-pi.evil-fritz.box",
  "kitchen-pi.evil.office.example",
  "kitchen-pi.local.evil",
  "evil.lan",
  "evil.office.example",
  "kitchen-pi-evil.lan",
  "192.0.2.1.evil.example",
  "localhost.evil.example",
  "kitchen-pi.local.evil.example",
  "evil.localhost",
  "localhost@evil.example",
  "localhost:",
  "localhost:x",
  "localhost, evil.example",
  "0x7f.1",
  "2130706433",
  "127.1",
  "[::1",
  "::1",
  "[127.0.0.1]",
  "0.0.0.0",
  "[::]",
];
for (const host of refused) {
  test(`Host "${host}" is refused`, () => {
    assert.equal(isOwnHost(host, OWN_NAMES, ["office.example"]), false);
  });
}

test("the host check never throws, and refuses malformed headers and arbitrary domains", async () => {
  await fc.assert(
    fc.property(fc.string(), (text) => {
      const host = parseHost(text);
      assert.equal(isOwnHost(text, OWN_NAMES, []) && host === undefined, false);
    }),
  );
  await fc.assert(fc.property(fc.domain(), (name) => !isOwnHost(name, OWN_NAMES, [])));
});

test("each IPv6 address has one canonical spelling", async () => {
  await fc.assert(
    fc.property(fc.ipV6(), (address) => {
      const once = canonicalAddress(address);
      assert.equal(canonicalAddress(once), once);
    }),
  );
  assert.equal(canonicalAddress("fe80::1%eth0"), "fe80::1");
  assert.equal(canonicalAddress("::FFFF:127.0.0.1"), "127.0.0.1");
});

test("requests from other websites are recognized by the browser's headers", () => {
  const host = "192.0.2.1:8080";
  assert.equal(isCrossSite({ host }), false);
  assert.equal(isCrossSite({ host, origin: "http://192.0.2.1:8080" }), false);
  assert.equal(isCrossSite({ host, origin: "http://192.0.2.1:9999" }), true);
  assert.equal(isCrossSite({ host, origin: "http://evil.example" }), true);
  assert.equal(isCrossSite({ host, origin: "null" }), true);
  assert.equal(isCrossSite({ host, origin: `http://${host}/x` }), true);
  assert.equal(isCrossSite({ host, "sec-fetch-site": "cross-site" }), true);
  assert.equal(isCrossSite({ host, "sec-fetch-site": "same-origin" }), false);
  assert.equal(isCrossSite({ host, origin: `https://${host}` }), false, "a TLS proxy");
  assert.equal(isCrossSite({ host, origin: `https://${host}` }, "https"), false);
  assert.equal(isCrossSite({ host, origin: `http://${host}` }, "https"), true);
});

test("isLoopback accepts only IPv4 and IPv6 loopback addresses", () => {
  for (const address of ["127.0.0.1", "127.9.9.9", "::1", "::ffff:127.0.0.1"]) {
    assert.equal(isLoopback(address), true, address);
  }
  for (const address of [undefined, "", "192.0.2.1", "::", "::ffff:192.0.2.1", "127.evil"]) {
    assert.equal(isLoopback(address), false, String(address));
  }
});

test("this machine's names and addresses are read again after five seconds", () => {
  const clock = new ManualClock();
  let reads = 0;
  const names = new OwnNamesReader(clock, {
    read: () => {
      reads += 1;
      return { hostName: `name-${reads}`, addresses: [], domains: [] };
    },
    reverse: async () => [],
    cancel: () => {},
  });

  assert.equal(names.current().hostName, "name-1");
  clock.advance(4_999);
  assert.equal(names.current().hostName, "name-1");
  clock.advance(1);
  assert.equal(names.current().hostName, "name-2");
});

test("the router's name for this machine is looked up, and kept while the router is off", async () => {
  const clock = new ManualClock();
  const answers = [["Kuche.speedport.ip."], new Error("no answer")];
  const asked: string[] = [];
  const names = new OwnNamesReader(clock, {
    read: () => ({
      hostName: "kitchen-pi",
      addresses: OWN_NAMES.addresses.slice(0, 1),
      domains: [],
    }),
    reverse: async (address) => {
      asked.push(address);
      const answer = answers.shift();
      if (Array.isArray(answer)) return answer;
      throw answer;
    },
    cancel: () => {},
  });

  names.current();
  await new Promise(setImmediate);
  assert.deepEqual(names.current().dnsNames, ["kuche.speedport.ip"]);

  clock.advance(5 * 60_000);
  names.current();
  await new Promise(setImmediate);
  assert.deepEqual(names.current().dnsNames, ["kuche.speedport.ip"]);
  assert.deepEqual(asked, ["192.0.2.1", "192.0.2.1"]);
});

test("the search domains come from the last line of resolv.conf that has some", () => {
  const settings =
    "# search no\ndomain old.example\nnameserver 192.0.2.1\nsearch Office.example. lan\n";
  assert.deepEqual(searchDomains(settings), ["office.example", "lan"]);
  assert.deepEqual(searchDomains("search .\n"), []);
});

test("the office's name is accepted alone or in a local domain, but not in a public domain", () => {
  const accepts = (host: string) => isOwnHost(host, OWN_NAMES, ["watercooler.local"]);
  for (const domain of ["", ".local", ".lan", ".fritz.box", ".home.arpa", ".office.example"]) {
    assert.equal(accepts(`watercooler${domain}:8080`), true, domain);
  }
  for (const domain of [".example.com", ".studio", ".box", ".lan.evil", ".evil.office.example"]) {
    assert.equal(accepts(`watercooler${domain}`), false, domain);
  }
});
