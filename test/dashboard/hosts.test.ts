import assert from "node:assert/strict";
import test from "node:test";
import { textsIn } from "#base/language/translate";
import { findHosts, sortedHosts } from "#dashboard/people/hosts";
import { isUnknownHost } from "#office/network/shared/unknown-host";
import { host } from "./fake-hosts.ts";

const HOSTS = [
  host(100, { name: "Impressora do 2.º andar", maker: "Brother Industries" }),
  host(10, { person: "José", private_address: true }),
  host(1, { router: true }),
  host(2, { node: "did:key:kitchen", node_name: "kitchen-pi", ips: ["10.0.0.2", "fd00::2"] }),
  host(3, { ip: null, ips: [], state: "gone" }),
  host(4),
];

const found = (text: string) => findHosts(text, HOSTS, textsIn("en", "common")).map(({ ip }) => ip);

test("a host is found by its names, maker and addresses", () => {
  for (const text of ["impressora", "BROTHER andar", " 10.0.0.100 "]) {
    assert.deepEqual(found(text), ["10.0.0.100"], text);
  }
  assert.deepEqual(found("jose"), ["10.0.0.10"]);
  assert.deepEqual(found("private"), ["10.0.0.10"]);
  assert.deepEqual(found("router"), ["10.0.0.1"]);
  assert.deepEqual(found("kitchen fd00::"), ["10.0.0.2"]);
});

test("a MAC address is found in every common format", () => {
  for (const text of ["3c:22:fb:00:00:64", "3C-22-FB-00-00-64", "3c22.fb00.0064", "fb000064"]) {
    assert.deepEqual(found(text), ["10.0.0.100"], text);
  }
  assert.deepEqual(found("0.0.0.0.64"), []);
});

test("the host with exactly the wanted IP address comes first", () => {
  assert.deepEqual(found("10.0.0.1"), ["10.0.0.1", "10.0.0.100", "10.0.0.10"]);
});

test("hosts are sorted numerically by IP address", () => {
  const last = sortedHosts(HOSTS).map(({ ip }) => ip?.split(".").at(-1));
  assert.deepEqual(last, ["1", "2", "4", "10", "100", undefined]);
});

test("a host counts as unknown if it is online and has no name of any kind", () => {
  assert.deepEqual(HOSTS.filter(isUnknownHost), [host(4)]);
});
