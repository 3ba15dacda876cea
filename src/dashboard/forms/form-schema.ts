import { SECRET_NAME, secretHint, type Values } from "#base/settings/values";

/** The part of JSON Schema that describes the settings. */
export interface FormSchema {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly examples?: readonly unknown[];
  /** Not in JSON Schema: texts that a person can choose instead of typing one. */
  readonly suggestions?: readonly string[];
  readonly enum?: readonly string[];
  readonly const?: string;
  readonly pattern?: string;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, FormSchema>>;
  readonly items?: FormSchema;
  readonly oneOf?: readonly FormSchema[];
  readonly anyOf?: readonly FormSchema[];
}

type Control =
  | "switch"
  | "choice"
  | "span"
  | "clock"
  | "hours"
  | "number"
  | "text"
  | "secret"
  | "words"
  | "group"
  | "list";

/** Few people need these, so they are folded as long as they are not set. */
const RARE = /^(?:topic|discovery\w*|ca)$/;

export function isRare(name: string): boolean {
  return RARE.test(name);
}

export function isYes(value: unknown): boolean {
  return value === true || value === "yes" || value === "on";
}

export function controlFor(schema: FormSchema, name: string, value: unknown): Control {
  const { type, anyOf = [], items, properties, pattern = "" } = schema;
  if (schema.enum !== undefined) return "choice";
  if (type === "boolean" || anyOf.some((one) => one.type === "boolean")) return "switch";
  if (type === "number" || type === "integer") return "number";
  if (type === "array") return items?.properties || items?.oneOf ? "list" : "words";
  if (properties !== undefined) return "group";
  if (SECRET_NAME.test(name) || secretHint(value) !== undefined) return "secret";
  if (pattern.endsWith("(ms|s|sec|m|min|h|d|y)$")) return "span";
  if (pattern === "" || accepts(pattern, "x")) return "text";
  if (accepts(pattern, "22:00-07:00")) return "hours";
  return accepts(pattern, "23:59") ? "clock" : "text";
}

function accepts(pattern: string, text: string): boolean {
  return new RegExp(pattern).test(text);
}

/** The schemas that the items of a list can have. */
export function itemTypes({ items = {} }: FormSchema): readonly FormSchema[] {
  return items.oneOf ?? [items];
}

/** The values that tell an item of this type from others, such as `to: slack`. */
export function fixedValues({ properties = {} }: FormSchema): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(properties).flatMap(([key, { const: only }]) =>
      only === undefined ? [] : [[key, only]],
    ),
  );
}

export function typeOfItem(list: FormSchema, item: Values): FormSchema {
  const types = itemTypes(list);
  const isOf = (type: FormSchema) =>
    Object.entries(fixedValues(type)).every(([key, only]) => item[key] === only);
  return types.find(isOf) ?? types[0] ?? {};
}
