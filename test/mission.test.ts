// A tour of Watercooler, and the first test to read. It runs three Pis as real processes of the
// built program. Only the sensors' chips and pins are emulated, and all traffic stays on loopback.

import { test } from "node:test";
import type { HostDocument } from "#office/network/schemas";
import type { PersonDocument } from "#office/people/schemas";
import type { RoomDocument } from "#office/rooms/schemas";
import { hasLoopbackMulticast } from "./support/loopback.ts";
import type { NodeProcess } from "./support/node-process.ts";
import { RealOffice } from "./support/real-office.ts";
import { until } from "./support/until.ts";

const PHONE = "00:00:5e:00:53:01";
const PRINTER = "00:00:5e:00:53:02";

test("three Pis find each other, agree on the office, and survive a crash", async (context) => {
  const discovery = (await hasLoopbackMulticast()) ? "mdns" : "peers";
  const office = RealOffice.empty(context);
  const motionSensor = { platform: "gpio", name: "pir", pin: 17, kind: "motion" };
  const all = await office.add(
    { name: "lab", discovery, sensors: [motionSensor] },
    { name: "kitchen", discovery, sensors: [] },
    { name: "hall", discovery, sensors: [] },
  );
  const [lab, kitchen, hall] = all;

  if (discovery === "mdns") {
    step("Three Pis start without each other's addresses, and find each other through mDNS.");
  } else {
    await context.test("discovery through mDNS", { skip: "this machine has no multicast" });
    step("Skipping discovery, because there is no multicast. Three Pis connect by address.");
  }
  lab.setBoard({ chips: ["bme280"], air: { temperature: 21.5 }, pins: { 17: 0 } });
  await Promise.all(all.map((pi) => pi.up()));
  await office.agreed();

  step("The lab's Pi finds a BME280 on its I2C bus. All Pis agree that it is 21.5 °C in the lab.");
  await untilAllSay(all, 21.5, (pi) => readLab(pi, "temperature"));

  step("The motion sensor on GPIO 17 goes high. All Pis agree that there is motion in the lab.");
  await untilAllSay(all, false, (pi) => readLab(pi, "motion"));
  lab.setBoard({ chips: ["bme280"], air: { temperature: 21.5 }, pins: { 17: 1 } });
  await untilAllSay(all, true, (pi) => readLab(pi, "motion"));

  step("Ana registers her phone, and the router reports it. All Pis agree that Ana is in.");
  await kitchen.send("PUT", `/v1/people/Ana/hosts/${PHONE}`);
  await reportHosts(hall, [`${PHONE} 192.0.2.10`, `${PRINTER} 192.0.2.20`]);
  await untilAllSay(all, "Ana", listWhoIsIn);

  step("All Pis agree that the printer's MAC address has the IP address 192.0.2.20.");
  await untilAllSay(all, "192.0.2.20", lookUpPrinter);

  step("The kitchen's Pi is killed. The other two accept a new target of 23 °C for the lab.");
  await kitchen.end("SIGKILL");
  await hall.send("PUT", "/v1/targets/lab/temperature", { value: 23 });
  await untilAllSay([lab, hall], 23, readLabTarget);

  step("The kitchen's Pi starts again, and catches up with the change that it missed.");
  await kitchen.up();
  await untilAllSay(all, 23, readLabTarget);
  await office.agreed();
});

function step(description: string): void {
  console.log(`          ${description}`);
}

/** Waits until each Pi gives the expected answer through its own API. */
async function untilAllSay(
  pis: readonly NodeProcess[],
  expected: unknown,
  ask: (pi: NodeProcess) => Promise<unknown>,
): Promise<void> {
  for (const pi of pis) {
    await until(`${pi.plan.name} says ${expected}`, async () => (await ask(pi)) === expected);
  }
}

async function readLab(pi: NodeProcess, kind: "temperature" | "motion") {
  const room = await pi.get<Partial<RoomDocument>>("/v1/rooms/lab");
  return room?.readings?.[kind]?.value;
}

async function readLabTarget(pi: NodeProcess) {
  const room = await pi.get<Partial<RoomDocument>>("/v1/rooms/lab");
  return room?.targets?.temperature?.value;
}

async function listWhoIsIn(pi: NodeProcess) {
  const people = await pi.get<PersonDocument[]>("/v1/people");
  return people?.flatMap((entry) => (entry.in ? entry.person : [])).join(", ");
}

async function lookUpPrinter(pi: NodeProcess) {
  const hosts = await pi.get<HostDocument[]>(`/v1/network?mac=${PRINTER}`);
  return hosts?.[0]?.ip;
}

/** Sends a list of hosts as a router does, because a scan would have to leave loopback. */
function reportHosts(pi: NodeProcess, sightings: readonly string[]) {
  return pi.send("POST", "/v1/network/sightings?reporter=Router", { sightings });
}
