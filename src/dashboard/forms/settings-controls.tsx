import { useState } from "preact/hooks";
import { optionalText } from "#base/language/optional-text";
import { unitOf } from "#base/readings/kind";
import { secretHint, type Values } from "#base/settings/values";
import { kindOfSetting } from "#office/settings/shared/setting-names";
import { focusOnOpen, type Option, SecondaryButton, Select } from "../parts/controls.tsx";
import type { ReadingKind } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { useForm } from "./form-context.ts";
import { type controlFor, type FormSchema, isYes } from "./form-schema.ts";

export interface FieldProps {
  readonly schema: FormSchema;
  readonly name: string;
  readonly path: string;
  readonly isRequired: boolean;
  readonly value: unknown;
  /** The mapping that has this setting. */
  readonly around: Values;
  change(value: unknown): void;
}

interface ControlProps extends FieldProps {
  readonly id: string;
  readonly control: ReturnType<typeof controlFor>;
}

/** A setting for an input: its title, its value as a text, and the attributes of the input. */
interface InputProps extends ControlProps {
  readonly title: string;
  readonly common: { readonly id: string; readonly required: boolean };
  readonly text: string;
  changeText(text: string): void;
}

/** The control for a setting, such as a choice or a time. */
export function Control(props: ControlProps) {
  const { schema, name, path, control, id, isRequired, value, change } = props;
  const { texts, mistakes, defaultZone = "UTC" } = useForm();
  const common = {
    id,
    "aria-describedby": `${id}-help`,
    "aria-invalid": mistakes.has(path) || undefined,
    required: isRequired,
  };
  const { default: standard, suggestions } = schema;
  const text = typeof value === "string" ? value : "";
  const changeText = (next: string) => change(next === "" ? undefined : next);
  const input: InputProps = {
    ...props,
    title: texts.field(path, "").title,
    common,
    text,
    changeText,
  };
  switch (control) {
    case "switch": {
      return (
        <input
          {...common}
          required={false}
          type="checkbox"
          checked={isYes(value ?? standard)}
          onChange={({ currentTarget: { checked } }) =>
            change(checked === standard ? undefined : checked)
          }
        />
      );
    }
    case "choice": {
      const none =
        standard === undefined
          ? texts.t("choose")
          : texts.t("standard", { value: texts.word(standard) });
      // The choices can be numbers, and stay numbers.
      const words = (schema.enum ?? []).map(
        (word): Option => [word, texts.word(word).replaceAll("_", " ")],
      );
      const options: Option[] = [["", none], ...words];
      return (
        <Select {...common} value={String(value ?? "")} options={options} choose={changeText} />
      );
    }
    case "span":
      return <Span {...input} />;
    case "clock":
      return (
        <input
          {...common}
          type="time"
          value={typeof value === "string" ? value : String(standard ?? "")}
          onChange={({ currentTarget }) =>
            change(currentTarget.value === standard ? undefined : currentTarget.value)
          }
        />
      );
    case "hours":
      return <Hours {...input} />;
    case "number":
      return <Amount {...input} />;
    case "secret":
      return <Secret {...input} />;
    case "words":
      return <Words {...props} />;
    default:
      if (name === "time_zone") {
        const zones = [text || "UTC", "UTC", ...(Intl.supportedValuesOf?.("timeZone") ?? [])];
        const choice = { enum: [...new Set(zones)], default: defaultZone };
        return <Control {...props} control="choice" schema={choice} />;
      }
      return (
        <>
          <input
            {...common}
            value={text}
            placeholder={texts.example(String(standard || schema.examples?.[0] || ""))}
            autocomplete="off"
            list={suggestions && `${id}-list`}
            onInput={({ currentTarget }) => changeText(currentTarget.value)}
          />
          <datalist id={`${id}-list`}>
            {suggestions?.map((one) => (
              <option key={one} value={one} />
            ))}
          </datalist>
        </>
      );
  }
}

const SPAN = /^([\d.]+) ?([a-z]+)$/;
const UNITS = ["s", "min", "h", "d", "y"];

/** A time span: a number and its unit. */
function Span({ common, title, text, changeText, schema }: InputProps) {
  const { texts } = useForm();
  const [, preset = "", presetUnit = "min"] = SPAN.exec(String(schema.default ?? "")) ?? [];
  const [, amount = "", unit = presetUnit] = SPAN.exec(text) ?? [];
  return (
    <span class="span">
      <input
        {...common}
        type="number"
        min={0}
        step="any"
        value={amount}
        placeholder={preset}
        onInput={({ currentTarget: { value } }) => changeText(value === "" ? "" : value + unit)}
      />
      <Select
        aria-label={`${title}: ${texts.t("unit")}`}
        value={unit}
        options={[...new Set([...UNITS, unit])].map((one) => [
          one,
          optionalText(texts.t, "units", one) ?? one,
        ])}
        choose={(next) => changeText((amount || preset || "1") + next)}
      />
    </span>
  );
}

/** A part of the day, such as `22:00-07:00`. */
function Hours({ common, title, text, changeText }: InputProps) {
  const { texts } = useForm();
  const [from = "", to = ""] = text.split("-");
  const change = (begin: string, end: string) => {
    changeText(begin === "" || end === "" ? "" : `${begin}-${end}`);
  };
  return (
    <span class="span">
      <input
        {...common}
        type="time"
        value={from}
        onChange={({ currentTarget: { value } }) => change(value, to || "07:00")}
      />
      <span aria-hidden="true">{texts.t("to")}</span>
      <input
        type="time"
        aria-label={`${title}: ${texts.t("until")}`}
        value={to}
        onChange={({ currentTarget: { value } }) => change(from || "22:00", value)}
      />
    </span>
  );
}

