import { SecondaryButton, submitting } from "../shell/controls.tsx";
import { useInterval } from "../shell/use-now.ts";
import "./settings-form.css";
import { useEffect, useMemo, useState } from "preact/hooks";
import { rulesOf } from "../../base/problems/problem-types.ts";
import {
  isMapping,
  itemName,
  mappingOf,
  patchBetween,
  type Values,
  withValue,
} from "../../base/settings/values.ts";
import { keepingVisitorsData, settingChanges } from "../../office/settings/changes.ts";
import type { SettingsDocument } from "../../office/settings/schemas.ts";
import { HowToGetPermission } from "../access/allowed.tsx";
import { RETRY_MS, useUser } from "../access/user.ts";
import type { LiveOffice } from "../connection/office.ts";
import {
  change,
  errorText,
  fetchDocument,
  send,
  signedFetch,
  type WriteResult,
} from "../connection/requests.ts";
import { pisText, sentenceOf } from "../problems/problems-view.tsx";
import { useProblems } from "../problems/reader-problems.ts";
import { Rules } from "../rules/rules.tsx";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";
import { FormContext, useForm } from "./form-context.ts";
import type { FormSchema } from "./form-schema.ts";
import { Conflicts } from "./settings-conflicts.tsx";
import { Fields, List, Mistake } from "./settings-form.tsx";
import { type SettingsTexts, settingsTexts } from "./settings-texts.ts";
import { WeekSettings } from "./week-settings.tsx";

const PATH = "/v1/settings";
/** Only administrators can read these sections. */
const INTEGRATIONS = ["chat", "mqtt", "announce", "influx"];

interface Loaded {
  readonly schema: FormSchema;
  readonly stored: SettingsDocument;
}

/** The settings that all Pis share, as a form that follows from their schema. */
export function OfficeSettingsView({ office }: { office: LiveOffice }) {
  const locale = useLocale();
  const texts = useMemo(() => settingsTexts(locale), [locale]);
  const [loaded, setLoaded] = useState<Loaded | "failed" | undefined>(undefined);
  const user = useUser();
  const load = async () => {
    const found = await fetchSettings();
    // A form that somebody fills in stays.
    setLoaded((last) => (found === "failed" ? (last ?? found) : found));
  };
  useEffect(() => {
    void load();
    // Somebody else may have changed them since.
    const reload = () => document.visibilityState === "visible" && void load();
    document.addEventListener("visibilitychange", reload);
    return () => document.removeEventListener("visibilitychange", reload);
  }, [user]);
  useInterval(loaded === "failed" ? RETRY_MS : undefined, load);
  if (loaded === undefined) return <p class="empty">{texts.loading}</p>;
  if (loaded === "failed") return <p class="empty">{texts.failed}</p>;
  return <Form office={office} texts={texts} {...loaded} reload={load} />;
}

interface FormProps extends Loaded {
  readonly office: LiveOffice;
  readonly texts: SettingsTexts;
  reload(): Promise<void>;
}

interface Message {
  readonly text: string;
  /** The change that takes back what was saved. */
  readonly undo?: Values;
}

/** The settings with the person's changes, and those that the person began with. */
interface Draft {
  readonly base: Values;
  readonly values: Values;
  readonly isComplete: boolean;
}

