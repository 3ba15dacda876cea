import assert from "node:assert/strict";
import type { IncomingMessage, ServerResponse } from "node:http";
import { json } from "node:stream/consumers";
import test from "node:test";
import { assertNoTrace, fakeNode, start } from "../support/cli-harness.ts";
import { until } from "../support/until.ts";

const LINE = "3c:22:fb:01:02:03 192.168.20.31 José";

test("network report sends a list in the named encoding, and refuses invalid text", async (context) => {
  const reports: unknown[] = [];
  const { url } = await fakeNode(context, {
    "*": async (request: IncomingMessage, response: ServerResponse) => {
      reports.push(await json(request));
      response.writeHead(200, { "content-type": "application/json" });
      response.end('{"reporter":"Router","accepted":1,"skipped":0,"rejected":0,"errors":[]}');
    },
  });
  // The input stays open, as that of a scanner does.
  const report = (...words: string[]) => {
    const cli = start(context, ["network", "report", "--node", url, ...words]);
    cli.child.stdin?.write(`${LINE}\n`, "latin1");
    return cli;
  };

  const refused = await report().ended;
  assert.equal(refused.code, 1);
  assert.match(refused.stderr, /--encoding windows-1252/);
  assert.equal(reports.length, 0);

  const named = report("--encoding", "windows-1252");
  await until("the list arrives", () => reports.length > 0);
  assertNoTrace(await named.interrupt());
  assert.deepEqual(reports, [{ sightings: [LINE] }]);
});
