import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import test from "node:test";
import { completeConfig } from "#config/config";
import type { Finding } from "#doctor/finding";
import { checkFirewall } from "#doctor/firewall/check";
import { DROP_CONNECTIONS, programMissing, shellOn } from "../support/firewalls.ts";
import { type Host, Lan, lanMissing } from "../support/lan.ts";
import { until } from "../support/until.ts";

const skip = lanMissing() || programMissing("nft", "iptables", "ufw", "socat");

const nft = (rules: string, table = "filter") =>
  `nft -f - <<'END'\ntable inet ${table} {\n${rules}\n}\nEND`;
const input = (policy: string, ...rules: string[]) =>
  `chain input { type filter hook input priority 0; policy ${policy};\n${rules.join("\n")}\n}`;
const iptables = (...rules: string[]) => rules.map((rule) => `iptables ${rule}`).join("; ");
const MDNS = "udp dport 5353 accept";
const PORTS = [80, 7946, 8080];

/** Rules, and the TCP ports that they block. */
const FIREWALLS: Readonly<Record<string, readonly [rules: string, blocked: readonly number[]]>> = {
  "Debian's empty nftables": [nft(input("accept")), []],
  "Docker and Tailscale": [
    iptables(
      "-P FORWARD DROP",
      "-N ts-input",
      "-A INPUT -j ts-input",
      "-A ts-input -s 100.101.1.11/32 -i lo -j ACCEPT",
      "-A ts-input -s 100.115.92.0/23 ! -i tailscale0 -j RETURN",
      "-A ts-input -s 100.64.0.0/10 ! -i tailscale0 -j DROP",
      "-A ts-input -i tailscale0 -j ACCEPT",
    ),
    [],
  ],
  "a list of banned hosts": [
    nft(
      `set banned { type ipv4_addr; elements = { 10.77.0.99 } }\n` +
        input("accept", "ip saddr @banned drop", "tcp dport 8080 limit rate over 900/second drop"),
    ),
    [],
  ],
  "one rule for all connections": [DROP_CONNECTIONS, PORTS],
  "a set, a range and a verdict map": [
    nft(
      "set open { type inet_service; flags interval; elements = { 22, 7000-8000 } }\n" +
        input(
          "drop",
          "ct state vmap { established : accept, invalid : drop }",
          "iif lo accept",
          "tcp dport @open counter accept",
        ),
    ),
    [80, 8080],
  ],
  "ports that are open for the subnet": [
    nft(input("drop", MDNS, "ip saddr 10.0.0.0/8 tcp dport { 80, 7946, 8080 } accept")),
    [],
  ],
  "ports that are open for the VPN only": [
    nft(input("drop", MDNS, 'iifname "wg*" accept', "ip saddr 100.64.0.0/10 accept")),
    PORTS,
  ],
  "iptables with a final rejection": [
    iptables(
      "-A INPUT -m state --state RELATED,ESTABLISHED -j ACCEPT",
      '-A INPUT -p tcp --dport 80 -m comment --comment "web -j DROP" -j ACCEPT',
      "-A INPUT -j LOG",
      "-A INPUT -p tcp --syn -j REJECT",
    ),
    [7946, 8080],
  ],
  ufw: ["ufw --force enable; ufw limit 7946/tcp", [80, 8080]],
};

const ZONES = nft(
  [
    "chain public { tcp dport 22 ct state { new, untracked } accept\nreject\n}",
    'chain zones { iifname "eth0" goto public\n}',
    input("accept", "ct status dnat accept", 'iifname "lo" accept', "jump zones", "reject"),
  ].join("\n"),
  "firewalld",
);

test("doctor names the ports that a firewall really blocks, and its command opens them", {
  skip,
}, async (context) => {
  const lan = new Lan([undefined, undefined]);
  context.after(() => lan.remove());
  const [pi, laptop] = lan.hosts as [Host, Host];
  for (const port of PORTS) {
    const listen = ["socat", `TCP-LISTEN:${port},fork,reuseaddr`, "/dev/null"];
    const server = spawn("ip", ["netns", "exec", pi.name, ...listen], { stdio: "ignore" });
    context.after(() => server.kill());
  }

  const environment = { env: { WATERCOOLER_INSTALLED: "yes" }, hostname: "lab-pi", homedir: "" };
  const run = async (...words: readonly string[]) => shellOn(pi, words.join(" "));
  const networks = [{ device: "eth0", subnet: `${pi.address}/24` }];
  const warning = async () => {
    const findings = await checkFirewall(completeConfig({}, environment), run, networks);
    return findings.find(({ state }) => state !== "ok");
  };
  const isOpen = (port: number) => {
    const attempt = `socat -u /dev/null TCP:${pi.address}:${port},connect-timeout=0.2 2>&1`;
    return shellOn(laptop, `${attempt} || true`) === "";
  };
  const untilOpen = (ports: readonly number[]) =>
    until(`the ports ${ports} are open`, () => ports.every(isOpen));
  await untilOpen(PORTS);

  for (const [name, [rules, blocked]] of Object.entries(FIREWALLS)) {
    await context.test(name, async () => {
      shellOn(pi, `nft flush ruleset; ${rules}`);
      await untilOpen(PORTS.filter((port) => !blocked.includes(port)));
      assert.deepEqual(blocked.filter(isOpen), []);

      const found = await warning();
      assert.equal(
        /TCP ports? ([\d, ]+) /.exec(found?.message ?? "")?.[1] ?? "",
        blocked.join(", "),
      );
      if (found === undefined) return;

      shellOn(pi, commandOf(found));
      assert.equal(await warning(), undefined);
      await untilOpen(PORTS);
    });
  }

  await context.test("the guide shows the command that doctor suggests for ufw", async () => {
    shellOn(pi, "ufw --force reset; ufw --force enable");
    const command = commandOf((await warning()) ?? assert.fail());
    assert.ok(readFileSync("docs/networks.md", "utf8").includes(command), command);
  });

  await context.test("firewalld gets its own command", async () => {
    shellOn(pi, `nft flush ruleset; ${ZONES}`);
    assert.match((await warning())?.fix ?? "", /firewall-cmd --permanent .*=7946\/tcp.*--reload/);
  });
});

test("the doctor command warns about a firewall that blocks ports", { skip }, (context) => {
  const lan = new Lan([undefined]);
  context.after(() => lan.remove());
  const [pi] = lan.hosts as [Host];
  shellOn(pi, DROP_CONNECTIONS);

  const { stdout } = pi.cli("doctor", "--config", pi.configPath);
  assert.match(stdout, /^warn +firewall .*7946, 8080 on eth0.*: sudo nft insert rule inet guard/m);
});

function commandOf({ fix = "" }: Finding): string {
  return fix.replace(/ \(to keep this rule .*/, "");
}
