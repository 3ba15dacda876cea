import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { connect } from "node:tls";
import { serve } from "../support/api-harness.ts";
import { folder } from "../support/cli-harness.ts";
import { freePorts } from "../support/node-process.ts";
import { opensslCertificate } from "../support/openssl-certificate.ts";
import { assertDropsFloods, pipeline } from "../support/pipelining.ts";

test("a flood of pipelined HTTPS requests is dropped, but one request may wait", async (context) => {
  const files = opensslCertificate(folder(context), "pi", 1);
  const cert = readFileSync(files.certificate_file, "utf8");
  const key = readFileSync(files.key_file, "utf8");
  const [port = 0] = await freePorts(1);
  await serve(context, { secure: { listen: `127.0.0.1:${port}`, credentials: { cert, key } } });
  const open = () => connect({ port, host: "127.0.0.1", ca: cert });

  await assertDropsFloods(open);
  assert.equal(await pipeline(open(), 2), 2);
});
