// Lets version 0.5.0 write the three folders again. Run it with the path of a built checkout of the
// commit 4c81a298: "node --import tsx test/daemon/older-office/save.ts CHECKOUT".

import { spawn } from "node:child_process";
import { cpSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { OLIVIA, TokenHolder } from "../../support/administrator.ts";
import { NodeProcess } from "../../support/node-process.ts";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { PI_NAMES, type PiName, planOf, SAVED } from "./office.ts";

const PROGRAM = join(process.argv[2] ?? "", "bin/watercooler.js");

class OldPi extends NodeProcess {
  override async up(): Promise<void> {
    const args = [PROGRAM, "up", "--config", this.prepare()];
    this.watch(spawn(process.execPath, args, { stdio: ["ignore", "ignore", "pipe"] }));
    await until("the Pi answers", async () => (await this.status("/v1/rooms")) === 200);
  }

  async addDevice(id: string, settings: object): Promise<void> {
    const { id: pi } = await this.send<{ id: string }>("GET", "/v1/node");
    await this.send("PUT", `/v1/devices/${id}`, {
      name: id,
      room: this.plan.name,
      pi,
      ...settings,
    });
  }
}

const office = new RealOffice();
const createPi = (name: PiName) => new OldPi({ ...planOf(name, office.folder), office });
const lab = createPi("lab");
const hall = createPi("hall");
const studio = createPi("studio");
office.nodes.push(lab, hall, studio);

/** Two thermostats are on without a mode, and the one in the hall has never been used. */
async function addHeaters(): Promise<void> {
  for (const pi of [lab, hall, studio]) {
    await pi.addDevice(`${pi.plan.name}-heater`, { platform: "relay", kind: "heating", pin: 17 });
  }
  await lab.send("PATCH", "/v1/thermostats/lab", { comfort: 22 });
  await studio.send("PATCH", "/v1/thermostats/studio", { comfort: 20 });
}

async function chooseSensor(): Promise<void> {
  for (const sensor of ["desk", "radiator"]) {
    await studio.addDevice(sensor, { platform: "push" });
    await until(`${sensor} takes a reading`, async () => (await studio.push(sensor, 24)) === 202);
  }
  await studio.send("PUT", "/v1/chosen-sensors/studio/temperature", { sensor: "desk" });
}

/** Removes an administrator but keeps their token "Script", which has created the token "Wall". */
async function keepToken(): Promise<void> {
  const api = lab.api ?? "";
  await lab.send("POST", "/v1/administrators", OLIVIA);
  const ben = { name: "Ben", password: "gravel otter plum sonnet" };
  const { id } = await lab.send<{ id: string }>("POST", "/v1/administrators", ben);
  const session = await lab.send<{ token: string }>("POST", "/v1/sessions", ben);

  const signedIn = new TokenHolder(session.token);
  await signedIn.createToken(api, { name: "Forgotten", role: "view" });
  const wanted = { name: "Script", role: "admin" };
  const script = await signedIn.send<Record<string, string>>(api, "POST", "/v1/tokens", wanted);
  await new TokenHolder(script.token ?? "").createToken(api, { name: "Wall", role: "view" });
  await lab.send("DELETE", `/v1/administrators/${id}?keep=${script.id}`);
}

/** One Pi deletes a device while another edits it. In version 0.5.0, the edit won. */
async function editDeletedDevice(): Promise<void> {
  await hall.addDevice("door", { platform: "push" });
  await office.agreed();
  for (const pi of [hall, studio]) await pi.end("SIGTERM");
  await lab.send("DELETE", "/v1/devices/door");
  await lab.end("SIGTERM");

  await hall.up();
  await hall.addDevice("door", { platform: "push", name: "Front door" });
  for (const pi of [lab, studio]) await pi.up();
}

try {
  for (const pi of [lab, hall, studio]) await pi.up();
  await office.agreed();
  await addHeaters();
  await chooseSensor();
  await keepToken();
  // No rule gives advice, so nothing is ever sent to this address.
  const hook = { to: "webhook", url: "https://hooks.invalid/office", events: ["advice"] };
  await hall.send("PATCH", "/v1/settings", { notifications: { hook } });
  await editDeletedDevice();
  await office.agreed();
  for (const pi of office.nodes) await pi.end("SIGTERM");

  for (const name of PI_NAMES) {
    rmSync(join(SAVED, name), { recursive: true, force: true });
    mkdirSync(join(SAVED, name));
    for (const file of ["identity.crt", "identity.pem", "membership.json", "state.db"]) {
      cpSync(join(office.folder, name, file), join(SAVED, name, file));
    }
  }
} finally {
  await office.remove();
}
