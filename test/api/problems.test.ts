import assert from "node:assert/strict";
import test from "node:test";
import type { FastifyRequest } from "fastify";
import { toClientError } from "#api/http/error-responses";

test("an interrupted response only counts as a server error if the client is still connected", () => {
  const error = { code: "ERR_STREAM_PREMATURE_CLOSE" };
  const gone = { socket: { destroyed: true } } as FastifyRequest;
  const waiting = { socket: { destroyed: false } } as FastifyRequest;

  assert.equal(toClientError(error, gone)?.status, 400);
  assert.equal(toClientError(error, waiting), undefined);
});
