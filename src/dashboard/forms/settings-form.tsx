import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { mappingOf, type Values, withValue } from "#base/settings/values";
import { newItemId } from "#office/settings/shared/item-id";
import { focusOnOpen, SecondaryButton, SmallButton } from "../parts/controls.tsx";
import { useForm } from "./form-context.ts";
import {
  controlFor,
  type FormSchema,
  fixedValues,
  isRare,
  itemTypes,
  typeOfItem,
} from "./form-schema.ts";
import { SendTest } from "./send-test.tsx";
import { Control, type FieldProps } from "./settings-controls.tsx";

/** A section with up to this many settings is not folded. */
const SHORT = 4;

interface FieldsProps {
  readonly schema: FormSchema;
  /** Such as `rules.hot`. */
  readonly path: string;
  readonly values: Values;
  /** An optional mapping may be empty, also if it has required settings. */
  readonly isOptional: boolean;
  change(values: Values): void;
}

export function Fields({ schema, path, values, isOptional, change }: FieldsProps) {
  const { texts, mistakes } = useForm();
  const fields = Object.entries(schema.properties ?? {}).filter(
    ([, { const: only }]) => only === undefined,
  );
  const isEmpty = isOptional && Object.keys(values).length === 0;
  const isFolded = (name: string) =>
    fields.length > SHORT &&
    isRare(name) &&
    values[name] === undefined &&
    !mistakes.has(`${path}.${name}`);
  const [rare] = useState(() => fields.map(([name]) => name).filter(isFolded));
  const show = ([name, field]: (typeof fields)[number]) => (
    <Field
      key={name}
      schema={field}
      name={name}
      path={`${path}.${name}`}
      isRequired={!isEmpty && schema.required?.includes(name) === true}
      value={values[name]}
      around={values}
      change={(value) => change(withValue(values, [name], value))}
    />
  );
  return (
    <>
      {fields.filter(([name]) => !rare.includes(name)).map(show)}
      {rare.length > 0 && (
        <details class="more">
          <summary class="small">{texts.t("more")}</summary>
          {fields.filter(([name]) => rare.includes(name)).map(show)}
        </details>
      )}
    </>
  );
}

export function Field(props: FieldProps) {
  const { schema, name, path, value, around, change } = props;
  const form = useForm();
  const { title, help } = form.texts.field(path, schema.description, around.to?.toString());
  const control = controlFor(schema, name, value);
  if (control === "list") return <List {...props} />;
  if (control === "group") {
    return (
      <fieldset class="group">
        <legend>{title}</legend>
        <p class="muted">{help}</p>
        <Mistake path={path} />
        <Fields schema={schema} path={path} values={mappingOf(value)} change={change} isOptional />
      </fieldset>
    );
  }
  const id = `setting-${path}`;
  const isDefault = value === undefined;
  // A choice and a list show their default themselves.
  const hasOwnDefault = control === "words" || (control === "choice" && isDefault);
  const standard = hasOwnDefault ? "" : form.texts.value(schema, path, schema.default);
  // A mistake in a list of words is at the place of one word, such as `access.networks.0`.
  const place = [...form.mistakes.keys()].find((key) => key.replace(/\.\d+$/, "") === path) ?? path;
  return (
    <div class={`field${form.mistakes.has(place) ? " wrong" : ""}`}>
      <label for={id}>{title}</label>
      <Control {...props} control={control} id={id} />
      <div class="help" id={`${id}-help`}>
        <Mistake path={place} />
        {help !== "" && <p>{help}</p>}
        {standard !== "" && (
          <p>
            {form.texts.t("standard", { value: standard })}{" "}
            {!isDefault && control !== "secret" && (
              <SmallButton onClick={() => change(undefined)}>
                {form.texts.t("useStandard")}
                <span class="visually-hidden"> ({title})</span>
              </SmallButton>
            )}
          </p>
        )}
      </div>
    </div>
  );
}

export function Mistake({ path }: { readonly path: string }) {
  const { texts, mistakes } = useForm();
  const mistake = mistakes.get(path);
  if (mistake === undefined) return null;
  return (
    <p class="mistake" role="alert">
      {texts.mistake(mistake)}
    </p>
  );
}

export type ListProps = Pick<FieldProps, "schema" | "path" | "value" | "change">;

/** Items by their names, such as the destinations of alerts. */
export function List({ schema, path, value, change }: ListProps) {
  const { texts } = useForm();
  const items = mappingOf(value);
  const replace = (at: string, item: Values) => change({ ...items, [at]: item });
  return (
    <div class="list">
      {Object.entries(items).map(([at, values]) => {
        const item = mappingOf(values);
        const itemPath = `${path}.${at}`;
        const type = typeOfItem(schema, item);
        const isNew = Object.keys(item).length === Object.keys(fixedValues(type)).length;
        const title = texts.value(type, itemPath, item) || texts.t("newItem");
        const remove = () => change(withValue(items, [at], undefined));
        return (
          <Item key={at} path={itemPath} title={title} isNew={isNew} remove={remove}>
            <Fields
              schema={type}
              path={itemPath}
              values={item}
              isOptional={false}
              change={(next) => replace(at, next)}
            />
            {path === "notifications" && <SendTest name={at} />}
          </Item>
        );
      })}
      <p class="actions">
        {itemTypes(schema).map((type) => {
          const fixed = fixedValues(type);
          const [what] = Object.values(fixed);
          return (
            <SecondaryButton
              key={what ?? ""}
              onClick={() => replace(newItemId(fixed, items, { next: Math.random }), fixed)}
            >
              {texts.t("add", { what: what ? texts.word(what) : "" })}
            </SecondaryButton>
          );
        })}
      </p>
    </div>
  );
}

interface ItemProps {
  readonly path: string;
  readonly title: string;
  readonly isNew: boolean;
  readonly children: ComponentChildren;
  remove(): void;
}

/** An item of a list. It is folded, except if it was just added or is wrong. */
export function Item({ path, title, isNew, children, remove }: ItemProps) {
  const { texts, mistakes } = useForm();
  const [wasNew] = useState(isNew);
  const [isOpen, setOpen] = useState(isNew);
  const isWrong = [...mistakes.keys()].some((one) => `${one}.`.startsWith(`${path}.`));
  return (
    <details
      class="item"
      open={isOpen || isWrong}
      onToggle={({ currentTarget }) => setOpen(currentTarget.open)}
    >
      <summary ref={wasNew ? focusOnOpen : null}>{title}</summary>
      <Mistake path={path} />
      {isOpen && children}
      <SecondaryButton onClick={remove}>
        {texts.t("remove")}
        <span class="visually-hidden"> ({title})</span>
      </SecondaryButton>
    </details>
  );
}
