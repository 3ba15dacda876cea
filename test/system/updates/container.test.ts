// Tests the containers that the other update tests use as Pis.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { get, until } from "../hardware/watching.ts";
import { Container, startReleases, WAIT_MS_MAX } from "./container.ts";

let pi: Container;
before(async () => {
  pi = await Container.boot("bed");
});
after(() => pi.stop());

const waitForApi = () =>
  until(
    () => get(`${pi.url}/v1/nodes/self/status`),
    WAIT_MS_MAX,
    () => "the node's API",
  );

test("a container has no network route beyond this machine", async () => {
  const routes = await pi.shell("ip -4 route");
  assert.match(routes, /^10\.77\.0\.0\/24 dev eth0 [^\n]*\n$/);
  assert.equal(await pi.shell("ip -6 route show default"), "");
});

test("apt installs a signed release, and the service is back after a power cut", async (t) => {
  const releases = await startReleases();
  t.after(() => releases.stop());
  await releases.publish(await releases.variant("1.1"));

  await pi.shell(`curl -fsSL ${releases.url}/install.sh | sudo sh`);
  await waitForApi();
  assert.match(await pi.shell("watercooler --version"), /\b1\.1\b/);
  await pi.shell("curl -fsS http://127.0.0.1:8080/v1/nodes/self/status");

  await pi.cutPower();
  await waitForApi();
});

test("a container can restart itself", async () => {
  await pi.attempt("touch /run/before && systemctl reboot");
  await until(
    async () => (await pi.attempt("test ! -e /run/before && systemctl is-active dbus")).code === 0,
    WAIT_MS_MAX,
    () => "the restart",
  );
});
