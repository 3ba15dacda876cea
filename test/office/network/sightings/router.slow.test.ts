// Follows "Let a router report hosts" in docs/networks.md, in network namespaces. The phones are in
// a VLAN without a Pi, behind a Linux router.

import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import test, { type TestContext } from "node:test";
import { MINUTE_MS } from "#base/time/time";
import type { HostDocument } from "#office/network/schemas";
import type { PersonDocument } from "#office/people/schemas";
import { PROGRAM } from "../../../support/cli-harness.ts";
import { ip, Lan, lanMissing, PREFIX, SWITCH } from "../../../support/lan.ts";
import { inRepository } from "../../../support/repository.ts";
import { until } from "../../../support/until.ts";

const ROUTER = `${PREFIX}router`;
const PHONE = `${PREFIX}phone`;
const PHONE_MAC = "3c:22:fb:01:02:03";
const PHONE_IP = "192.168.20.7";
const PI_URL = "http://192.168.1.11:8080";
const SCRIPTS = inRepository("deploy/sightings");
/**
 * The only programs that the SNMP example may use. curl is left out, so that it has to use wget.
 */
const SNMP_TOOLS = "sh awk date grep mktemp ping rm sed sleep snmpwalk tr wget".split(" ");

const pathOf = (tool: string) => String(spawnSync("which", [tool]).stdout).trim();
const skip =
  lanMissing() ||
  ([...SNMP_TOOLS, "snmpd"].some((tool) => !pathOf(tool)) && "needs snmpd and wget");

/** Returns the guide's block of shell commands that contains `text`. */
function fromGuide(text: string): string {
  const blocks = readFileSync(inRepository("docs/networks.md"), "utf8").matchAll(
    /```sh\n(.*?)```/gs,
  );
  const found = [...blocks].find(([, block = ""]) => block.includes(text));
  return found?.[1] ?? assert.fail(`the guide has no command with ${text}`);
}

/** Runs commands in a namespace until the returned function is called, or the test ends. */
function runIn(context: TestContext, namespace: string, commands: string): () => void {
  const args = ["netns", "exec", namespace, "sh", "-c", commands];
  const child = spawn("ip", args, { cwd: SCRIPTS, detached: true, stdio: "ignore" });
  let isStopped = false;
  const stop = () => {
    // A killed group can be gone before Node.js reports the exit, so it is only killed once.
    if (isStopped) return;
    isStopped = true;

    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null) {
      process.kill(-child.pid, "SIGKILL");
    }
  };
  context.after(stop);
  return stop;
}

const ipIn = (namespace: string, words: string) => ip("-n", namespace, ...words.split(" "));

