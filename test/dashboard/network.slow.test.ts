import assert from "node:assert/strict";
import test from "node:test";
import { networkFeature } from "#office/network/feature";
import type { HostDocument, SubnetDocument } from "#office/network/schemas";
import type { RegistrationDocument } from "#office/people/schemas";
import {
  accessibilityIssues,
  chooseInRow,
  openView,
  PHONE,
  screenshot,
  skip,
  tableRow,
  waitForText,
} from "./chromium.ts";
import { host } from "./fake-hosts.ts";
import { macOf, servePeople } from "./people-office.ts";
import { serveKitchen } from "./served-office.ts";
import { browser } from "./shared-browser.ts";
import { openPage } from "./six-rooms.ts";

const KNOWN = [
  host(1, { router: true, shared: true }),
  host(2, {
    node: "did:key:kitchen",
    node_name: "kitchen-pi",
    ips: ["10.0.0.2", "fd00:1234:5678:9abc:ba27:ebff:fe12:3456"],
  }),
  host(3, { person: "Ana", private_address: true, state: "unknown", reason: "no-pi" }),
  host(1_000, {
    name: "Printer",
    maker: "Brother Industries",
    watched: true,
    first_seen: "2026-11-21T09:00:00.000Z",
    new: true,
  }),
];

test("a visitor finds one of 1,000 hosts on a phone, and sees it go offline", {
  skip,
}, async (context) => {
  const { port, pi, refresh } = await serveKitchen(context);
  const network = pi.use(networkFeature);
  let hosts = [...KNOWN, ...Array.from({ length: 996 }, (_, index) => host(index + 4))];
  const subnet = { partly: false, nodes: ["did:key:kitchen-pi"], node_names: ["kitchen-pi"] };
  const subnets: readonly SubnetDocument[] = [
    {
      ...subnet,
      subnet: "10.0.0.0/22",
      state: "scanned",
      scanned_by: "did:key:kitchen-pi",
      scanned_by_name: "kitchen-pi",
    },
    {
      ...subnet,
      subnet: "10.7.0.0/24",
      state: "no-pi",
      scanned_by: null,
      scanned_by_name: null,
      nodes: ["did:key:hall-pi"],
      node_names: ["hall-pi"],
    },
  ];
  context.mock.method(network, "list", () => hosts);
  context.mock.method(network, "subnets", () => subnets);

  const { page, problems } = await openPage(browser, context, port, { viewport: PHONE });
  const rows = page.locator(".data-row");
  await page.goto(`http://127.0.0.1:${port}/#/network?show=unknown`);
  await page.getByText("100 of 996").waitFor();
  await page.getByRole("radio", { name: "All 1000" }).check();
  await page.getByText("100 of 1000").waitFor();
  await waitForText(
    page.locator(".subnets"),
    /Scanned by kitchen-pi.*power and network connections for hall-pi/,
  );
  await waitForText(
    tableRow(page, host(3).mac),
    /Unnamed.*Unknown: no Pi is online.*10\.0\.0\.3.*private address/,
  );
  assert.equal(await tableRow(page, "Ana").count(), 0);
  assert.doesNotMatch(`${await tableRow(page, "Router").textContent()}`, /shares its address/);
  assert.deepEqual(await accessibilityIssues(page), []);
  assert.equal(await page.evaluate("document.documentElement.scrollWidth"), PHONE.width);

  await page.getByRole("button", { name: "Actions for kitchen-pi" }).click();
  await page.locator(".menu-item").first().waitFor();
  assert.deepEqual(await page.locator(".menu-item").allTextContents(), ["Show details"]);
  await page.locator(".menu-item").click();
  await waitForText(page.getByRole("dialog"), /10\.0\.0\.2.*fd00:1234/);
  await page.keyboard.press("Escape");

  await page.getByRole("button", { name: "Show more" }).click();
  await rows.nth(199).waitFor();

  await page.getByLabel("Sort by").selectOption("-first-seen");
  await waitForText(rows.first(), /Printer.*New.*First seen/);

  await page.getByRole("searchbox").fill("brother");
  await waitForText(tableRow(page, "Printer"), /Alerts if offline.*Online.*10\.0\.3\.232/);
  assert.equal(await rows.count(), 1);

  hosts = hosts.map((entry) => (entry.watched ? { ...entry, state: "gone" } : entry));
  refresh("network");
  await waitForText(tableRow(page, "Printer"), /Offline · last seen/);
  await screenshot(page, "network-search");

  await openView(page, "Rooms");
  await page.getByRole("button", { name: "Search" }).click();
  await page.keyboard.type("10.0.2.25");
  await waitForText(page.getByRole("option").first(), /10\.0\.2\.25 · 3c:22:fb:00:02:19/);
  await page.keyboard.press("Enter");
  await waitForText(rows, /3c:22:fb:00:02:19/);
  assert.equal(await rows.count(), 1);
  assert.deepEqual(problems, []);
});

test("the note about a partly scanned subnet is visible without expanding anything", {
  skip,
}, async (context) => {
  const { port, pi } = await serveKitchen(context);
  const large = {
    subnet: "10.0.0.0/16",
    partly: true,
    nodes: ["did:key:pi"],
    node_names: ["pi"],
    scanned_by: "did:key:pi",
    scanned_by_name: "pi",
  };
  context.mock.method(pi.use(networkFeature), "subnets", () => [{ ...large, state: "scanned" }]);
  const { page } = await openPage(browser, context, port);
  await page.goto(`http://127.0.0.1:${port}/#/network`);
  await page.getByText("The subnet is too large to scan completely").waitFor();
});