function Form({ office, texts, schema, stored, reload }: FormProps) {
  const locale = useLocale();
  const [draft, setDraft] = useState<Draft | undefined>(undefined);
  const [message, setMessage] = useState<Message | undefined>(undefined);
  const [mistakes, setMistakes] = useState<FormContext["mistakes"]>(new Map());
  // Signing in adds sections, also while there is a draft.
  const added = Object.entries(stored.values).filter(
    ([name]) => draft?.isComplete === false && INTEGRATIONS.includes(name),
  );
  const values = { ...Object.fromEntries(added), ...(draft?.values ?? stored.values) };
  const context = {
    texts,
    mistakes,
    hasDraft: draft !== undefined,
    defaultZone: stored.default_time_zone,
    office,
    rooms: [...office.rooms.keys()].sort().map((key) => ({ key, name: roomName(key) })),
  };

  /** `before`: the settings that the patch was made for. */
  const save = async (patch: Values | undefined, done: string, before = stored.values) => {
    if (patch === undefined) return setDraft(undefined);
    const result = await savePatch(patch);
    if (result.ok) {
      const undo = undoOf(patch, before);
      await reload();
      // Changes that were typed in the meantime stay.
      setDraft((newest) => (newest === draft ? undefined : newest));
      setMistakes(new Map());
      return setMessage({ text: done, undo });
    }
    const wrong = (result.errors ?? []).filter(({ place }) => place[0] === "setting");
    setMistakes(new Map(wrong.map((one) => [one.place.slice(1).join("."), one])));
    setMessage({ text: wrong.length > 0 ? texts.mistakes : errorText(result, locale.texts) });
  };
  // Only what the person changed is sent, so what others have changed meanwhile stays.
  const saveDraft = () =>
    draft && save(patchBetween(draft.base, draft.values), texts.saved, draft.base);
  const edit = (section: string, value: unknown) => {
    const base = { ...Object.fromEntries(added), ...(draft?.base ?? stored.values) };
    const next = withValue(values, [section], value);
    setDraft(patchBetween(base, next) && { base, values: next, isComplete: stored.is_complete });
    setMessage(undefined);
  };
  const discard = () => {
    setDraft(undefined);
    setMistakes(new Map());
    setMessage(undefined);
  };
  const problems = useProblems().all.filter(({ type }) => rulesOf(type).isAboutSettings);
  const isEmpty = draft === undefined && message === undefined && problems.length === 0;
  const sections = Object.entries(schema.properties ?? {}).filter(
    ([name]) => stored.is_complete || !INTEGRATIONS.includes(name),
  );

  return (
    <FormContext.Provider value={context}>
      <div class="title">
        <h2 id="office-settings-title">{texts.title}</h2>
        <p class="muted">{texts.intro}</p>
      </div>
      {!stored.is_complete && <HowToGetPermission to="administer" />}
      <Conflicts schema={schema} stored={stored} save={(patch) => void save(patch, texts.saved)} />
      <div class="office-settings">
        <form aria-labelledby="office-settings-title" onSubmit={submitting(saveDraft)}>
          <fieldset class="all">
            {sections.map(([section, part]) => (
              <Section
                key={section}
                name={section}
                schema={part}
                value={values[section]}
                change={(value) => edit(section, value)}
              />
            ))}
          </fieldset>
          {/* Says what was saved, and what does not work since then. */}
          <div class={`save${isEmpty ? " empty-save" : ""}`}>
            <div role="status">
              <p>{message?.text ?? (draft === undefined ? "" : texts.unsaved)}</p>
              {problems.map((problem) => (
                <p class="mistake" key={problem.id}>
                  {pisText(problem.reported_by ?? [])}: {sentenceOf(problem, locale)}
                </p>
              ))}
            </div>
            {message?.undo !== undefined && (
              <SecondaryButton onClick={() => void save(message.undo, texts.undone)}>
                {texts.undo}
              </SecondaryButton>
            )}
            {draft !== undefined && (
              <>
                <button type="submit">{texts.save}</button>
                <SecondaryButton onClick={discard}>{texts.discard}</SecondaryButton>
              </>
            )}
          </div>
        </form>
      </div>
    </FormContext.Provider>
  );
}

/** Signs and sends the changes of a JSON Merge Patch. */
export async function savePatch(patch: Values): Promise<WriteResult> {
  const all = await send("GET", `${PATH}/all`);
  if (!all.ok) return all;
  const stored = all.document as SettingsDocument;
  const changes = settingChanges(stored, patch, itemName(Date.now(), Math.random()));
  return keepingVisitorsData(changes, stored.values, fetchJson).then(change, () => NO_ANSWER);
}

const NO_ANSWER = { ok: false, status: 0, detail: "" } as const;

/** The patch that takes back this one, and no change of anybody else. */
function undoOf(patch: Values, before: Values, depth = 0): Values {
  const back = Object.entries(patch).map(([key, value]) => {
    const isNested = isMapping(value) && (depth === 0 || isMapping(before[key]));
    return [
      key,
      isNested ? undoOf(value, mappingOf(before[key]), depth + 1) : (before[key] ?? null),
    ];
  });
  return Object.fromEntries(back);
}

interface SectionProps {
  readonly name: string;
  readonly schema: FormSchema;
  readonly value: unknown;
  change(value: unknown): void;
}

/** Most offices use these. The others are folded until they are set. */
const FIRST = ["advice", "week", "presence", "occupancy"];

function Section({ name, schema, value, change }: SectionProps) {
  const { texts, mistakes } = useForm();
  const { title, help } = texts.field(name, schema.description);
  const Items = name === "advice" ? Rules : List;
  const [isSet] = useState(value !== undefined || FIRST.includes(name));
  const isOpen = isSet || [...mistakes.keys()].some((path) => path.split(".")[0] === name);
  return (
    <details class="panel" open={isOpen}>
      <summary>
        <h3>{title}</h3>
        <span class="muted">{help}</span>
      </summary>
      <Mistake path={name} />
      {name === "week" ? (
        <WeekSettings schema={schema} values={mappingOf(value)} change={change} />
      ) : schema.items ? (
        <Items schema={schema} path={name} value={value} change={change} />
      ) : (
        <Fields schema={schema} path={name} values={mappingOf(value)} change={change} isOptional />
      )}
    </details>
  );
}

async function fetchSettings(): Promise<Loaded | "failed"> {
  const [schema, stored] = await Promise.all([
    fetchDocument<FormSchema>(`${PATH}/schema`),
    fetchDocument<SettingsDocument>(PATH),
  ]);
  return schema && stored ? { schema, stored } : "failed";
}

async function fetchJson(path: string): Promise<unknown> {
  const reply = await signedFetch(path);
  if (!reply.ok) throw new Error(reply.statusText);
  return reply.json();
}
