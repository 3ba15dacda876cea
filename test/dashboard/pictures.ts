// "npm run tool -- pictures": takes the README's screenshots of the real demo.
import { join } from "node:path";
import { Cli } from "../support/cli-harness.ts";
import { freePorts } from "../support/node-process.ts";
import { until } from "../support/until.ts";
import { launch, repository, WHOLE_CHROMIUM } from "./chromium.ts";

const LAPTOP = { width: 1_280, height: 830 };
const PHONE = { width: 390, height: 850 };
const WAIT_MS_MAX = 300_000;

const [port] = await freePorts(1);
const browser = await launch({ program: WHOLE_CHROMIUM });
const demo = new Cli(["demo", "--json", "--port", String(port)]);
try {
  const hasAnswered = () => demo.stdout.endsWith("\n}\n") || demo.child.exitCode !== null;
  await until("the demo starts", hasAnswered, WAIT_MS_MAX);
  if (demo.child.exitCode !== null) throw new Error(`The demo ended: ${demo.stderr}`);
  const { nodes } = JSON.parse(demo.stdout) as { nodes: readonly { api: string }[] };

  const page = await browser.newPage({ viewport: LAPTOP, locale: "en-GB" });
  page.setDefaultTimeout(WAIT_MS_MAX);
  const save = async (name: string) => {
    const path = join(repository(), "docs/images", `${name}.png`);
    await page.screenshot({ path, animations: "disabled" });
    console.log(`Wrote ${path}`);
  };
  const address = nodes[0]?.api ?? "";
  await page.goto(address);
  // Each room draws its last day, once this node has fetched it from the others.
  await page
    .locator(".sparkline svg")
    .nth(nodes.length - 1)
    .waitFor();
  await save("dashboard");

  await page.goto(`${address}/#/report`);
  await page.locator(".heat-map").first().waitFor();
  await save("report");

  await page.setViewportSize(PHONE);
  await page.goto(`${address}/#/room/lab`);
  await page.locator(".dial").waitFor();
  await save("room");
} finally {
  await browser.close();
  await demo.interrupt();
}
