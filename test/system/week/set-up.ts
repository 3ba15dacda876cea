import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { confirmRecoveryKey, fetchRecoveryKey } from "#api/client/access";
import { keyOfSeed } from "#api/client/keys";
import { keyOfPassword } from "#api/client/passwords";
import { DAY_MS } from "#base/time/time";
import { phoneChange } from "#office/people/changes";
import { modeChange } from "#office/thermostats/changes";
import { keptRootSeed } from "#trust/keys/root-key-file";
import { newJoinCode } from "#trust/members/changes";
import { KeyHolder } from "../../support/administrator.ts";
import { devicesOf } from "../../support/devices.ts";
import { officeChanges } from "../../support/office-changes.ts";
import { type Building, MOTION_PIN } from "./building.ts";
import { ZONE } from "./time.ts";

export const PASSWORD = "gravel otter plum sonnet kiosk";
const PHONE = "3c:22:fb:00:00:01";
const SELDOM = { update_interval: "30min" };
export const THERMOMETER = { platform: "w1", name: "thermometer", ...SELDOM };
export const MOTION = {
  platform: "gpio",
  name: "motion",
  kind: "motion",
  pin: MOTION_PIN,
  ...SELDOM,
};

/** On Sunday night, Nora installs four Pis and their devices, and prints the recovery key. */
export async function setUp(building: Building) {
  const { time } = building;
  const hall = await building.addPi("hall-pi", "hall");
  const lab = await building.addPi("lab-pi", "lab");
  const kitchen = await building.addPi("kitchen-pi", "kitchen");
  const meeting = await building.addPi("meeting-pi", "meeting");
  await hall.install("new");
  const root = new KeyHolder(keyOfSeed(keptRootSeed(hall.data) ?? assert.fail("no office")));
  const office = root.key.id;
  const owner = new KeyHolder(await keyOfPassword({ office, name: "Nora", password: PASSWORD }));
  await root.change(hall.url, [{ key: "owner", value: { name: "Nora", key: owner.key.id } }]);
  const session = await owner.session(hall.url);
  const paper = await fetchRecoveryKey(session);
  await confirmRecoveryKey(session);

  const joinCode = async (uses: number) => {
    const wish = { office, uses, endsMs: time.nowMs + DAY_MS };
    const { code, change } = newJoinCode(wish, randomBytes(16));
    await owner.change(hall.url, [change]);
    return `${code} ${hall.address}`;
  };
  const code = await joinCode(3);
  for (const pi of [lab, kitchen, meeting]) await pi.install(code);
  await time.pass(1);

  const address = await building.plugInHeater();
  const heater = { platform: "shelly", name: "heater", kind: "heating", address };
  const wireless = { platform: "bluetooth", room: "studio", ...SELDOM };
  const atWindow = { ...wireless, name: "window", mac: building.atWindow.mac };
  const atDoor = { ...wireless, name: "door", mac: building.atDoor.mac };
  const settings = {
    announce: [{ to: "webhook", url: await building.openChannel(), gets: ["alerts", "report"] }],
    neighbours: { probe: false },
    presence: { away_after: "90min" },
    office: { time_zone: ZONE },
  };
  building.phones.push(PHONE);
  await owner.change(hall.url, [
    ...devicesOf(hall, { sensors: [THERMOMETER, atWindow] }),
    ...devicesOf(kitchen, { sensors: [THERMOMETER, atDoor] }),
    ...devicesOf(meeting, { sensors: [THERMOMETER, MOTION] }),
    ...devicesOf(lab, { sensors: [THERMOMETER, MOTION], outputs: [heater] }),
    phoneChange(PHONE, "Nora", "12345678"),
    ...(await officeChanges(settings, (path) => session.send("GET", path))),
  ]);
  await time.pass(1);
  await owner.change(hall.url, [modeChange("lab", "heat")]);
  return { hall, lab, kitchen, meeting, owner, paper, joinCode };
}
