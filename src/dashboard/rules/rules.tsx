import { messageIn } from "#base/problems/rule-message";
import { newItemId } from "#office/settings/shared/item-id";
import { type Option, Select } from "../parts/controls.tsx";
import "./rules.css";
import { useState } from "preact/hooks";
import { isBooleanKind, isKind, KINDS, ROOM_KINDS } from "#base/readings/kind";
import { mappingOf, withValue } from "#base/settings/values";
import { READY_RULES } from "#office/settings/shared/ready-rules";
import type { LiveOffice } from "../connection/office.ts";
import { useForm } from "../forms/form-context.ts";
import { controlFor } from "../forms/form-schema.ts";
import { Control } from "../forms/settings-controls.tsx";
import { Field, Item, type ListProps, Mistake } from "../forms/settings-form.tsx";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { LIMITS, ruleSentence, type WrittenRule } from "./sentence.ts";

const SWITCHED_KINDS = ["ventilation", "light", "switch"] as const;
/** The period that is offered until someone enters their own. */
const DEFAULT_PERIOD = "08:00-18:00";
/** The fields that describe what triggers a rule. Choosing another cause removes them. */
const CAUSE_FIELDS = ["kind", "window", "needs", "hysteresis", ...LIMITS];

/** The rule that is being edited, as every part of the editor receives it. */
interface Draft extends Pick<ListProps, "schema" | "path"> {
  readonly rule: WrittenRule;
  /** Removes the fields named in `without`, then sets `fields`. */
  set(fields: WrittenRule, without?: readonly string[]): void;
}

interface PartProps {
  readonly draft: Draft;
}

/** The office's rules as sentences, and the ready rules that it does not have yet. */
export function Rules({ schema, path, value, change }: ListProps) {
  const { texts, office } = useForm();
  const locale = useLocale();
  const [added, setAdded] = useState("");
  const rules = mappingOf(value);

  const sentence = (rule: unknown) => ruleSentence(mappingOf(rule), office, locale, texts);
  const add = (name: string, rule: WrittenRule) => {
    setAdded(name);
    change({ ...rules, [name]: rule });
  };

  // A ready rule that only switches something is offered if the office has such a device.
  const kinds = actuatorsForRules(office).map(({ kind }) => kind);
  const ready = Object.entries(READY_RULES).filter(
    ([name, rule]) => !(name in rules) && ("say" in rule || kinds.includes(rule.switch)),
  );
  const addOwn = () => {
    const rule = { kind: "co2", above: 1_000 } as const;
    add(newItemId(rule, rules, { next: Math.random }), rule);
  };

  return (
    <div class="rules">
      {Object.entries(rules).map(([name, rule]) => (
        <Item
          key={name}
          path={`${path}.${name}`}
          title={sentence(rule)}
          isNew={name === added}
          remove={() => change(withValue(rules, [name], undefined))}
        >
          <Editor
            schema={schema.items ?? {}}
            path={`${path}.${name}`}
            value={rule}
            change={(next) => change({ ...rules, [name]: next })}
          />
        </Item>
      ))}
      <h4>{texts.t("rules.add")}</h4>
      {ready.map(([name, rule]) => (
        <button type="button" class="ready" key={name} onClick={() => add(name, rule)}>
          {sentence(rule)}
        </button>
      ))}
      <button type="button" class="ready" onClick={addOwn}>
        {texts.t("rules.own")}
      </button>
    </div>
  );
}

/** Heaters and coolers belong to the thermostat. */
function actuatorsForRules({ actuators }: LiveOffice) {
  const all = [...actuators.values()];
  return all.filter(({ kind }) => kind !== "heating" && kind !== "cooling");
}

/** The sentence of a rule, with a control for each of its parts. */
function Editor({ schema, path, value, change }: ListProps) {
  const { texts } = useForm();
  const { language } = useLocale().settings;
  const { t } = texts;
  const rule: WrittenRule = mappingOf(value);
  // A limit that is being typed keeps its key, without a value.
  const set = (fields: WrittenRule, without: readonly string[] = []) => {
    const kept = Object.entries(rule).filter(([key]) => !without.includes(key));
    change({ ...Object.fromEntries(kept), ...fields });
  };
  const draft = { schema, path, rule, set };
  const cause = causeOf(rule);

  return (
    <div class="editor">
      <CauseLine draft={draft} />
      <ConditionLine draft={draft} />
      <Input draft={draft} name="days" lead={t("rules.applies")} />
      {cause && (
        <Input
          draft={draft}
          name="say"
          lead={t("rules.say")}
          schema={{ ...schema.properties?.say, examples: [t("rules.adviceHint")] }}
          value={messageIn(language, rule.say ?? "")}
        />
      )}
      {cause !== "window" && !rule.needs && <SwitchLine draft={draft} />}
      {rule.kind && (
        <details class="more">
          <summary class="small">{texts.t("more")}</summary>
          <Field {...fieldOf(draft, "hysteresis")} />
        </details>
      )}
    </div>
  );
}

/** Returns a rule's trigger: "window", a kind of reading, or "" if only its conditions matter. */
function causeOf(rule: WrittenRule): string {
  if (rule.window) return "window";
  return rule.kind ?? "";
}

