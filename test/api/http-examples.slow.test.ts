import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { promisify } from "node:util";
import { ROOT } from "../support/repository.ts";
import { documentedNode } from "./documented-node.ts";

const page = readFileSync(join(ROOT, "docs/http.md"), "utf8");
const METHODS = ["POST", "PUT", "GET", "DELETE"];

interface Description {
  readonly paths: Readonly<Record<string, Readonly<Record<string, object>>>>;
}

test("the page of the HTTP API has every request that a node answers, with an example", async (context) => {
  const { url, socket, secret } = await documentedNode(context);
  const { paths } = (await (await fetch(`${url}/openapi.json`)).json()) as Description;
  const described = Object.entries(paths).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => `${method.toUpperCase()} ${path}`),
  );
  const sections = page.split(/^### /m).filter((text) => /^[A-Z]+ \//.test(text));
  const examples = sections.map((text) => {
    const [, command = ""] = /^ {4}(?:sudo )?(curl .*)$/m.exec(text) ?? [];
    const [request = ""] = text.split("\n");
    return {
      request,
      command: command
        .replace(/http:\/\/127.0.0.1:8080|https:\/\/calendar.example/g, url)
        .replace("$SECRET", secret)
        .replace(/\S+\.sock/, socket),
    };
  });
  assert.deepEqual(examples.map(({ request }) => request).sort(), described.sort());
  for (const [path, methods] of Object.entries(paths)) {
    const filled = path.replaceAll(/\{\w+\}/g, "x");
    const { headers } = await fetch(url + filled, { method: "OPTIONS" });
    const allowed = (headers.get("allow") ?? "").split(", ").filter((one) => one !== "HEAD");
    const known = Object.keys(methods).map((method) => method.toUpperCase());
    assert.deepEqual(allowed.sort(), known.sort(), path);
  }

  const rank = ({ request }: { readonly request: string }) =>
    METHODS.indexOf(request.split(" ")[0] ?? "");
  for (const { request, command } of examples.sort((one, other) => rank(one) - rank(other))) {
    if (command === "") continue;
    const { status, body } = await run(command);
    // These examples name things that this node does not have.
    const wanted = /\{(id|pi|name|sha256)\}|\/v1\/(me|me\/request|recovery-key)$/.test(request)
      ? 404
      : 200;
    if (request === "GET /v1/live") assert.equal(status, 426);
    else if (request === "POST /v1/calendars/check") assert.match(body, /can't read the calendar/);
    // Only a phone can send these for itself.
    else if (request.includes("{person}")) assert.match(body, /^$|your device|nobody is called/);
    else if (wanted === 404) assert.ok(status < 300 || status === 404, `${request}: ${body}`);
    else assert.ok(status >= 200 && status < 300, `${request}: ${status} ${body}`);
    assert.doesNotMatch(body, /unknown path/, request);
  }
});

async function run(command: string): Promise<{ readonly status: number; readonly body: string }> {
  const line = command.replace("curl ", "curl --silent --write-out '\\n%{http_code}' ");
  const { stdout } = await promisify(execFile)("sh", ["-c", line]);
  const end = stdout.lastIndexOf("\n");
  return { status: Number(stdout.slice(end + 1)), body: stdout.slice(0, end) };
}
