import assert from "node:assert/strict";
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import test from "node:test";
import { Root } from "../support/administrator.ts";
import { assertFailed, folder, run, start, writeConfig } from "../support/cli-harness.ts";
import { freePorts } from "../support/node-process.ts";
import { opensslCertificate } from "../support/openssl-certificate.ts";
import { faultsOf } from "../support/problems.ts";
import { until } from "../support/until.ts";

function writeHttpsConfig(dir: string, https: object): string {
  return writeConfig(join(dir, "watercooler.yaml"), {
    data: join(dir, "data"),
    mesh: { listen: "127.0.0.1:0", discovery: "off" },
    api: { listen: "", https },
    neighbours: { read: false },
  });
}

/** Sends a GET request with a client that verifies the server's certificate against `ca`. */
function ask(port: number, ca: string, path: string, headers: Record<string, string> = {}) {
  return new Promise<{ readonly status: number; readonly body: string }>((resolve, reject) => {
    const target = { host: "127.0.0.1", servername: "pi.office.example", port, path };
    const call = request({ ...target, ca, headers, agent: false }, async (response) => {
      const body = Buffer.concat(await response.toArray()).toString();
      resolve({ status: response.statusCode ?? 0, body });
    });
    call.on("error", reject).end();
  });
}

test("a node serves HTTPS with its certificate, and reads it again on reload", async (context) => {
  const dir = folder(context);
  const [port = 0] = await freePorts(1);
  const files = opensslCertificate(dir, "old", 3);
  const config = writeHttpsConfig(dir, { listen: `127.0.0.1:${port}`, ...files });
  const node = start(context, ["up", "--config", config]);
  await until("the node", () => node.stdout.includes("https://"));
  const old = readFileSync(files.certificate_file, "utf8");

  // Only administrators can see the alerts about the certificate and the configuration.
  const admin = await new Root(join(dir, "data")).createToken(`http://127.0.0.1:${port}`);
  const alerts = async (ca: string) =>
    JSON.parse((await ask(port, ca, "/v1/alerts", { ...admin.headers })).body);
  const expiry = async (ca: string) => faultsOf(await alerts(ca), "certificate-expiring");
  assert.equal((await expiry(old)).length, 1);

  const statusAt = async (host: string) =>
    (await ask(port, old, "/v1/nodes/self/status", { host })).status;
  assert.equal(await statusAt("pi.office.example"), 200);
  assert.equal(await statusAt("any.lab.example"), 200);
  assert.equal(await statusAt("too.deep.lab.example"), 421);
  assert.equal(await statusAt("bank.example"), 421);

  const plainPage = {
    origin: `http://127.0.0.1:${port}`,
    connection: "Upgrade",
    upgrade: "websocket",
  };
  assert.equal((await ask(port, old, "/v1/live", plainPage)).status, 403);

  const args = ["rooms", "--node", `https://127.0.0.1:${port}`];
  const trusted = await run(args, { NODE_EXTRA_CA_CERTS: files.certificate_file });
  assert.equal(trusted.code, 0, trusted.stderr);
  assertFailed(await run(args), 69, /Can't verify the certificate.*NODE_EXTRA_CA_CERTS/);
  assertFailed(
    await run(["rooms", "--node", `http://127.0.0.1:${port}`]),
    1,
    /Start the address with https:/,
  );

  // A reload in the middle of a renewal must not stop the node.
  const renewed = opensslCertificate(dir, "new", 90);
  copyFileSync(renewed.certificate_file, files.certificate_file);
  node.child.kill("SIGHUP");
  await until("the refusal", () => /rejected: api.https: .* doesn't match/.test(node.stderr));
  assert.equal(faultsOf(await alerts(old), "configuration-refused").length, 1);

  copyFileSync(renewed.key_file, files.key_file);
  node.child.kill("SIGHUP");
  await until("the reload", () => node.stderr.includes("Reloaded the configuration"));
  assert.deepEqual(await expiry(readFileSync(renewed.certificate_file, "utf8")), []);
});

test("a missing, unreadable or mismatched certificate or key is a configuration error", async (context) => {
  const dir = folder(context);
  const files = opensslCertificate(dir, "pi", 90);
  const text = join(dir, "text");
  writeFileSync(text, "hello");

  for (const [command, wrong, expected] of [
    ["up", { certificate_file: join(dir, "none") }, /certificate_file: .*none does not exist/],
    ["doctor config", { key_file: dir }, /key_file: can't read .* \(EISDIR\)/],
    ["doctor config", { certificate_file: text }, /contains no certificate/],
    ["doctor config", { key_file: text }, /contains no unencrypted private key/],
    [
      "doctor config",
      { key_file: opensslCertificate(dir, "other", 90).key_file },
      /doesn't match the certificate in/,
    ],
  ] as const) {
    const config = writeHttpsConfig(dir, { ...files, ...wrong });
    assertFailed(await run([...command.split(" "), "--config", config]), 78, expected);
  }
});
