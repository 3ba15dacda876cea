// The schemas that belong to the API as a whole, such as the format of error responses.

import * as v from "valibot";
import { diagnosisSchema } from "#base/problems/diagnosis-schema";
import { described, list, optionalField, wholeNumber } from "#feature/fields";
import { invalidValue } from "#feature/invalid-value";
import { pushOutcome } from "#feature/push-outcome";

/** The `code` of an error that has no more specific one, by HTTP status. */
export const DEFAULT_CODES: Readonly<Record<number, string>> = {
  400: "bad-request",
  401: "unauthorized",
  403: "forbidden",
  404: "not-found",
  405: "method-not-allowed",
  408: "request-timeout",
  409: "conflict",
  410: "removed-from-office",
  412: "precondition-failed",
  413: "body-too-large",
  415: "unsupported-media-type",
  421: "misdirected-request",
  422: "unprocessable-content",
  426: "upgrade-required",
  429: "too-many-requests",
  431: "headers-too-large",
  500: "internal-error",
  503: "service-unavailable",
  505: "http-version-not-supported",
  507: "insufficient-storage",
};

/** The body of an error response ("problem details", RFC 9457). */
export const problemSchema = v.object({
  type: v.literal("about:blank"),
  status: wholeNumber,
  title: v.string(),
  detail: v.pipe(v.string(), v.description("An explanation of what happened and what to do next.")),
  code: described(
    v.string(),
    "Identifies the error, such as `room-name-taken`. An error without a specific code has the " +
      "default for its status, such as `unauthorized` for 401 or `not-found` for 404.",
  ),
  values: optionalField(
    v.record(v.string(), v.union([v.string(), v.number()])),
    "The names and numbers in the explanation, if it has a specific `code`.",
  ),
  cause: v.exactOptional(diagnosisSchema),
  errors: optionalField(
    list(invalidValue),
    "The first few invalid values, if a change was rejected.",
  ),
  accepted: v.exactOptional(pushOutcome.entries.accepted),
  refused: pushOutcome.entries.refused,
});
export type ErrorResponse = v.InferOutput<typeof problemSchema>;

export const descriptionSchema = v.pipe(
  v.record(v.string(), v.unknown()),
  v.description("An OpenAPI 3.1 document."),
);

export const mcpBody = v.pipe(
  v.looseObject({ jsonrpc: v.literal("2.0") }),
  // A batch would count as one request in the rate limit.
  v.description("A single JSON-RPC message. Batches aren't supported."),
  v.examples([{ jsonrpc: "2.0", id: 1, method: "tools/list" }]),
);
