import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import test from "node:test";
import { OLIVIA } from "../support/administrator.ts";
import { type Host, HTTPS_URL, ip, Lan, lanMissing } from "../support/lan.ts";

const PI_IPV6 = "fd00:9::1";
/** Five guesses are free, and another is allowed every ten seconds. */
const GUESSES_MAX = 30;

function addIpv6({ name }: Host, address: string): void {
  ip("-n", name, "addr", "add", `${address}/64`, "dev", "eth0", "nodad");
}

/** Signs in with curl at the Pi's URL `api`, and returns the HTTP status. */
function signIn(from: Host, api: string, account: object, options: readonly string[]): number {
  const body = JSON.stringify(account);
  const curl = ["curl", "-s", "--noproxy", "*", "-w", "%{http_code}", "-o", "/dev/null"];
  const request = ["-H", "Content-Type: application/json", "-d", body, `${api}/v1/sessions`];
  return Number(
    spawnSync("ip", ["netns", "exec", from.name, ...curl, ...options, ...request]).stdout,
  );
}

/** Guesses for a single account would be slowed down so much that the limit is hardly reached. */
function guessAccount(count: number): object {
  return { name: `User ${count}`, password: "a wrong guess" };
}

function guessUntilRefused(guess: (count: number) => number): void {
  for (let count = 0; guess(count) !== 429; count++) {
    assert.ok(count < GUESSES_MAX, "The guesses are never refused.");
  }
}

test("someone who guesses passwords only locks out their own computer", {
  skip: lanMissing(),
}, async (context) => {
  const lan = new Lan([undefined, undefined, undefined]);
  context.after(() => lan.remove());
  const [pi, laptop, colleague] = lan.hosts as [Host, Host, Host];
  addIpv6(pi, PI_IPV6);
  addIpv6(colleague, "fd00:9::3");
  pi.start();
  await pi.addAdministrator();
  await pi.saveCertificate();

  await context.test("with a new IPv6 address for each guess", () => {
    const overIpv6 = pi.httpsOptions(`[${PI_IPV6}]`);
    guessUntilRefused((count) => {
      const address = `fd00:9::a:${count}`;
      addIpv6(laptop, address);
      return signIn(laptop, HTTPS_URL, guessAccount(count), [...overIpv6, "--interface", address]);
    });

    assert.equal(signIn(colleague, HTTPS_URL, OLIVIA, overIpv6), 201);
  });

  await context.test("behind a trusted proxy on another machine", async () => {
    await pi.setOffice({ access: { trusted_proxies: [laptop.address] } });
    const forward = (client: string, account: object) =>
      signIn(laptop, `http://${pi.address}:8080`, account, ["-H", `X-Forwarded-For: ${client}`]);

    guessUntilRefused((count) => forward("10.8.0.66", guessAccount(count)));

    assert.equal(forward("10.8.0.21", OLIVIA), 201);
  });
});
