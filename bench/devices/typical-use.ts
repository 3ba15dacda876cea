// The features that a typical office uses besides its sensors. Each of them reads rooms, so a
// benchmark without them would not notice work that is done for them.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { WebSocket } from "ws";
import type { Pi } from "../service.ts";
import type { heatersIn } from "./office.ts";

/** This is the interval in deploy/prometheus/prometheus.yml. */
const SCRAPE_MS = 30_000;
const WEEKDAYS = ["monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday"];

/** Spreads the heaters over all Pis, and sets the temperatures of their thermostats. */
export async function addHeaters(
  pis: readonly Pi[],
  heaters: ReturnType<typeof heatersIn>,
): Promise<void> {
  // The result must not depend on the time of day at which the benchmark runs.
  const week = Object.fromEntries(WEEKDAYS.map((day) => [day, "00:00-23:59"]));
  await pis[0]?.setOffice({ week });

  for (const [at, { id, room, target }] of heaters.entries()) {
    const pi = pis[at % pis.length];
    const plug = { platform: "mqtt_switch", discovery_id: id, entity: "switch", has_cut_off: true };
    await pi?.send("PUT", `/v1/devices/${id}`, { ...plug, name: id, kind: "heating", room });
    await pi?.send("PATCH", `/v1/thermostats/${room}`, { mode: "heat", comfort: target });
  }
}

/** Adds a rule for stuffy air, and a webhook that receives alerts. */
export async function addAnnouncements(pi: Pi): Promise<void> {
  const webhook = createServer((_, response) => response.end());
  await once(webhook.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/hook`;

  const rule = { kind: "co2", above: 1_000, for: "5min", say: "Open a window." };
  await pi.send("PUT", "/v1/rules/stuffy", rule);
  await pi.setOffice({ notifications: { facilities: { to: "webhook", url } } });
}

/** Receives the live updates of all rooms, as a dashboard that shows its first page does. */
export async function openDashboard({ api }: Pi): Promise<void> {
  const socket = new WebSocket(`${api?.replace("http", "ws")}/v1/live`, "watercooler.v1");
  await once(socket, "message");
}

/** Fetches the metrics of every Pi now, and then as often as Prometheus would. */
export async function startScraping(pis: readonly Pi[]): Promise<void> {
  const scrapeAll = () => pis.map((pi) => pi.text("/metrics?scope=own"));
  await Promise.all(scrapeAll());

  // Later scrapes may fail, because the benchmark restarts Pis and cuts their power.
  setInterval(() => void Promise.allSettled(scrapeAll()), SCRAPE_MS).unref();
}
