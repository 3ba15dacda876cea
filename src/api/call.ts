import * as v from "valibot";
import type { Caller } from "#feature/caller";
import type { FeatureContext } from "#feature/feature";
import { type Call, Refused } from "#feature/operation";
import { explainIssue } from "#feature/schema-issue";
import type { PathParams, Route } from "./http/router.ts";

/** No document of the API is nearly this deep, and code that walks a deeper one can take long. */
const DEPTH_MAX = 32;

/** The input of an operation as it arrived. */
export interface UncheckedInput {
  readonly params: PathParams;
  readonly query: URLSearchParams;
  readonly body: unknown;
  readonly headers?: Call["headers"];
}

/** Checks the input of an operation and runs it. Throws `Refused`. Knows nothing of HTTP. */
export async function callOperation(
  { operation, feature }: Route,
  input: UncheckedInput,
  caller: Caller,
  context: FeatureContext,
): Promise<unknown> {
  // Also without a schema: an ignored filter would make a whole list look like its result.
  const fields = fieldsOf(input.query, operation.query?.entries ?? {});
  const params = operation.params && checked(input.params, operation.params);
  const query = operation.query && checked(fields, operation.query);
  const body = operation.body && checkedBody(input.body, operation.body);
  const { headers = {} } = input;
  return operation.run({ params, query, body, headers, caller, context }, feature);
}

/** An empty value, as in `?room=&kind=`, is left out. */
function fieldsOf(query: URLSearchParams, entries: object): object {
  for (const key of query.keys()) {
    if (!Object.hasOwn(entries, key)) {
      const known = Object.keys(entries).join(", ");
      throw new Refused(400, `unknown parameter; ${known ? `known are: ${known}` : "send none"}`);
    }
    if (query.getAll(key).length > 1) throw new Refused(400, `send ${key} only once`);
  }
  return Object.fromEntries([...query].filter(([, text]) => text !== ""));
}

function checkedBody(body: unknown, schema: v.GenericSchema): unknown {
  if (isDeeper(body, DEPTH_MAX)) {
    throw new Refused(422, `the body is nested more than ${DEPTH_MAX} deep: send a flatter one`);
  }
  const parsed = checked(body, schema);
  // Valibot accepts a list in place of an object.
  if (hasLostList(body, parsed)) throw new Refused(400, "send an object, not a list");
  return parsed;
}

function isDeeper(value: unknown, depth: number): boolean {
  if (typeof value !== "object" || value === null) return false;
  return depth === 0 || Object.values(value).some((inner) => isDeeper(inner, depth - 1));
}

function hasLostList(sent: unknown, parsed: unknown): boolean {
  if (typeof sent !== "object" || sent === null || sent === parsed) return false;
  if (typeof parsed !== "object" || parsed === null) return false;
  if (Array.isArray(sent) && !Array.isArray(parsed)) return true;
  return Object.entries(sent).some(([key, inner]) => hasLostList(inner, Reflect.get(parsed, key)));
}

function checked(document: unknown, schema: v.GenericSchema): unknown {
  const parsed = v.safeParse(schema, document, { abortEarly: true });
  if (!parsed.success) throw new Refused(400, explainIssue(parsed.issues[0]));
  return parsed.output;
}