/** The controls for what triggers the rule, such as "CO₂ above 1,000 ppm for 5 min". */
function CauseLine({ draft }: PartProps) {
  const { t, word } = useForm().texts;
  const { rule, set } = draft;
  const cause = causeOf(rule);
  const kinds = ROOM_KINDS.filter((kind) => !isBooleanKind(kind));
  const causes: Option[] = [
    ...optionsOf(kinds, word),
    ["window", t("rules.windowOpen")],
    ["", t("rules.noValue")],
  ];

  return (
    <div class="line">
      <Choice
        draft={draft}
        name="kind"
        options={causes}
        chosen={cause}
        choose={(next) => chooseCause(draft, next)}
      />
      {LIMITS.filter((limit) => limit in rule).map((limit) => (
        <>
          <Choice
            draft={draft}
            name="side"
            options={optionsOf(LIMITS, word)}
            chosen={limit}
            choose={(next) => set({ [next]: rule[limit] }, [limit])}
          />
          <Input draft={draft} name={limit} />
        </>
      ))}
      {cause && <Input draft={draft} name="for" lead={t("rules.for")} />}
    </div>
  );
}

/** Replaces the cause of a rule, and removes any action that the new cause does not allow. */
function chooseCause({ set }: Draft, cause: string): void {
  if (isKind(cause)) set({ kind: cause, above: KINDS[cause].comfort?.high }, CAUSE_FIELDS);
  else if (cause === "") set({}, [...CAUSE_FIELDS, "say"]);
  else set({ window: "open" }, [...CAUSE_FIELDS, "switch"]);
}

/** The controls that limit the rule by occupancy, room and time of day. */
function ConditionLine({ draft }: PartProps) {
  const { texts, rooms } = useForm();
  const { t, word } = texts;
  const { rule } = draft;
  const changeHours = fieldOf(draft, "hours").change;
  const period = rule.hours?.includes("-") ? rule.hours : DEFAULT_PERIOD;

  const occupancies: Option[] = [
    ["", t("rules.anybody")],
    ...optionsOf(["occupied", "empty"], word),
  ];
  const places = rooms.map(({ key, name }): Option => [key, t("rules.inRoom", { room: name })]);
  const hours: Option[] = [
    ["", t("rules.anyHour")],
    ["working", word("working")],
    [period, t("rules.between")],
  ];

  return (
    <div class="line">
      <Choice draft={draft} name="while" options={occupancies} />
      <Choice draft={draft} name="room" options={[["", t("rules.anyRoom")], ...places]} />
      <Choice draft={draft} name="hours" options={hours} />
      {rule.hours === period && (
        <Input draft={draft} name="hours" change={(next) => changeHours(next ?? period)} />
      )}
    </div>
  );
}

/** The control for what the rule switches on: all devices of one kind, or a single device. */
function SwitchLine({ draft }: PartProps) {
  const { texts, office } = useForm();
  const { t } = texts;
  const { rule, path } = draft;

  const actuators = actuatorsForRules(office).filter(({ room }) => room === (rule.room ?? room));
  const kinds = SWITCHED_KINDS.filter((key) => actuators.some(({ kind }) => kind === key));
  const options: Option[] = [
    ["", t("rules.nothing")],
    ...kinds.map((key): Option => [key, t(`rules.all.${key}`)]),
    ...actuators.map(
      ({ actuator, name, room }): Option => [actuator, `${roomName(room)}: ${name}`],
    ),
  ];

  return (
    <div class="line">
      {t("rules.switchOn")} <Choice draft={draft} name="switch" options={options} />
      <Mistake path={`${path}.switch`} />
    </div>
  );
}

interface ChoiceProps extends PartProps {
  readonly name: string;
  readonly options: readonly Option[];
  /** By default, the list shows and changes the rule's field called `name`. */
  readonly chosen?: string;
  readonly choose?: (next: string) => void;
}

/** A drop-down list for one part of the rule. */
function Choice({
  draft: { rule, path, set },
  name,
  options,
  chosen = String(rule[name] ?? ""),
  choose = (next) => set({ [name]: next || undefined }),
}: ChoiceProps) {
  const { texts } = useForm();
  const { title } = texts.field(`${path}.${name}`, "");

  // The saved value stays in the list even if it is no longer offered, such as a deleted room.
  const isOffered = options.some(([key]) => key === chosen);
  const shown = isOffered ? options : [...options, ...optionsOf([chosen], texts.word)];
  return <Select aria-label={title} value={chosen} options={shown} choose={choose} />;
}

/** By default, the input shows and changes the rule's field called `name`. */
interface InputProps extends PartProps, Partial<Pick<ListProps, "schema" | "value" | "change">> {
  readonly name: string;
  /** The words in front of the input. Without them, only screen readers get a label. */
  readonly lead?: string;
}

/** An input for one field of the rule, with its label and any validation error. */
function Input({ draft, name, lead, ...overrides }: InputProps) {
  const { texts } = useForm();
  const field = { ...fieldOf(draft, name), ...overrides };
  const isHours = name === "hours";
  const { title } = texts.field(isHours ? field.path : `${draft.path}.limit`, "");
  const control = isHours ? name : controlFor(field.schema, name, draft.rule[name]);

  return (
    <div class="line">
      <label for={field.path} class={lead ? undefined : "visually-hidden"}>
        {lead || title}
      </label>
      <Control {...field} id={field.path} control={control} />
      <Mistake path={field.path} />
    </div>
  );
}

/** The properties that the settings form needs to edit one field of the rule. */
function fieldOf({ schema, path, rule, set }: Draft, name: string) {
  return {
    name,
    schema: schema.properties?.[name] ?? {},
    path: `${path}.${name}`,
    value: rule[name],
    around: rule,
    isRequired: false,
    change: (next: unknown) => set({ [name]: next }),
  };
}

function optionsOf(keys: readonly string[], word: (key: string) => string): Option[] {
  return keys.map((key) => [key, word(key)]);
}