test("the first scan shows its progress, and the number of hosts doesn't look final", {
  skip,
}, async (context) => {
  const { port, pi, refresh } = await serveKitchen(context);
  const scanned: SubnetDocument = {
    subnet: "10.0.0.0/24",
    state: "scanned",
    partly: false,
    nodes: ["did:key:hall"],
    node_names: ["hall-pi"],
    scanned_by: "did:key:hall",
    scanned_by_name: "hall-pi",
  };
  let subnet: SubnetDocument = { ...scanned, state: "first-scan", progress: 0.375 };
  context.mock.method(pi.use(networkFeature), "subnets", () => [subnet]);
  context.mock.method(pi.use(networkFeature), "list", () => KNOWN);

  const { page } = await openPage(browser, context, port);
  await page.goto(`http://127.0.0.1:${port}/#/network`);
  await page.getByRole("progressbar", { name: "37% scanned" }).waitFor();
  await page.getByText("4 hosts so far").waitFor();

  subnet = scanned;
  refresh("subnets");
  await page.getByRole("progressbar").waitFor({ state: "detached" });
  await page.getByText("4 hosts so far").waitFor({ state: "detached" });
});

test("an administrator names and watches a host, and assigns other hosts to people", {
  skip,
}, async (context) => {
  const { pi, registered, openAsAdministrator } = await servePeople(context, ["Ana"]);
  for (const number of [2, 3, 4]) pi.see(macOf(number), `192.0.2.10${number}`);
  const { page, problems } = await openAsAdministrator(browser);
  await openView(page, "Network");
  const row = (number: number) => tableRow(page, macOf(number));
  const dialog = page.getByRole("dialog");
  const press = (name: string) => dialog.getByRole("button", { name }).click();

  await chooseInRow(row(2), "Name and alerts");
  await page.getByLabel("Host name").fill("Printer ");
  await page.getByLabel("Watch this host").check();
  assert.deepEqual(await accessibilityIssues(page), []);
  await screenshot(page, "network-edit");
  await press("Save");
  await waitForText(row(2), /^Printer\s+Alerts if offline/);
  const [printer] = await pi.call<HostDocument[]>(`GET /v1/network?mac=${macOf(2)}`);
  assert.deepEqual([printer?.name, printer?.watched], ["Printer", true]);

  await row(2).getByRole("button", { name: "Actions for Printer" }).click();
  await row(2).getByText("Name and alerts").waitFor();
  assert.equal(await row(2).getByText("Assign to a person").count(), 0);
  await page.keyboard.press("Escape");

  for (const [number, typed, name] of [
    [3, "ana", "Ana"],
    [4, "Rui", "Rui"],
  ] as const) {
    await chooseInRow(row(number), "Assign to a person");
    await dialog.getByLabel("Person").fill(typed);
    await press("Assign to this person");
    await row(number).getByRole("rowheader", { name, exact: true }).waitFor();
  }
  const [phone] = await pi.call<RegistrationDocument[]>("GET /v1/people/Rui/hosts");
  assert.match(phone?.code ?? "", /^\d{8}$/);

  await chooseInRow(row(4), "Name this host");
  await dialog.getByText("Offline alerts aren't available").waitFor();
  assert.equal(await dialog.getByRole("checkbox").count(), 0);
  await press("Close");

  await chooseInRow(row(4), "Unassign from Rui");
  await press("Unassign from Rui");
  await row(4).getByRole("rowheader", { name: "Unnamed" }).waitFor();
  assert.deepEqual(registered(), [
    [macOf(1), "Ana"],
    [macOf(3), "Ana"],
  ]);
  assert.deepEqual(problems, []);
});

test("an administrator sees the hosts that a router reports, and removes the reporter", {
  skip,
}, async (context) => {
  const { pi, openAsAdministrator } = await servePeople(context, ["Ana"]);
  const report = (query: string, ...sightings: string[]) =>
    pi.call(`POST /v1/network/sightings?${query}`, { sightings });
  await report("reporter=Old+router&interval_s=1", `${macOf(1)} 10.20.0.7`);
  await report("reporter=Access+point", `${macOf(2)} 10.20.0.8 Label printer`);
  await pi.office.run(15_000);

  const { page, problems } = await openAsAdministrator(browser);
  await openView(page, "Network");
  await waitForText(tableRow(page, "Ana"), /stopped reporting/);
  await waitForText(tableRow(page, "Label printer"), /Detected name.*Online/);
  await chooseInRow(tableRow(page, "Label printer"), "Show details");
  await waitForText(page.getByRole("dialog"), /Name from the router.*Reported byAccess point/);
  await page.keyboard.press("Escape");
  assert.deepEqual(await accessibilityIssues(page), []);
  await screenshot(page, "network-reporters");

  const reporter = page.locator(".reporters li", { hasText: "Old router" });
  await reporter.getByRole("button", { name: "Remove" }).click();
  await reporter.waitFor({ state: "detached" });
  assert.deepEqual(problems, []);
});
