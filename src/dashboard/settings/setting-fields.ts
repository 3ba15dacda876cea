// Adapts the office's settings to `useSaveEdit`, which handles simultaneous edits by two people.

import { type CustomKind, customName, isCustomKind } from "#base/readings/custom-kind";
import type { FieldPath, MergeRules } from "#base/settings/three-way-merge";
import { mappingOf, type Values, valueAt } from "#base/settings/values";
import { WEEKDAYS, type Weekday } from "#base/time/week";
import type { LiveOffice } from "../connection/office.ts";
import type { FieldTexts } from "../forms/conflict-dialog.tsx";
import { type FormSchema, typeOfItem } from "../forms/form-schema.ts";
import { settingsTexts } from "../forms/settings-texts.ts";
import { dayTexts } from "../forms/week-hours.tsx";
import { ruleSentence } from "../rules/sentence.ts";
import type { Locale } from "../texts/locale.ts";

/**
 * Describes how the office's settings are merged, and how they appear in a conflict.
 *
 * The fields of a notification destination depend on its type, such as "webhook". That type is
 * looked up in the first of the `versions` of the settings that contains the destination.
 */
export function settingFields(
  schema: FormSchema,
  versions: readonly Values[],
  office: LiveOffice,
  locale: Locale,
): MergeRules & FieldTexts {
  const texts = settingsTexts(locale);
  const days = dayTexts(locale);
  const schemaAt = (path: FieldPath) => {
    // For a path such as ["notifications", ID, "url"], the first two keys lead to the list item,
    // whose type determines its schema.
    const item = mappingOf(
      versions.map((version) => valueAt(version, path.slice(0, 2))).find(Boolean),
    );
    const descend = (field: FormSchema, name: string) =>
      field.items ? typeOfItem(field, item) : (field.properties?.[name] ?? {});
    return path.reduce(descend, schema);
  };

  return {
    // A rule is treated as one value, instead of being merged field by field.
    isAtomic: isRule,
    defaultAt: (path) => schemaAt(path).default,
    labelOf(path) {
      if (isDay(path)) return days.labelOf(path);
      if (path[0] === "measurements" && isCustomKind(String(path[1])))
        return customName(path[1] as CustomKind);

      // Several settings have the same title, such as "URL", so their sections are named too.
      const titles = path.map((_, index) => texts.names.title(path.slice(0, index + 1).join(".")));
      return [...new Set(titles)].join(" › ");
    },
    textOf(path, value) {
      if (isDay(path)) return days.textOf(path, value);
      if (isRule(path)) return ruleSentence(mappingOf(value), office, locale);
      return texts.value(schemaAt(path), path.join("."), value);
    },
  };
}

function isRule([section, id]: FieldPath): boolean {
  return section === "rules" && id !== undefined;
}

function isDay([section, name]: FieldPath): boolean {
  return section === "week" && WEEKDAYS.includes(name as Weekday);
}
