// Adapts the defaults in the schema of the settings to the office's temperature unit.

import { mappingOf, type Values } from "#base/settings/values";
import { adaptDefault } from "#office/settings/shared/default-temperatures";
import type { FormSchema } from "../forms/form-schema.ts";

/** Returns the schema with the defaults that apply in an office with these saved settings. */
export function withOfficeDefaults(
  schema: FormSchema,
  saved: Values,
  path: readonly string[] = [],
): FormSchema {
  if (schema.properties === undefined) {
    const unit = mappingOf(saved.office).temperature_unit;
    const adapted = adaptDefault(path.join("."), schema.default, unit);
    return adapted === schema.default ? schema : { ...schema, default: adapted };
  }

  const properties = Object.entries(schema.properties).map(([name, inner]) => [
    name,
    withOfficeDefaults(inner, saved, [...path, name]),
  ]);
  return { ...schema, properties: Object.fromEntries(properties) };
}
