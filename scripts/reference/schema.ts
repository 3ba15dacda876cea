import type { JsonSchema } from "@valibot/to-json-schema";

export type Schemas = Record<string, Schema>;

/**
 * A JSON Schema as Valibot generates it for us. The standard also allows `true` and `false` in
 * place of any nested schema, but ours only have them in `additionalProperties`.
 */
export interface Schema extends JsonSchema {
  $defs?: Schemas;
  definitions?: Schemas;
  properties?: Schemas;
  additionalProperties?: Schema | boolean;
  items?: Schema;
  prefixItems?: Schema[];
  allOf?: Schema[];
  anyOf?: Schema[];
  oneOf?: Schema[];
}

export type NamedSchema = readonly [name: string, schema: Schema];
