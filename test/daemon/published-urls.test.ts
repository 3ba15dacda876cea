import assert from "node:assert/strict";
import test from "node:test";
import { keepNetworkUrls } from "#daemon/published-urls";

test("a Pi keeps its published address while it only has loopback, until it gets another", () => {
  let current: string[] = [];
  const listPublished = keepNetworkUrls(() => current);
  const publish = (...urls: string[]) => {
    current = urls;
    return listPublished();
  };

  const loopback = ["http://127.0.0.1:8080", "http://[::1]:8080"];
  const first = "http://192.0.2.7:8080";
  const second = "http://192.0.2.8:8080";
  assert.deepEqual(publish(...loopback), loopback);
  assert.deepEqual(publish(first), [first]);
  assert.deepEqual(publish(...loopback), [first]);
  assert.deepEqual(publish(second), [second]);
});
