// Follows the steps of "Open the dashboard from home" in docs/networks.md over a real WireGuard
// tunnel. The tunnel also has Tailscale addresses, so that it can stand in for a tailnet.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { hostname } from "node:os";
import test, { type TestContext } from "node:test";
import { programMissing, shellOn } from "../support/firewalls.ts";
import { type Host, Lan, lanMissing } from "../support/lan.ts";
import { until } from "../support/until.ts";

const skip = lanMissing() || programMissing("wg", "wireguard-go");

const MAGIC_NAME = `${hostname().toLowerCase().split(".")[0]}.tail1234.ts.net`;
/** Returns a host's addresses in the tunnel: Tailscale IPv4, Tailscale IPv6 and plain WireGuard. */
const addressesOf = ({ number }: Host) =>
  [`100.101.1.${number + 1}`, `fd7a:115c:a1e0::${number + 1}`, `10.200.0.${number + 1}`] as const;

/** Starts one end of the tunnel with wireguard-go, which doesn't need the kernel module. */
async function startTunnel(context: TestContext, host: Host) {
  const device = `wg${process.pid}-${host.number}`;
  const program = spawn("ip", ["netns", "exec", host.name, "wireguard-go", "-f", device], {
    stdio: "ignore",
    env: { ...process.env, WG_I_PREFER_BUGGY_USERSPACE_TO_POLISHED_KMOD: "1" },
  });
  context.after(() => program.kill());
  await until("WireGuard runs", () => existsSync(`/var/run/wireguard/${device}.sock`));

  const key = `${host.folder}/key-${host.number}`;
  const [tailnet, tailnetSix, plain] = addressesOf(host);
  const lines = [
    `umask 077; wg genkey >${key}; wg set ${device} private-key ${key} listen-port 51820`,
    `ip link set ${device} up`,
    ...[tailnet, tailnetSix, `${plain}/24`].map(
      (address) => `ip address add ${address} dev ${device}`,
    ),
    ...["100.64.0.0/10", "fd7a:115c:a1e0::/48"].map(
      (subnet) => `ip route add ${subnet} dev ${device}`,
    ),
    `wg pubkey <${key}`,
  ];
  return { device, publicKey: shellOn(host, lines.join("; ")).trim() };
}

test("people and Pis reach the office through a VPN", { skip }, async (context) => {
  const lan = new Lan([undefined, undefined]);
  context.after(() => lan.remove());
  const [pi, home] = lan.hosts as [Host, Host];
  home.readdress("198.51.100.2/24", "10.77.0.0/24");
  shellOn(pi, "ip route add 198.51.100.0/24 dev eth0");

  const piEnd = await startTunnel(context, pi);
  const homeEnd = await startTunnel(context, home);
  const everything = "allowed-ips 0.0.0.0/0,::/0";
  shellOn(pi, `wg set ${piEnd.device} peer ${homeEnd.publicKey} ${everything}`);
  const endpoint = `endpoint ${pi.address}:51820`;
  shellOn(home, `wg set ${homeEnd.device} peer ${piEnd.publicKey} ${everything} ${endpoint}`);

  const [tailnet4, tailnet6, wireGuard] = addressesOf(pi);
  const ask = (from: Host, address: string, ...headers: readonly string[]) => {
    const options = headers.map((header) => `-H '${header}'`).join(" ");
    return shellOn(
      from,
      `curl -si --noproxy '*' -m 20 ${options} 'http://${address}:8080/v1/people'`,
    );
  };

  pi.start();
  const { token } = await pi.request<{ token: string }>("POST", "/v1/tokens", {
    name: "Home",
    role: "view",
  });
  const bearer = `Authorization: Bearer ${token}`;

  await context.test("VPN clients aren't visitors, but can use a token", () => {
    for (const address of [tailnet4, `[${tailnet6}]`, wireGuard]) {
      assert.match(ask(home, address), /^HTTP\S+ 401.*sign in.*(?:VPN|outside the office)/s);
      assert.match(ask(home, address, bearer), /^HTTP\S+ 200/);
    }
    assert.doesNotMatch(pi.text("/v1/alerts"), /public-address-refused/);
  });

  await context.test("an Administer token needs no HTTPS through Tailscale", async () => {
    const admin = `Authorization: ${(await pi.createToken()).headers.authorization}`;
    for (const address of [tailnet4, `[${tailnet6}]`]) {
      assert.match(ask(home, address, admin), /^HTTP\S+ 200/);
    }
    // The Pi can't tell another VPN from an unencrypted network.
    assert.match(ask(home, wireGuard, admin), /^HTTP\S+ 403.*needs-encryption/s);
  });

  await context.test("the Pi's MagicDNS name works only through Tailscale", () => {
    const host = `Host: ${MAGIC_NAME}`;
    const served = "X-Forwarded-For: 100.101.1.2";
    assert.match(ask(home, tailnet4, host, bearer), /^HTTP\S+ 200/);
    assert.match(ask(pi, "127.0.0.1", host, served, bearer), /^HTTP\S+ 200/);
    assert.match(ask(pi, "127.0.0.1", host, served), /^HTTP\S+ 401.*through a proxy/s);

    const funnel = "Tailscale-Funnel-Request: ?1";
    assert.match(ask(pi, "127.0.0.1", host, served, funnel, bearer), /^HTTP\S+ 403.*Funnel/s);
    assert.match(ask(home, tailnet4, "Host: evil.tail1234.ts.net"), /^HTTP\S+ 421/);
    for (const address of [pi.address, "127.0.0.1"]) {
      assert.match(ask(pi, address, host), /^HTTP\S+ 421/);
    }
  });

  await context.test("a dashboard under a MagicDNS name can fail over to this Pi", () => {
    const isAllowed = (from: Host, address: string, scheme: string) => {
      const origin = `Origin: ${scheme}://pi-0.tail1234.ts.net:8080`;
      return /^access-control-allow-origin/im.test(ask(from, address, origin));
    };
    assert.equal(isAllowed(home, tailnet4, "http"), true);
    assert.equal(isAllowed(home, tailnet4, "https"), false);
    assert.equal(isAllowed(pi, pi.address, "http"), false);
  });

  const { code } = JSON.parse(pi.cli("pis", "add", "--json").stdout);
  const join = (address: string) => home.cli("join", code, address, "--config", home.configPath);

  await context.test("without the VPN, a script and a Pi learn why they are refused", () => {
    assert.match(ask(home, pi.address, bearer), /^HTTP\S+ 403.*198\.51\.100\.2, is public/s);
    assert.match(join(pi.address).stderr, /came from a public IP address. Connect through a VPN/);
  });

  await context.test(
    "a Pi joins through the VPN, and an alert reports that it is in another subnet",
    async () => {
      const joined = join(tailnet6);
      assert.equal(joined.status, 0, joined.stderr);
      home.membership = "own";
      home.start();

      const isNoticed = () => pi.text("/v1/alerts").includes("pi-in-other-subnet");
      await until("a notice names access.networks", isNoticed);
      await pi.setOffice({ access: { networks: ["10.77.0.0/24", "198.51.100.0/24"] } });
      await until("the notice ends", () => !isNoticed());
    },
  );
});
