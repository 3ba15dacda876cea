// A shortcut for the most common pair of API operations: one that returns a list, and one that
// returns a single item of that list.

import * as v from "valibot";
import { described, list, textParameter } from "./fields.ts";
import { type Call, type ListFilter, type Operation, operation, Refused } from "./operation.ts";

/** Describes a list that anyone with the "view" role can fetch. `T` is the running feature. */
interface ListDeclaration<T, S extends v.GenericSchema> {
  readonly path: `/${string}`;
  readonly summary: string;
  /** The schema of one item. */
  readonly schema: S;
  readonly filters?: NoInfer<readonly ListFilter<v.InferOutput<S>>[]>;
  readonly item: {
    readonly summary: string;
    /** The field that identifies an item. It also names the parameter in the path. */
    readonly field: keyof v.InferOutput<S> & string;
    readonly example: string;
    /** Maps the caller's input to the field's value, such as a room's name to its key. */
    resolve?(text: string, context: Call["context"]): string;
    /** Returns one item, if that is cheaper than searching the result of `read`. */
    find?(wanted: string, call: Call, feature: T): v.InferOutput<S> | undefined;
    /** Gives the item an `ETag`. Use the same function in the operations that change the item. */
    versionOf?(call: Call<Record<string, string>>, feature: T): unknown;
  };
  read(call: Call, feature: T): readonly v.InferOutput<S>[];
}

/**
 * Declares `GET PATH`, which returns the whole list, and `GET PATH/{FIELD}`, which returns one
 * item, or responds with 404 if no item matches.
 */
export function listOperations<T, S extends v.GenericSchema>(
  declared: ListDeclaration<T, S>,
): Operation<T>[] {
  const { path, summary, item } = declared;
  const { field, example, versionOf } = item;
  const schema: v.GenericSchema = declared.schema;
  const filters = (declared.filters ?? []) as readonly ListFilter<unknown>[];
  const parameter = described(textParameter(example), `The \`${field}\` of an item in the list.`);
  const notFoundMessage = `Nothing was found for this ${field === "id" ? "ID" : field}.`;

  return [
    operation({ at: `GET ${path}`, summary, returns: list(schema), filters, run: declared.read }),
    operation({
      at: `GET ${path}/{${field}}`,
      summary: item.summary,
      params: v.object({ [field as string]: parameter }),
      returns: schema,
      answers: { 404: notFoundMessage },
      ...(versionOf && { versionOf }),
      run: (call, feature: T) => {
        const text = String(call.params[field]);
        const wanted = item.resolve?.(text, call.context) ?? text;
        const found = item.find
          ? item.find(wanted, call, feature)
          : declared.read(call, feature).find((candidate) => candidate[field] === wanted);
        if (found === undefined) throw new Refused(404, `${notFoundMessage} See GET ${path}.`);
        return found;
      },
    }),
  ];
}