function connectRouterAndPhone(pi: string): void {
  for (const namespace of [ROUTER, PHONE]) {
    ip("netns", "add", namespace);
    ipIn(namespace, "link set lo up");
  }

  ipIn(SWITCH, `link add router type veth peer eth0 netns ${ROUTER}`);
  ipIn(SWITCH, "link set router master br0 up");
  ipIn(ROUTER, `link add br-phones type veth peer eth0 netns ${PHONE}`);
  ipIn(PHONE, `link set eth0 address ${PHONE_MAC}`);
  const addresses = [
    [pi, "eth0", "192.168.1.11"],
    [ROUTER, "eth0", "192.168.1.1"],
    // The guide's first Pi refuses connections here, so the script has to turn to the second one.
    [ROUTER, "eth0", "192.168.1.10"],
    [ROUTER, "br-phones", "192.168.20.1"],
    [PHONE, "eth0", PHONE_IP],
  ] as const;

  for (const [namespace, device, address] of addresses) {
    ipIn(namespace, `addr add ${address}/24 dev ${device}`);
    ipIn(namespace, `link set ${device} up`);
  }

  ipIn(pi, "route add default via 192.168.1.1");
  ipIn(PHONE, "route add default via 192.168.20.1");

  // Shorten the kernel's neighbour timeouts. The defaults would make the test a minute longer.
  const neighbours = "/proc/sys/net/ipv4/neigh/br-phones";
  const settings = [
    "echo 1 >/proc/sys/net/ipv4/ip_forward",
    `echo 0 >${neighbours}/delay_first_probe_time`,
    `echo 6000 >${neighbours}/base_reachable_time_ms`,
  ];
  ip("netns", "exec", ROUTER, "sh", "-ec", settings.join(";"));
  ip("netns", "exec", PHONE, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/icmp_echo_ignore_all");
}

test("the guide's scripts report the phones of a VLAN without a Pi", { skip }, async (context) => {
  const lan = new Lan([undefined]);
  context.after(() => lan.remove());
  const [pi = assert.fail()] = lan.hosts;
  connectRouterAndPhone(pi.name);
  pi.start();
  await pi.setOffice({ presence: { away_after: "10s" } });

  const onPi = (commands: string) => {
    const aliases = `sudo() { "$@"; }; watercooler() { "${process.execPath}" "${PROGRAM}" "$@"; }`;
    const args = ["netns", "exec", pi.name, "sh", "-c", `${aliases}\n${commands}`];
    const env = { ...process.env, STATE_DIRECTORY: pi.dataDir };
    return spawnSync("ip", args, { encoding: "utf8", env });
  };
  const onPhone = (method: string, path: string) => {
    const curl = ["curl", "-s", "-X", method, "-w", "%{http_code}", PI_URL + path];
    return String(execFileSync("ip", ["netns", "exec", PHONE, ...curl])).slice(-3);
  };
  const ana = () => pi.get<PersonDocument>("/v1/people/Ana");
  const hostOf = (mac: string) => pi.get<HostDocument>(`/v1/network/${mac}`);

  // One host left long ago, but still has its lease and its ARP entry. The phone has sent nothing.
  const leases = join(lan.folder, "leases");
  const leftMac = "3c:22:fb:09:09:09";
  const addStaleEntry = () =>
    ipIn(ROUTER, `neigh replace 192.168.20.9 lladdr ${leftMac} dev br-phones nud stale`);
  writeFileSync(leases, `0 ${PHONE_MAC} ${PHONE_IP} iPhone *\n0 ${leftMac} 192.168.20.9 left *\n`);
  addStaleEntry();

  const [token = ""] = /wct_\w+/.exec(onPi(fromGuide("tokens add Router")).stdout) ?? [];
  const onRouter = fromGuide("linux-hosts.sh").replace("=TOKEN", `=${token}`);
  const fastSettings = `export PAUSE=1 PROBE_WAIT=2 LEASES=${leases} TMPDIR=${lan.folder}\n`;
  const stopScript = runIn(context, ROUTER, fastSettings + onRouter.replaceAll("/root/", ""));
  await until("the phone is on the map", () => hostOf(PHONE_MAC)?.state === "here", MINUTE_MS);
  assert.equal(hostOf(PHONE_MAC)?.found?.name, "iPhone");
  assert.match(onPi(fromGuide("network reporters")).stdout, /Router +reporting +1 /);

  assert.equal(onPhone("GET", "/v1/me"), "401");
  assert.equal(onPi(fromGuide('access.networks "[192.168.20.')).status, 0);
  assert.equal(onPhone("GET", "/v1/me"), "200");
  assert.equal(onPhone("PUT", `/v1/people/Ana/hosts/${PHONE_MAC}`), "204");
  assert.deepEqual([ana()?.in, ana()?.hosts[0]?.reported_by], [true, ["Router"]]);

  ipIn(PHONE, "addr flush dev eth0");
  await until("Ana is away", () => ana()?.in === false);

  stopScript();
  await until("Ana is unknown", () => ana()?.reason === "reporter-silent");

  // Ana comes back, and the Pi now reads the router's table with SNMP.
  ipIn(PHONE, `addr add ${PHONE_IP}/24 dev eth0`);
  ipIn(PHONE, "route add default via 192.168.20.1");
  onPhone("GET", "/v1/health");
  addStaleEntry();
  const communities = join(lan.folder, "communities.conf");
  const views = [
    "public",
    "old default .1.3.6.1.2.1.4.22",
    "new default .1.3.6.1.2.1.4.35",
    "neither default .1.3.6.1.2.1.1",
  ];
  writeFileSync(communities, views.map((view) => `rocommunity ${view}\n`).join(""));
  const snmpd = `snmpd -f -C -c ${communities} udp:192.168.1.1:161`;
  runIn(context, ROUTER, `MIBS= SNMP_PERSISTENT_DIR=${lan.folder}/snmp ${snmpd}`);

  const tools = join(lan.folder, "tools");
  mkdirSync(tools);
  for (const tool of SNMP_TOOLS) symlinkSync(pathOf(tool), join(tools, tool));
  const variables = `export PATH=${tools} WATERCOOLER_URLS=${PI_URL} WATERCOOLER_TOKEN=${token}\n`;
  const stopSnmp = runIn(context, pi.name, fastSettings + variables + fromGuide("snmp-hosts.sh"));
  await until("Ana is in", () => ana()?.in === true, MINUTE_MS);
  assert.equal(hostOf(leftMac)?.mac, undefined, "a stale entry was reported");
  stopSnmp();

  const readAs = (community: string) =>
    onPi(`PROBE_WAIT=0 sh ${SCRIPTS}/snmp-hosts.sh 192.168.20. -v2c -c ${community} 192.168.1.1`);
  for (const table of ["old", "new"]) {
    await until(`the ${table} table is read`, () => readAs(table).stdout.includes(PHONE_IP));
  }
  const { status, stdout } = readAs("neither");
  assert.deepEqual([status, stdout], [1, ""]);

  const command = fromGuide("| watercooler network report");
  assert.match(onPi("false | watercooler network report").stderr, /The report was ignored/);
  assert.match(onPi(command).stdout, /Reported 1 host as "[^"]+"\.\n/);
  const withMistake = onPi(command.replace('echo "', 'printf "\\nnonsense\\n%s" "'));
  assert.match(withMistake.stdout, /Reported 1 host .* rejected 1 line\./);
  assert.deepEqual([withMistake.status, /line \d+/.exec(withMistake.stderr)?.[0]], [1, "line 2"]);
});
