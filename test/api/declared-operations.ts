// Lists the real operations with the names of their fields, for the tests of the API's conventions.

import { FEATURES } from "#daemon/features";
import type { Operation } from "#feature/operation";

/** The parts of a Valibot schema that say whether it is an object or an array. */
interface Shape {
  readonly entries?: object;
  readonly item?: Shape;
}

function listFields(schema: unknown): readonly string[] {
  return Object.keys((schema as Shape | undefined)?.entries ?? {});
}

export const OPERATIONS = FEATURES.flatMap(
  ({ operations = [] }) => operations as readonly Operation[],
).map((operation) => ({
  ...operation,
  name: `${operation.method} ${operation.path}`,
  pathFields: listFields(operation.params),
  queryFields: listFields(operation.query),
  bodyFields: listFields(operation.body),
  /** The fields of each item, if the operation returns a list. */
  itemFields: listFields((operation.returns as Shape | undefined)?.item),
}));
