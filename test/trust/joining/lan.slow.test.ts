import assert from "node:assert/strict";
import test from "node:test";
import type { NodeDocument } from "#office/nodes/schemas";
import { type Host, ip, Lan, lanMissing } from "../../support/lan.ts";
import { until } from "../../support/until.ts";

/** The time limit for each step on a busy machine. */
const STEP_MS_MAX = 60_000;
const countKnownNodes = (host: Host) => host.get<NodeDocument[]>("/v1/nodes")?.length ?? 0;

test("on a LAN, a Pi never joins or merges by itself, and joins with one command", {
  skip: lanMissing(),
}, async (t) => {
  const lan = new Lan([undefined, undefined, undefined], { neighbours: { read: false } });
  const [first, late, alone] = lan.hosts as [Host, Host, Host];
  t.after(() => lan.remove());

  for (const host of [late, alone]) host.membership = "own";
  // Only the installed service waits for a network.
  late.env = { WATERCOOLER_INSTALLED: "yes" };
  ip("-n", late.name, "link", "set", "eth0", "down");
  alone.plug("br1");
  for (const host of lan.hosts) host.start();

  // Once the isolated Pi has created an office, the Pi without a network has waited longer than a
  // connected Pi would.
  await until(
    "the Pi that is cut off makes an office",
    () => countKnownNodes(alone) === 1,
    STEP_MS_MAX,
  );
  await until("the late one waits", () => /Waiting for a network/.test(late.log), STEP_MS_MAX);
  ip("-n", late.name, "link", "set", "eth0", "up");
  const asks = `To join the office at ${first.address}`;
  await until("it sees the office", () => late.log.includes(asks), STEP_MS_MAX);
  assert.doesNotMatch(late.log, /created a new office/);

  alone.plug("br0");
  const made = first.cli("pis", "add", "--json");
  assert.equal(made.status, 0, made.stderr);
  const { code } = JSON.parse(made.stdout) as { code: string };
  // Without an address, DNS-SD finds the office by the tag in the code.
  const joined = late.cli("join", code, "--config", late.configPath);
  assert.equal(joined.status, 0, joined.stderr);
  await until(
    "two Pis",
    () => countKnownNodes(first) === 2 && countKnownNodes(late) === 2,
    STEP_MS_MAX,
  );

  const warnsOfOtherOffice = () =>
    /another Watercooler office on this/.test(first.cli("status").stdout);
  await until("the office names the other one", warnsOfOtherOffice, STEP_MS_MAX);
  assert.equal(countKnownNodes(alone), 1);

  // The other office ceases to exist when its only Pi leaves it, so it no longer claims the name
  // either.
  await alone.kill("SIGKILL");
  const second = JSON.parse(first.cli("pis", "add", "--json").stdout) as { code: string };
  assert.equal(alone.cli("join", second.code, "--leave", "--config", alone.configPath).status, 0);
  alone.start();
  await until("the office forgets the other one", () => !warnsOfOtherOffice(), STEP_MS_MAX);
});
