// The screenshots in docs/images, and how to take each one.
import type { Page } from "playwright-core";
import { addTokens, showExampleInstaller, unplug } from "./scenes.ts";

export interface Picture {
  /** The name of its file in docs/images. A GIF shows the page while `film` runs. */
  readonly file: `${string}.${"png" | "gif"}`;
  /**
   * A visitor sees the demo as it is. Its administrator sees it without the controls that only the
   * demo has. The installer opens the setup link of a new Pi.
   */
  readonly reader: "visitor" | "administrator" | "installer";
  readonly path: string;
  readonly window: { readonly width: number; readonly height: number };
  /** Selectors that must all be visible before `prepare` runs. */
  readonly waitFor: readonly string[];
  readonly prepare?: (page: Page) => Promise<unknown>;
  /** The selector of the part to show. Default: the whole window. */
  readonly crop?: string;
  readonly film?: (page: Page) => Promise<void>;
}

/** The manual shows pictures 800 px wide, so the text in a much wider window would be too small. */
const laptop = (height: number) => ({ width: 1_024, height });
/** For wide tables and for layouts with several columns. */
const wideLaptop = (height: number) => ({ width: 1_280, height });
const PHONE = { width: 390, height: 850 };
const PAUSE_MS = 2_000;

/** Each of the five rooms draws its last day, once the Pi has fetched it from the others. */
const SPARKLINES = ".sparkline svg >> nth=4";
const THERMOSTAT = [".setpoint", ".chart canvas"];
const ALL_CONNECTED = "text=5 Pis, 7 connections";

const press = (page: Page, name: string) => page.getByRole("button", { name, exact: true }).click();
const fill = (page: Page, label: string, text: string) =>
  page.getByLabel(label, { exact: true }).first().fill(text);

