import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { checkSetting, problemsText } from "#office/settings/resolve";
import { ask, assertProblem, serve } from "../support/api-harness.ts";
import { folder } from "../support/cli-harness.ts";

const validationError = (key: string, item: string) =>
  problemsText(checkSetting(key, [item]).problems);

test("access.networks accepts an office's networks, but not the whole Internet", () => {
  const good = ["10.0.0.0/8", "10.8.0.21/24", "100.64.0.0/10", "130.83.0.0/16", "2001:db8::/48"];
  for (const network of [...good, "fd00::/8"])
    assert.equal(validationError("access.networks", network), "", network);

  const wide = ["0.0.0.0/0", "128.0.0.0/1", "10.0.0.0/7", "8.0.0.0/8", "::/0", "2000::/3"];
  for (const network of [...wide, "0.0.0.0/24", "127.0.0.0/24", "224.0.0.0/24", "::ffff:0:0/96"]) {
    assert.match(
      validationError("access.networks", network),
      /everyone on it gets visitor access/,
      network,
    );
  }

  for (const network of ["", "wifi", "10.8.0.0", "10.8.0.0/33", "10.8.0/24", "10.8.0.0/24/1"]) {
    assert.match(
      validationError("access.networks", network),
      /must be a network such as [^;]*$/,
      network,
    );
  }
});

test("access.host_names rejects URLs, ports, wildcards and malformed names", () => {
  for (const hostName of ["http://a.example", "a.example:80", "*.example", "*", "a..b", ""]) {
    assert.match(validationError("access.host_names", hostName), /a host name such as/, hostName);
  }
});

test("an unknown host name is refused until it is added to access.host_names", async (context) => {
  const { port, pi } = await serve(context);
  const open = (host: string) => ask(port, "/v1/nodes/self/status", { headers: { host } });
  assertProblem(await open("watercooler.example.com"), 421, /IP address.*access\.host_names/);

  await pi.setOffice({ access: { host_names: ["Watercooler.example.com"] } });
  assert.equal((await open("watercooler.example.com:8080")).status, 200);
  assert.equal((await open("www.watercooler.example.com")).status, 421);
});

test("websites in access.frame_origins may only embed the wall screen and door signs", async (context) => {
  for (const origin of ["*", "https://*.example", "a.example", "https://a.example; script-src *"]) {
    assert.match(
      validationError("access.frame_origins", origin),
      /the address of a website/,
      origin,
    );
  }

  const staticDir = folder(context);
  writeFileSync(join(staticDir, "index.html"), "<!doctype html>");
  const { port, pi } = await serve(context, { staticDir });
  const framingHeaders = async (path: string) => {
    const { headers } = await ask(port, path);
    const policy = /frame-ancestors ([^;]*)/.exec(String(headers["content-security-policy"]));
    return [policy?.[1], headers["x-frame-options"]];
  };

  assert.deepEqual(await framingHeaders("/wall"), ["'none'", "DENY"]);

  await pi.setOffice({ access: { frame_origins: ["https://intranet.example"] } });
  for (const path of ["/wall", "/sign?room=lab"]) {
    assert.deepEqual(await framingHeaders(path), ["https://intranet.example", undefined], path);
  }
  for (const path of ["/", "/index.html", "/v1/rooms"]) {
    assert.deepEqual(await framingHeaders(path), ["'none'", "DENY"], path);
  }
});