/** Numbers that are added to another value. */
const DIFFERENCES = ["above_target", "below_target", "hysteresis", "temperature_offset"];

type AmountProps = Omit<FieldProps, "isRequired"> & Pick<InputProps, "common">;

/** A number of a measured kind. Temperatures are stored in °C, and typed in the page's unit. */
export function Amount({ common, schema, name, path, around, value, change }: AmountProps) {
  const { kind = kindOfSetting(path) } = around as { readonly kind?: ReadingKind };
  const { format } = useLocale();
  const [typed, setTyped] = useState("");
  const isDegrees = kind === "temperature";
  const zero = isDegrees && DIFFERENCES.includes(name) ? format.toUserUnit(kind, 0) : 0;
  const shownOf = (stored: unknown) =>
    isDegrees && typeof stored === "number"
      ? rounded(format.toUserUnit(kind, stored) - zero, 1)
      : stored;
  const storedOf = (text: string) =>
    isDegrees ? format.toCelsius(Number(text) + zero) : Number(text);
  // The typed text stays as it is, also "1.0".
  const shown = typed !== "" && storedOf(typed) === value ? typed : String(shownOf(value) ?? "");
  return (
    <span class="span">
      <input
        {...common}
        type="number"
        step={schema.type === "integer" ? 1 : "any"}
        min={shownOf(schema.minimum) as number | undefined}
        max={shownOf(schema.maximum) as number | undefined}
        value={shown}
        placeholder={String(shownOf(schema.default) ?? "")}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value);
          change(currentTarget.value === "" ? undefined : storedOf(currentTarget.value));
        }}
      />
      {kind && format.unit(unitOf(kind))}
    </span>
  );
}

function rounded(value: number, decimals: number): number {
  return Number(value.toFixed(decimals));
}

/** A secret can be replaced or removed. Nobody can read it. */
function Secret({ common, title, value, change }: InputProps) {
  const { texts } = useForm();
  const [isOpen, setOpen] = useState(false);
  const hint = secretHint(value);
  const button = (text: string, press: () => void) => (
    <SecondaryButton onClick={press}>
      {text}
      <span class="visually-hidden"> ({title})</span>
    </SecondaryButton>
  );
  const replace = () => {
    setOpen(true);
    if (hint !== undefined) change("");
  };
  if (hint !== undefined) {
    return (
      <span class="span">
        {hint || texts.t("secretSet")}
        {button(texts.t("replaceSecret"), replace)}
        {button(texts.t("remove"), () => change(undefined))}
      </span>
    );
  }
  // Password managers fill in such a field as soon as there is one.
  if (!isOpen && value === undefined) {
    return (
      <span class="span">
        {texts.t("notSet")}
        {button(texts.t("setSecret"), replace)}
      </span>
    );
  }
  return (
    <input
      {...common}
      ref={isOpen ? focusOnOpen : null}
      type="password"
      autocomplete="new-password"
      value={String(value ?? "")}
      onInput={({ currentTarget }) => change(currentTarget.value || undefined)}
    />
  );
}

function wordsIn(text: string): readonly string[] {
  return text
    .trim()
    .split(/\s*,\s*/)
    .filter(Boolean);
}

/** Several words: a box for each if they are known, else one text with commas. */
function Words({ schema, name, path, id, value, change }: ControlProps) {
  const { texts, rooms } = useForm();
  const [typed, setTyped] = useState("");
  const shown = value ?? schema.default;
  const chosen = Array.isArray(shown) ? shown.map(String) : [];
  const known = schema.items?.enum?.map((word) => ({ key: word, name: texts.word(word) }));
  const options = name.endsWith("rooms") ? rooms : known;
  const changeWords = (words: readonly string[]) => change(words.length === 0 ? undefined : words);
  if (options === undefined) {
    return (
      <input
        id={id}
        aria-describedby={`${id}-help`}
        autocapitalize="off"
        value={wordsIn(typed).join() === chosen.join() ? typed : chosen.join(", ")}
        onInput={({ currentTarget }) => {
          setTyped(currentTarget.value);
          changeWords(wordsIn(currentTarget.value));
        }}
      />
    );
  }
  const toggle = (key: string) =>
    chosen.includes(key) ? chosen.filter((one) => one !== key) : [...chosen, key];
  // In some lists, choosing nothing means everything. They get a box that says so.
  const everything = optionalText(texts.t, "unrestricted", `${path.split(".")[0]}/${name}`);
  return (
    <fieldset class={options === rooms ? "words in-columns" : "words"} id={id}>
      {everything && (
        <label class="everything">
          <input
            type="checkbox"
            checked={chosen.length === 0}
            onChange={({ currentTarget }) => {
              // Only choosing another box clears this one.
              currentTarget.checked = true;
              if (chosen.length > 0) changeWords([]);
            }}
          />
          {everything}
        </label>
      )}
      {options.map(({ key, name: text }) => (
        <label key={key}>
          <input
            type="checkbox"
            checked={chosen.includes(key)}
            onChange={() => changeWords(toggle(key))}
          />
          {text}
        </label>
      ))}
    </fieldset>
  );
}
