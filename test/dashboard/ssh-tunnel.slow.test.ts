// Follows "Sign in through an SSH tunnel" in docs/security.md, with OpenSSH.

import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { NORA } from "../support/guide-office.ts";
import { keepPackage, runInstallCommand, skipWithoutDpkg } from "../support/kept-package.ts";
import { type Host, ip, Lan, lanMissing } from "../support/lan.ts";
import { inRepository } from "../support/repository.ts";
import { until, WAIT_MS_MAX } from "../support/until.ts";
import { CHROMIUM, launch, skip as noBrowser, screenshot } from "./chromium.ts";
import { sendPassword, signedIn } from "./sign-in.ts";

const SSHD = "/usr/sbin/sshd";
const TUNNEL = "127.0.0.1:8080";
const GUIDE = readFileSync(inRepository("docs/security.md"), "utf8");
const skip =
  noBrowser || lanMissing() || skipWithoutDpkg || (!existsSync(SSHD) && "needs openssh-server");

function startOn(context: TestContext, host: Host, line: string) {
  const words = ["netns", "exec", host.name, "sh", "-ec", line];
  const child = spawn("ip", words, { stdio: ["ignore", "ignore", "inherit"] });
  context.after(() => child.kill());
  return child;
}

/** Starts sshd on the Pi, and the guide's command on the laptop. Returns that command's process. */
async function openTunnel(context: TestContext, laptop: Host, pi: Host) {
  const key = join(pi.folder, "ssh-key");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  writeFileSync(`${key}.hosts`, `${pi.address} ${readFileSync(`${key}.pub`, "utf8")}`);

  const server = `${SSHD} -D -f /dev/null -h ${key} -oAuthorizedKeysFile=${key}.pub -oStrictModes=no`;
  startOn(context, pi, `mount -t tmpfs none /run; mkdir -m 755 /run/sshd; exec ${server}`);
  await until("sshd listens", () => ip("netns", "exec", pi.name, "ss", "-ltn").includes(":22 "));

  const [, command] =
    /^ *(ssh .*) USER@\S+$/m.exec(GUIDE) ?? assert.fail("the guide has no tunnel");
  const login = `-F /dev/null -i ${key} -oUserKnownHostsFile=${key}.hosts root@${pi.address}`;
  const tunnel = startOn(context, laptop, `exec ${command} ${login}`);
  await until("it listens", () => ip("netns", "exec", laptop.name, "ss", "-ltn").includes(":8080"));
  return tunnel;
}

/**
 * Runs the dashboard's install command on a new Pi. The test package's installer only prints the
 * join code, so this function then starts the Pi with that code.
 */
function install(pi: Host, line: string): void {
  const printed = runInstallCommand(pi, line);
  const [, code] = /installs watercooler: .* --join (\S+)/.exec(printed) ?? assert.fail(printed);

  mkdirSync(pi.dataDir, { mode: 0o700 });
  writeFileSync(join(pi.dataDir, "join-code"), `${code}\n`, { mode: 0o600 });
  pi.membership = "own";
  pi.start();
}

test("through an ssh tunnel, an administrator signs in and adds a Pi", {
  skip,
}, async (context) => {
  const lan = new Lan([undefined, undefined, undefined]);
  context.after(() => lan.remove());
  const [pi, newPi, laptop] = lan.hosts as [Host, Host, Host];
  const updateFolder = join(lan.folder, "update");
  keepPackage(updateFolder);
  pi.env = { WATERCOOLER_UPDATE_DATA: updateFolder };
  pi.start();

  await until("the Pi answers", () => pi.get("/v1/nodes/self/status") !== undefined);
  assert.equal(pi.send("POST", "/v1/administrators", NORA).status, "201");
  await pi.setOffice({ access: { visitors: "none" } });
  const tunnel = await openTunnel(context, laptop, pi);

  const program = join(lan.folder, "chromium");
  writeFileSync(program, `#!/bin/sh\nexec ip netns exec ${laptop.name} ${CHROMIUM} "$@"\n`, {
    mode: 0o755,
  });
  const browser = await launch({ program });
  context.after(() => browser.close());
  const page = await browser.newPage({ locale: "en-GB" });
  page.setDefaultTimeout(WAIT_MS_MAX);
  const click = (name: string) => page.getByRole("button", { name }).first().click();

  const requestedHosts = new Set<string>();
  page.on("request", (request) => requestedHosts.add(new URL(request.url()).host));
  page.on("websocket", (socket) => requestedHosts.add(new URL(socket.url()).host));
  await page.goto(`http://${TUNNEL}`);
  await click("Sign in");
  await sendPassword(page, NORA.name, NORA.password);
  await signedIn(page);

  await page.evaluate('location.hash = "#/add-pi"');
  await click("Create a join code");
  const source = page.getByLabel("Download Watercooler from");
  install(newPi, (await page.locator("code", { hasText: "curl" }).textContent()) ?? "");
  await until("the new Pi has joined", () =>
    pi.text("/v1/nodes").includes(`${newPi.address}:8080`),
  );

  // The page must not contact the other Pi outside the tunnel, because an attacker could respond
  // with the hash of their own package.
  await source.selectOption({ label: "pi-1" });
  await page.getByText("“pi-1” doesn't have an installation package").waitFor();
  await screenshot(page, "through-ssh");

  // An attacker could also cut the tunnel and impersonate a Pi, so the page must not fall back to a
  // Pi's direct address.
  tunnel.kill();
  await page.locator(".connection.lost").waitFor();
  assert.deepEqual([...requestedHosts], [TUNNEL]);

  const url = `http://${pi.address}:8080/foreign.js`;
  await assert.rejects(page.addScriptTag({ url }), /Content Security Policy/);
});
