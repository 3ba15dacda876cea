// Adapts the default temperatures in the settings' schema to the office's unit. Defaults are always
// in °C, but an office that uses °F gets the nearest whole °F: 21 °C becomes 21.1 °C, which is 70
// °F.

import { mappingOf, type Values } from "#base/settings/values";
import { adaptDefault } from "#office/settings/shared/default-temperatures";
import type { FormSchema } from "../forms/form-schema.ts";

/**
 * Returns the schema with adapted defaults. The unit comes from `saved`, the office's saved
 * settings. `path` tracks the position in the schema during the recursion.
 */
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
