import {
  isMapping,
  mappingOf,
  patchBetween,
  type Values,
  valueAt,
  withValue,
} from "#base/settings/values";
import type { SettingsDocument } from "#office/settings/schemas";
import { useForm } from "../forms/form-context.ts";
import { type FormSchema, typeOfItem } from "../forms/form-schema.ts";
import { SecondaryButton } from "../parts/controls.tsx";
import { ruleSentence } from "../rules/sentence.ts";
import { useLocale } from "../texts/locale.ts";

interface Props {
  readonly schema: FormSchema;
  readonly stored: SettingsDocument;
  save(patch: Values): void;
}

/** How long to point to a change that lost against another one. */
const CONFLICT_MS_MAX = 7 * 24 * 3_600_000;

/** Changes that lost against one made at the same time, and keys that this Pi does not apply. */
export function Conflicts({ schema, stored, save }: Props) {
  const { office, texts } = useForm();
  const locale = useLocale();
  const time = (at: string) => locale.format.dateTime(at);
  const applied = (key: string) => valueAt(stored.values, key.split("."));
  const text = (key: string, value: unknown): string => {
    if (isMapping(value)) return ruleSentence(value, office, locale, texts);
    const field = schemaAt(schema, key, stored.values);
    return texts.value(field, key, value ?? field.default) || texts.t("none");
  };
  const lost = stored.lost.filter(({ at }) => Date.now() - Date.parse(at) < CONFLICT_MS_MAX);
  return (
    <>
      {lost.map(({ key, value, who, at, winner }) => (
        <section class="panel conflict" key={`${key} ${at}`}>
          <p role="status">
            {texts.t("lost", {
              who,
              when: time(at),
              winner,
              applied: text(key, applied(key)),
            })}
          </p>
          <p>
            <b>{texts.field(key, "").title}</b>: {text(key, value)}
          </p>
          <SecondaryButton onClick={() => save(replacing(key, value, stored.values))}>
            {texts.t("useThis")}
          </SecondaryButton>
        </section>
      ))}
      {stored.refused.map(({ key, reason }) => (
        <section class="panel conflict" key={key}>
          <p role="status">{texts.t("refused", { reason })}</p>
          <SecondaryButton onClick={() => save({ [key]: null })}>
            {texts.t("remove")} {key}
          </SecondaryButton>
        </section>
      ))}
    </>
  );
}

/** The patch that gives a key this value. Null removes the key. */
function replacing(key: string, value: unknown, current: Values): Values {
  return patchBetween(current, withValue(current, key.split("."), value ?? undefined)) ?? {};
}

function schemaAt(schema: FormSchema, key: string, current: Values): FormSchema {
  const path = key.split(".");
  let field = schema;
  for (const name of path) {
    field = field.items
      ? typeOfItem(field, mappingOf(valueAt(current, path.slice(0, 2))))
      : (field.properties?.[name] ?? {});
  }
  return field;
}
