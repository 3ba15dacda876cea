import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import test from "node:test";
import { type Host, ip, Lan, lanMissing } from "../../support/lan.ts";
import { until } from "../../support/until.ts";

const skip = lanMissing();

test("a Pi accepts connections from private, local and listed networks, but not the Internet", {
  skip,
}, async (context) => {
  const lan = new Lan([undefined, undefined]);
  context.after(() => lan.remove());
  const [pi, other] = lan.hosts as [Host, Host];
  pi.addAddress("198.51.100.1/24");
  ip("-n", pi.name, "route", "add", "default", "via", other.address);
  for (const address of ["198.51.100.2/24", "203.0.113.5/32", "192.168.5.5/32"]) {
    other.addAddress(address);
  }

  const answers = (source: string, url: string) => {
    const curl = ["curl", "-sk", "--max-time", "20", "--interface", source, url];
    // The mesh port sends no HTTP status to a client without a certificate, so a completed TLS
    // handshake also counts as an answer.
    const { stdout } = spawnSync("ip", [
      "netns",
      "exec",
      other.name,
      ...curl,
      "-w",
      "%{time_appconnect} %{http_code}",
      "-o",
      "/dev/null",
    ]);
    return /[1-9]/.test(String(stdout)) && !String(stdout).endsWith(" 403");
  };
  const urls = [`http://${pi.address}:8080/v1/rooms`, `https://${pi.address}:7946`];
  const answered = (source: string) => urls.map((url) => answers(source, url));

  pi.start();
  await until("the Pi answers", () => pi.get("/v1/nodes/self/status") !== undefined);

  assert.deepEqual(answered("192.168.5.5"), [true, true]);
  assert.deepEqual(answered("198.51.100.2"), [true, true]);
  assert.doesNotMatch(pi.text("/v1/alerts"), /public address/);

  assert.deepEqual(answered("203.0.113.5"), [false, false]);
  await until("an alert names it", () =>
    /public address 203\.0\.113\.5/.test(pi.text("/v1/alerts")),
  );

  const config = JSON.parse(readFileSync(pi.configPath, "utf8"));
  writeFileSync(pi.configPath, JSON.stringify({ ...config, accept_from: ["203.0.113.0/24"] }));
  await pi.kill("SIGTERM");
  pi.start();
  await until("the listed network gets answers", () => answered("203.0.113.5").every(Boolean));
});
