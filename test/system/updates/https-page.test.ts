// If a Pi only serves HTTPS, on a custom port, its health check must look for the dashboard there.

import assert from "node:assert/strict";
import test from "node:test";
import { startReleases } from "./container.ts";
import { freshPi } from "./installed-office.ts";
import { removePageFiles } from "./releases.ts";
import { setHealthCheck, update } from "./updated-pi.ts";

const CONFIG = `api:
  listen: ""
  https:
    listen: "[::]:9443"
    certificate_file: /etc/watercooler/cert.pem
    key_file: /etc/watercooler/key.pem
`;

test("an HTTPS-only Pi rolls back a build without a dashboard, and keeps a good build", async (t) => {
  const source = await startReleases();
  t.after(() => source.stop());
  await source.publish(await source.variant("1.1"));

  const pi = await freshPi(t, "lab-pi");
  await setHealthCheck(pi, 40);
  await pi.shell(`curl -fsSL ${source.url}/install.sh | sh`);
  pi.write("/etc/watercooler/watercooler.yaml", CONFIG);
  await pi.shell(`cd /etc/watercooler
    openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=pi.example -keyout key.pem -out cert.pem
    chown watercooler key.pem
    systemctl restart watercooler`);
  await source.publish(await source.variant("1.2", removePageFiles), await source.variant("1.3"));

  const broken = await update(pi, "1.2");
  assert.equal(broken.outcome, "rolled_back");
  assert.equal(broken.reason, "no_page");
  assert.match(broken.log.join("\n"), /returned status 404/);

  const good = await update(pi, "1.3");
  assert.equal(good.outcome, "updated", good.log.join("\n"));
});
