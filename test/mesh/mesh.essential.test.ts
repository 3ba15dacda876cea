import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import type { HostDocument } from "#office/network/schemas";
import type { MeshDocument, NodeDocument } from "#office/nodes/schemas";
import type { ReadingDocument } from "#office/rooms/schemas";
import { fakeTimeMissing, type Host, Lan, lanMissing } from "../support/lan.ts";
import { until } from "../support/until.ts";

const PARTITION_MS = 60_000;

const digests = (hosts: readonly Host[]) =>
  hosts.map((host) => host.get<MeshDocument>("/v1/mesh")?.digest ?? host.name);
const agree = (hosts: readonly Host[]) => new Set(digests(hosts)).size === 1;
const alive = (host: Host) =>
  (host.get<NodeDocument[]>("/v1/nodes") ?? []).filter(({ state }) => state === "online").length;
const value = (host: Host, node: number) =>
  host
    .get<ReadingDocument[]>("/v1/readings?kind=temperature")
    ?.find(({ sensor }) => sensor === `pi-${node}/box`)?.value;

const skip = lanMissing() || fakeTimeMissing();

test("8 nodes in 8 network namespaces form a mesh by mDNS", { skip }, async (t) => {
  // One clock shows 2038, another one 2020. They must not affect the other nodes.
  const wrongClocks: Record<number, string> = {
    6: "@2038-01-19 03:00:00",
    7: "@2020-02-02 02:02:02",
  };
  const clocks = Array.from({ length: 8 }, (_, at) => wrongClocks[at]);
  const lan = new Lan(clocks);
  const { hosts } = lan;
  const [first] = hosts as [Host];
  t.after(() => lan.remove());

  await t.test("all nodes list 8 nodes and agree", async () => {
    for (const host of hosts) host.start();
    const tookMs = await until(
      "8 Pis that agree",
      () => hosts.every((host) => alive(host) === 8) && agree(hosts), // 3 s where each has a processor of its own, and 11 s on two cores.
      60_000,
    );
    console.log(`# all agree after ${Math.round(tookMs)} ms`);
  });

  await t.test("every node knows the MAC and IP addresses of the others", async () => {
    const truth = hosts.map((host) => `${host.mac()} ${host.address}`);
    const known = (host: Host) =>
      (host.get<HostDocument[]>("/v1/network") ?? []).flatMap(({ mac, ips }) =>
        ips.map((address) => `${mac} ${address}`),
      );
    await until(
      "the MAC-to-IP map",
      () => hosts.every((host) => truth.every((line) => known(host).includes(line))),
      15_000,
    );
  });

  await t.test("a pushed reading is on all 8 nodes within a second", async () => {
    assert.equal(first.push(21.5), "202");
    const tookMs = await until(
      "the reading on all Pis",
      () => hosts.every((host) => value(host, 0) === 21.5),
      1_000,
    );
    console.log(`# on all 8 nodes after ${Math.round(tookMs)} ms, with the requests`);
  });

  await t.test(
    "after kill -9 of 4 nodes the others continue, and the 4 return with their identities",
    async () => {
      const dead = hosts.slice(4);
      const rest = hosts.slice(0, 4);
      const ids = dead.map((host) => host.get<MeshDocument>("/v1/mesh")?.self);
      for (const host of dead) host.push(30 + host.number);
      await until("agreement before the kill", () => agree(hosts), 5_000);
      await Promise.all(dead.map((host) => host.kill("SIGKILL")));
      first.push(22.5);
      const tookMs = await until(
        "the others agree",
        () => rest.every((host) => value(host, 0) === 22.5) && agree(rest),
        10_000,
      );
      console.log(`# the others agree ${Math.round(tookMs)} ms after the kill`);
      await until("the dead are lost", () => rest.every((host) => alive(host) === 4), 20_000);
      for (const host of dead) host.start();
      await until(
        "all nodes are back",
        () => hosts.every((host) => alive(host) === 8) && agree(hosts),
        30_000,
      );
      assert.deepEqual(
        dead.map((host) => host.get<MeshDocument>("/v1/mesh")?.self),
        ids,
      );
      for (const host of dead) {
        const { number } = host;
        await until(`pi-${number}'s reading`, () => value(first, number) === 30 + number, 5_000);
      }
      const reused = hosts.map((host) => /equivocation/.test(host.text("/metrics")));
      assert.ok(!reused.includes(true), "a dot was used twice");
    },
  );

  await t.test(
    "both halves of a split network continue, and agree again after a minute",
    async () => {
      const left = hosts.slice(0, 4);
      const right = hosts.slice(4);
      for (const host of right) host.plug("br1");
      const endMs = performance.now() + PARTITION_MS;
      await until(
        "the halves differ",
        () => !agree(hosts) || performance.now() > endMs,
        PARTITION_MS,
      );
      hosts[1]?.push(11.5);
      hosts[5]?.push(15.5);
      await until(
        "the left half continues",
        () => left.every((host) => value(host, 1) === 11.5),
        20_000,
      );
      await until(
        "the right half continues",
        () => right.every((host) => value(host, 5) === 15.5),
        20_000,
      );
      await until("the end of the minute", () => performance.now() > endMs, PARTITION_MS + 1_000);
      for (const host of right) host.plug("br0");
      const tookMs = await until(
        "agreement after the split",
        () =>
          agree(hosts) && hosts.every((host) => value(host, 1) === 11.5 && value(host, 5) === 15.5),
        20_000,
      );
      console.log(`# agree again ${Math.round(tookMs)} ms after the split`);
    },
  );

  await t.test("wrong clocks cause no errors", () => {
    for (const host of hosts) {
      assert.ok(host.isRunning, `${host.name} ended: ${host.log}`);
      assert.ok(!/^error/m.test(host.log), host.log);
    }
  });

  await t.test("the memory of an idle node is printed", () => {
    const kilobytes = hosts.map((host) => {
      const status = readFileSync(`/proc/${host.pid}/status`, "utf8");
      return Number(/VmRSS:\s+(\d+)/.exec(status)?.[1]);
    });
    const median = kilobytes.sort((left, right) => left - right)[4] ?? 0;
    console.log(`# memory of an idle node of 8: ${Math.round(median / 1024)} MB (median RSS)`);
    assert.ok(median > 0);
  });
});
