import assert from "node:assert/strict";
import test from "node:test";
import { originsFor } from "#client/pi-origins";

const LAN = "http://192.168.1.12:8080";
const TAILNET = "http://100.87.3.4:8080";
const WIREGUARD = "http://10.200.0.2:8080";
const API = [LAN, WIREGUARD, TAILNET, "http://[fd7a:115c:a1e0::2]:8080"];

test("the dashboard fails over to a Pi's address on the network that the page was loaded from", () => {
  const expected = {
    "http://watercooler.local": [LAN],
    "http://192.168.1.11:8080": [LAN],
    "http://10.200.0.1:8080": [WIREGUARD],
    "http://100.101.1.11:8080": [TAILNET],
    "http://lab-pi.tail1234.ts.net": [TAILNET],
    "http://[fd7a:115c:a1e0::1]:8080": [API[3]],
    "http://lab-pi": [LAN, TAILNET],
    "https://lab-pi.tail1234.ts.net": [],
    "http://localhost:8080": [],
  };

  for (const [page, origins] of Object.entries(expected)) {
    assert.deepEqual(originsFor(API, new URL(page)), origins, page);
  }
});
