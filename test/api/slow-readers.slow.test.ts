import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import test from "node:test";
import { fileURLToPath } from "node:url";
import { writeHistory } from "../support/generated-history.ts";
import { lanMissing } from "../support/lan.ts";
import { RealOffice } from "../support/real-office.ts";
import { until } from "../support/until.ts";

const ADDRESSES = 40;
const WEEK = "/v1/history/rooms?kind=temperature&from=-7d&step=11min";
const READERS = fileURLToPath(new URL("slow-readers.ts", import.meta.url));
const PEAK_MIB_MAX = 296;
/** Without small buffers, Linux would take over the whole response, which a LAN doesn't allow. */
const SMALL_BUFFERS = [
  "ip link set lo up mtu 1500",
  "echo 4096 8192 8192 > /proc/sys/net/ipv4/tcp_rmem",
  'exec "$@"',
].join(" && ");
const LAMP = { platform: "simulated_switch", id: "lamp", name: "lamp", kind: "light" };

function readPeakMib(pid: number | undefined): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Math.round(Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1_024);
}

test("slow readers with many addresses can't stop a Pi", { skip: lanMissing() }, async (t) => {
  const prefix = ["unshare", "--net", "sh", "-c", SMALL_BUFFERS, "sh"];
  const [pi] = await RealOffice.empty(t).add({ name: "lab", prefix, more: { actuators: [LAMP] } });
  const rooms = Array.from({ length: 60 }, (_, index) => `room-${index}`);
  await writeHistory(pi, { rooms, days: 7 });
  await pi.up();

  const command = [process.execPath, READERS, pi.api + WEEK, String(ADDRESSES)];
  const readers = spawn("nsenter", [`--target=${pi.pid}`, "--net", ...command]);
  t.after(() => readers.kill());
  const answers: string[] = [];
  createInterface(readers.stdout).on("line", (line) => answers.push(line));

  for (let count = 1; count <= 2 * ADDRESSES; count++) {
    await until(`${count} requests are answered`, () => answers.length >= count);
    assert.ok(pi.isRunning, pi.log);
    if (count % 10 !== 0) continue;

    const state = count % 20 === 0 ? "off" : "on";
    await pi.send("PUT", "/v1/actuators/lab/lamp", { state });
    await until(`the lamp is ${state}`, async () => {
      const lamp = await pi.get<{ state: string }>("/v1/actuators/lab/lamp");
      return lamp?.state === state;
    });
  }

  const peakMib = readPeakMib(pi.pid);
  t.diagnostic(`The Pi's memory peaked at ${peakMib} MiB.`);
  assert.deepEqual(new Set(answers), new Set(["HTTP/1.1 200"]));
  assert.ok(peakMib < PEAK_MIB_MAX);
  assert.equal((await pi.get<{ rooms: unknown[] }>(WEEK))?.rooms.length, rooms.length);
});
