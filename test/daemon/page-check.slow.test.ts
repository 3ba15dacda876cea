import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import test from "node:test";
import { promisify } from "node:util";

const MODULE = new URL("../../src/daemon/service/dashboard-check.ts", import.meta.url);

test("the health check contacts the Pi directly, even if the environment names a proxy", async (context) => {
  const server = createServer((_, response) => response.writeHead(500).end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => server.close());
  const { port } = server.address() as AddressInfo;

  // Node.js reads these variables only when it starts.
  const env = { NODE_USE_ENV_PROXY: "1", http_proxy: "http://127.0.0.1:9" };
  const script = `import("${MODULE}").then(({ checkPage }) =>
    checkPage([{ scheme: "http", host: "127.0.0.1", port: ${port} }], ""))`;
  const check = promisify(execFile)(process.execPath, ["--eval", script], { env });
  await assert.rejects(check, /GET \/ returned status 500/);
});