/** They are taken in this order. Those that change the office come last. */
export const PICTURES: readonly Picture[] = [
  {
    file: "first-administrator.png",
    reader: "installer",
    path: "/",
    window: laptop(780),
    waitFor: ["role=dialog"],
    prepare: (page) => page.getByRole("dialog").getByLabel("Name").fill("Olivia"),
  },
  {
    file: "settings-hours.png",
    reader: "administrator",
    path: "/#/settings/hours",
    window: laptop(1_260),
    waitFor: [".office-settings"],
  },
  {
    file: "settings-rules.png",
    reader: "administrator",
    path: "/#/settings/rules",
    window: laptop(730),
    waitFor: [".office-settings .item"],
  },
  {
    file: "settings-notifications.png",
    reader: "administrator",
    path: "/#/settings/alerts",
    window: laptop(1_200),
    waitFor: [".office-settings .item"],
    async prepare(page) {
      // The demo's own destinations are addresses on this machine.
      const destinations = page.locator(".item summary");
      while ((await destinations.count()) > 0) {
        await destinations.first().click();
        await page.getByRole("button", { name: "Remove (webhook" }).first().click();
      }
      await press(page, "Add Microsoft Teams");
      await page.locator(".item").getByLabel("URL").fill("https://example.com/workflows/office");
      await page.getByLabel("weekly report").check();
    },
  },
  {
    file: "settings-mqtt.png",
    reader: "administrator",
    path: "/#/settings/integrations/mqtt",
    window: laptop(770),
    waitFor: [".office-settings details[open]"],
    async prepare(page) {
      await fill(page, "MQTT broker", "mqtt://192.0.2.101:1883");
      await fill(page, "Username", "watercooler");
    },
  },
  {
    file: "pins.png",
    reader: "administrator",
    path: "/#/devices/new/motion/motion",
    window: laptop(1_200),
    waitFor: [".add-device select"],
    async prepare(page) {
      await page.getByLabel("Pi", { exact: true }).selectOption({ label: "reception-pi" });
      await fill(page, "Name", "Motion by the door");
      await page.getByRole("radio", { name: /^pin 11 / }).check();
    },
    crop: ".add-device",
  },
  {
    file: "add-device.png",
    reader: "administrator",
    path: "/#/devices/new",
    window: wideLaptop(720),
    waitFor: [".new-device >> nth=2"],
  },
  {
    file: "devices.png",
    reader: "administrator",
    path: "/#/devices",
    window: wideLaptop(860),
    waitFor: [".new-device >> nth=2", ".data-row"],
  },
  {
    file: "history.png",
    reader: "visitor",
    path: "/#/compare",
    window: wideLaptop(620),
    waitFor: [".compare svg[preserveAspectRatio] >> nth=4"],
  },
  {
    file: "report.png",
    reader: "visitor",
    path: "/#/report",
    window: wideLaptop(860),
    waitFor: [".heat-map"],
  },
  {
    file: "network.png",
    reader: "administrator",
    path: "/#/network",
    window: wideLaptop(800),
    waitFor: [".data-row >> text=Printer"],
  },
  {
    file: "people.png",
    reader: "administrator",
    path: "/#/people",
    window: laptop(620),
    waitFor: [".data-row >> nth=4"],
  },
  {
    file: "dashboard.png",
    reader: "visitor",
    path: "/",
    window: wideLaptop(780),
    waitFor: [SPARKLINES, "text=All 5 Pis are in sync"],
    prepare: (page) => page.getByText(/^Status unknown for/).waitFor({ state: "detached" }),
  },
  {
    file: "thermostat.png",
    reader: "administrator",
    path: "/#/room/lab",
    window: wideLaptop(840),
    waitFor: THERMOSTAT,
  },
  { file: "room.png", reader: "visitor", path: "/#/room/lab", window: PHONE, waitFor: THERMOSTAT },
  {
    file: "wall.png",
    reader: "visitor",
    path: "/wall",
    window: { width: 1_280, height: 720 },
    // A room that shows a booking or an alert has no sparkline on the wall.
    waitFor: [".sparkline svg >> nth=2"],
  },
  {
    file: "door-sign.png",
    reader: "visitor",
    path: "/sign?room=meeting-room",
    window: { width: 960, height: 600 },
    waitFor: [".door-sign:not(.unknown)"],
  },
  {
    file: "pis.png",
    reader: "administrator",
    path: "/#/pis",
    window: laptop(1_000),
    waitFor: [ALL_CONNECTED],
  },
  {
    file: "add-pi.png",
    reader: "administrator",
    path: "/#/add-pi",
    window: laptop(660),
    waitFor: [".add-pi"],
    async prepare(page) {
      await showExampleInstaller(page);
      await press(page, "Create a join code");
      await page.locator("code", { hasText: "curl" }).waitFor();
    },
  },
  {
    file: "access.png",
    reader: "administrator",
    path: "/#/access",
    window: laptop(710),
    waitFor: [".access .data-row"],
    async prepare(page) {
      await addTokens(page);
      // The audit log is below the picture, and has the address of this computer.
      await page.route("**/v1/audit-log*", (route) => route.fulfill({ json: [] }));
      await page.reload();
      await page.locator(".data-row", { hasText: "Grafana" }).first().waitFor();
    },
  },
  {
    file: "split.gif",
    reader: "visitor",
    path: "/#/pis",
    window: { width: 1_280, height: 780 },
    waitFor: ["text=open-space-pi is controlling the lab's heater", ALL_CONNECTED],
    async film(page) {
      await page.waitForTimeout(2 * PAUSE_MS);
      await press(page, "Split the network in two");
      for (const half of [0, 1]) {
        await page.waitForTimeout(PAUSE_MS);
        await page.locator(".half-choices").nth(half).getByRole("button").nth(half).click();
      }

      await page.waitForTimeout(PAUSE_MS);
      await press(page, "Repair the network");
      await page.getByText("The most recent target won").waitFor();
      await page.getByText("All 5 Pis are in sync").waitFor();
      await page.waitForTimeout(PAUSE_MS);
    },
  },
  {
    file: "alerts.png",
    reader: "administrator",
    path: "/#/problems",
    window: laptop(620),
    waitFor: ["main .page-title"],
    async prepare(page) {
      // The film of the partition leaves a conflict behind.
      const keep = page.getByRole("button", { name: "Keep it as it is" });
      await keep.or(page.getByText("No alerts")).first().waitFor();
      if (await keep.isVisible()) await keep.click();

      await unplug(page, "open-space-pi");
      await page.locator(".alerts").getByText("open-space-pi is offline").waitFor();
    },
  },
];
