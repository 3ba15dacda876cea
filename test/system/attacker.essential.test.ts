import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { join } from "node:path";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { HostDocument } from "#office/network/schemas";
import type { NodeDocument } from "#office/nodes/schemas";
import { phoneChange } from "#office/people/changes";
import type { ReadingDocument, TargetDocument } from "#office/rooms/schemas";
import { OLIVIA } from "../support/administrator.ts";
import { Lan, lanMissing } from "../support/lan.ts";
import { until } from "../support/until.ts";
import { Capture, captureMissing, framesOf, streamsTo } from "./capture.ts";

const SCRIPT = fileURLToPath(new URL("./attacker-script.ts", import.meta.url));
const PERSON = "Zacharias Quillfeather";
/** An unusual name, so that a search of any data can't match it by chance. */
const FAMILY_NAME = "Quillfeather";
const MAC = "3c:22:fb:0a:0b:0c";
const START_MS_MAX = 60_000;
const PLAY_MS_MAX = 120_000;
const skip = lanMissing() || captureMissing();

/**
 * The result of one attack, as the attacker's script prints it. `holds` means that the attack
 * failed.
 */
interface Attempt {
  readonly what: string;
  readonly holds: boolean;
  readonly seen: string;
}

const HEATER = {
  platform: "simulated_switch",
  name: "heater",
  kind: "heating",
  min_off_time: "0s",
};

test("an attacker on the LAN can't read names or change anything", {
  skip,
}, async (t) => {
  const lan = new Lan([undefined, undefined, undefined], {
    neighbours: { read: false },
  });
  const [a, b, attacker] = lan.hosts;
  assert.ok(a && b && attacker);
  const capture = new Capture(lan.switchName, join(lan.folder, "capture"));
  t.after(async () => {
    await capture.stop();
    await lan.remove();
  });
  await capture.start();

  a.start();
  await a.setOffice({ access: { visitors: "none" } });

  // The person is an administrator, has a phone and a token, sets a target and switches the heater.
  await a.addAdministrator({ ...OLIVIA, name: PERSON });
  const { token } = await a.createToken({ name: PERSON, role: "use" });
  await a.change([phoneChange(MAC, PERSON), ...a.devices({ actuators: [HEATER] })]);
  await until("it has the heater", () => a.text("/v1/actuators").includes("heater"));

  const withToken = (...words: string[]) => {
    const { status, stderr } = a.cli(...words, `--token=${token}`);
    assert.equal(status, 0, stderr);
  };
  withToken("targets", "set", "room-0", "temperature", "21");
  withToken("thermostats", "set", "room-0", "mode", "heat");
  withToken("actuators", "switch", "room-0", "heater", "on");
  for (const path of ["/v1/rooms", "/v1/actuators", "/v1/actuators/room-0/heater/events"]) {
    await until(`${path} names the person`, () => a.text(path).includes(PERSON));
  }

  // The capture contains all steps of the second node's join: discovery, TLS, hello and the whole
  // state.
  b.start();
  const knows = () => JSON.stringify(b.get("/v1/people") ?? "").includes(PERSON);
  await until("the second node knows the person", knows, START_MS_MAX);

  const state = () => ({
    people: a.get("/v1/people"),
    // The attacker's wrong passwords are meant to be recorded.
    auditLog: a
      .get<{ key: string }[]>("/v1/audit-log")
      ?.filter(({ key }) => key !== "action/failed-sign-in"),
    sessions: a.get("/v1/sessions"),
    target: a.get<TargetDocument>("/v1/targets/room-0/temperature")?.value,
    nodes: (a.get<{ id: string }[]>("/v1/nodes") ?? []).map(({ id }) => id).sort(),
    // Times are left out, because they change by themselves.
    pis: (a.get<NodeDocument[]>("/v1/nodes") ?? []).map(({ name, room, version, addresses }) =>
      [name, room, version, ...addresses].join(" "),
    ),
    readings: (a.get<ReadingDocument[]>("/v1/readings") ?? []).map(({ sensor, kind, value }) =>
      [sensor, kind, value].join(" "),
    ),
    hosts: (a.get<HostDocument[]>("/v1/network") ?? []).map(({ mac, ips }) => [mac, ...ips]),
  });
  const before = state();
  assert.deepEqual([before.target, before.nodes.length], [21, 2]);

  await a.saveCertificate();
  const command = ["netns", "exec", attacker.name, process.execPath, SCRIPT];
  const args = [...command, a.address, capture.path, FAMILY_NAME, MAC];
  const { stdout } = await promisify(execFile)("ip", args, { timeout: PLAY_MS_MAX });
  const attempts = stdout
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line) as Attempt);

  assert.deepEqual(
    attempts.filter(({ holds }) => !holds),
    [],
  );
  assert.ok(attempts.length >= 12, `${attempts.length} tries`);
  assert.deepEqual(state(), before);
  assert.ok(a.isRunning && b.isRunning);

  await capture.stop();
  const captured = capture.bytes();
  // The capture works: it contains the nodes' TLS connections and their announcements.
  assert.ok(streamsTo(captured, 7946).length > 0);
  assert.ok(captured.includes("_watercooler"));
  for (const text of [PERSON, FAMILY_NAME, FAMILY_NAME.toLowerCase()]) {
    for (const encoding of ["utf8", "utf16le"] as const) {
      assert.ok(!captured.includes(Buffer.from(text, encoding)), `${text} as ${encoding}`);
    }
  }
  t.diagnostic(`${attempts.length} attempts, ${[...framesOf(captured)].length} recorded packets`);
});
