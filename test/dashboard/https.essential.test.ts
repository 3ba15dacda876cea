import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import test from "node:test";
import type { TargetDocument } from "#office/rooms/schemas";
import { generateKeyPem, identityFromPem } from "#trust/keys/identity";
import { enrol } from "#trust/members/enrol";
import { OLIVIA } from "../support/administrator.ts";
import { BOX } from "../support/devices.ts";
import { freePorts, NodeProcess } from "../support/node-process.ts";
import { TARGET_RULE } from "../support/office-changes.ts";
import { opensslCertificate } from "../support/openssl-certificate.ts";
import { until } from "../support/until.ts";
import { launch, skip as noBrowser, WHOLE_CHROMIUM } from "./chromium.ts";
import { openSignInDialog, sendPassword, signedIn } from "./sign-in.ts";
import { noCertutil, trustCertificate } from "./trust-certificate.ts";

const skip = noBrowser || noCertutil;

test("a browser that trusts the certificate can use HTTPS, and others can't", {
  skip,
}, async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "watercooler-secure-"));
  const data = join(folder, "data");
  const root = identityFromPem(generateKeyPem());
  assert.ok(root.ok);
  enrol(data, root.value);
  const [meshPort = 0, port = 0] = await freePorts(2);
  const files = opensslCertificate(folder, "pi", 90);
  const node = new NodeProcess({
    name: "pi",
    data,
    meshPort,
    peerPorts: [],
    sensors: [],
    more: { api: { listen: "127.0.0.1:0", https: { listen: `127.0.0.1:${port}`, ...files } } },
  });

  // This flag stands in for the office's DNS server.
  const flags = ["--host-resolver-rules=MAP pi.office.example 127.0.0.1"];
  const [trusting, untrusting] = ["trusting", "strange"].map((name) => join(folder, name));
  const opened: { close(): Promise<void> }[] = [];
  context.after(async () => {
    for (const resource of opened) await resource.close();
    await node.end("SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  });
  const pageIn = async (home = "") => {
    mkdirSync(home, { recursive: true });
    const browser = await launch({ home, flags, program: WHOLE_CHROMIUM });
    opened.push(browser);
    return await (await browser.newContext()).newPage();
  };

  node.start();
  await until("the node answers", () => node.api !== undefined);
  trustCertificate(trusting ?? "", readFileSync(files.certificate_file, "utf8"), "C,,");
  const url = `https://pi.office.example:${port}/`;

  const warned = await pageIn(untrusting);
  await assert.rejects(warned.goto(url), /ERR_CERT_AUTHORITY_INVALID/);

  const page = await pageIn(trusting);
  const sockets: string[] = [];
  page.on("websocket", (socket) => sockets.push(socket.url()));
  await page.goto(url);
  await page.getByRole("status").filter({ hasText: "live" }).waitFor();
  assert.deepEqual([...new Set(sockets)], [`wss://pi.office.example:${port}/v1/live`]);
  assert.equal(await page.evaluate("isSecureContext"), true);

  // Use a separate tab, because Chromium shows its error page a moment later, which would interrupt
  // the next navigation.
  const otherTab = await page.context().newPage();
  const wrong = otherTab.goto(`https://localhost:${port}/`);
  await assert.rejects(
    wrong,
    /ERR_CERT_COMMON_NAME_INVALID/,
    "a name that is not in the certificate",
  );

  await node.addAdministrator();
  await node.change([...(await node.devices(BOX)), TARGET_RULE]);
  assert.equal(await node.push("box", 21), 202);
  await page.reload();
  await openSignInDialog(page);
  await page.getByLabel("Stay signed in").check();
  await sendPassword(page, OLIVIA.name, OLIVIA.password);
  await signedIn(page);

  const newTab = await page.context().newPage();
  await newTab.goto(url);
  await signedIn(newTab);
  await newTab.getByRole("button", { name: "Set target" }).click();
  const who = async () => (await node.get<TargetDocument>("/v1/targets/pi/temperature"))?.who;
  await until("the new tab has set the target", async () => (await who()) === OLIVIA.name);
});
