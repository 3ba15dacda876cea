import type { TestContext } from "node:test";
import { RealOffice } from "../support/real-office.ts";
import { WAIT_MS_MAX } from "../support/until.ts";
import { WALL } from "./chromium.ts";
import { browser } from "./shared-browser.ts";

/** Starts a real Pi whose lab has a heater, and a sensor that reads 24 °C. */
export async function startLab(context: TestContext) {
  const office = RealOffice.empty(context);
  const [pi] = await office.add({ name: "lab-pi" });
  await pi.up();
  await pi.send("POST", "/v1/rooms", { name: "Studio" });
  const heater = { platform: "simulated_switch", kind: "heating", name: "Heater" };
  for (const device of [heater, { platform: "push", name: "Desk" }]) {
    await pi.send("POST", "/v1/devices", { ...device, room: "studio" });
  }
  await pi.send("PATCH", "/v1/thermostats/studio", { mode: "heat", comfort: 22 });
  await pi.send("PUT", "/v1/targets/studio/temperature", { value: 23 });
  await pi.send("POST", "/v1/readings", { sensor: "Desk", temperature: 24, humidity: 40 });

  const profile = await browser.newContext({ viewport: WALL, locale: "en-GB" });
  context.after(() => profile.close());
  profile.setDefaultTimeout(WAIT_MS_MAX);
  return { pi, profile, session: await office.addAdministrator() };
}

export type Lab = Awaited<ReturnType<typeof startLab>>;
