// Lets the schema of a name accept that name as people type it.

import * as v from "valibot";
import { tidyName } from "./name.ts";

type NameSchema = v.GenericSchema<string, string> & {
  readonly pipe: readonly [v.StringSchema<v.ErrorMessage<v.StringIssue> | undefined>, ...unknown[]];
};

/**
 * Returns a schema that tidies a name before the checks of `schema`. Use it for requests and files.
 * Tables use `schema` itself, so that stored names are read as they were written.
 */
export function typedName(schema: NameSchema, tidy = tidyName): v.GenericSchema<string, string> {
  const [text, ...checks] = schema.pipe;
  // The generated JSON Schema would end at an action of the type "transform", and lose the checks.
  const tidying = { ...v.transform(tidy), type: "tidy_name" };
  return v.pipe(text, tidying, ...(checks as v.GenericPipeAction<string>[]));
}
