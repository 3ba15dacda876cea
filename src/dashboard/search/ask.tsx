import { useEffect, useRef, useState } from "preact/hooks";
import type { AnswerDocument } from "../../office/ask/schemas.ts";
import { targetChange } from "../../office/rooms/changes.ts";
import type { RoomDocument } from "../../office/rooms/schemas.ts";
import type { ThermostatDocument } from "../../office/thermostats/schemas.ts";
import { nodeNowMs } from "../connection/node-clock.ts";
import { change, errorText, fetchDocument, resultOf, signedFetch } from "../connection/requests.ts";
import { switchNow } from "../control/outputs.tsx";
import { SecondaryButton, submitting } from "../shell/controls.tsx";
import { roomName } from "../texts/format.ts";
import { type Locale, useLocale } from "../texts/locale.ts";

/** The node refuses longer questions. */
const QUESTION_LENGTH_MAX = 240;
/** Suggestions are fetched when somebody has not typed for this long. */
const TYPING_PAUSE_MS = 250;

type Reply = Pick<AnswerDocument, "answer" | "suggestions">;
const NO_REPLY: Reply = { answer: "" };

/** A box for questions such as "warmest room". Answers and suggestions open above the page. */
export function Ask() {
  const locale = useLocale();
  const { texts } = locale;
  const [question, setQuestion] = useState("");
  const [{ answer, suggestions = [] }, setReply] = useState(NO_REPLY);
  const isOpen = answer !== "" || suggestions.length > 0;
  const latest = useRef(0);

  const ask = async (text: string) => {
    latest.current += 1;
    const number = latest.current;
    const reply = await fetchAnswer(text, locale);
    // A late answer to an earlier question is ignored.
    if (number === latest.current) setReply(reply);
  };
  const complete = (text: string) => {
    if (text.trim() === "") return close();
    latest.current += 1;
    const number = latest.current;
    setTimeout(async () => {
      if (number !== latest.current) return;
      const found = await fetchDocument<Reply>(`/v1/ask/suggestions?${queryOf(text, locale)}`);
      if (number === latest.current) setReply({ ...NO_REPLY, ...found });
    }, TYPING_PAUSE_MS);
  };
  const close = () => {
    latest.current += 1;
    setReply(NO_REPLY);
  };
  const section = useRef<HTMLElement>(null);
  useEffect(() => {
    if (!isOpen) return;
    const closeOutside = ({ target }: Event) => {
      if (target instanceof Node && section.current?.contains(target) === false) close();
    };
    document.addEventListener("pointerdown", closeOutside);
    return () => document.removeEventListener("pointerdown", closeOutside);
  }, [isOpen]);

  return (
    <section
      class="ask"
      ref={section}
      aria-label={texts.ask}
      onKeyDown={({ key }) => {
        if (key === "Escape") close();
      }}
    >
      <form onSubmit={submitting(() => question.trim() !== "" && ask(question))}>
        <label class="visually-hidden" for="question">
          {texts.ask}
        </label>
        <input
          id="question"
          value={question}
          maxLength={QUESTION_LENGTH_MAX}
          placeholder={texts.askExamples}
          autocomplete="off"
          onInput={({ currentTarget: { value } }) => {
            setQuestion(value);
            complete(value);
          }}
        />
        <button type="submit">{texts.ask}</button>
      </form>
      <div class="answer" hidden={!isOpen}>
        <div class="reply">
          <p role="status">{answer}</p>
          {suggestions.map((one) => (
            <SecondaryButton
              key={one}
              onClick={() => {
                setQuestion(one);
                // The button disappears with the answer.
                section.current?.querySelector<HTMLElement>("[type=submit]")?.focus();
                void ask(one);
              }}
            >
              {one}
            </SecondaryButton>
          ))}
        </div>
        <button type="button" class="secondary close" aria-label={texts.close} onClick={close}>
          ×
        </button>
      </div>
    </section>
  );
}

function queryOf(question: string, { settings: { language, degrees } }: Locale) {
  return new URLSearchParams({ q: question, language, degrees });
}

async function fetchAnswer(question: string, locale: Locale): Promise<Reply> {
  const result = await resultOf(signedFetch(`/v1/ask?${queryOf(question, locale)}`));
  if (!result.ok) return { answer: result.detail || locale.texts.noAnswer };
  const document = result.document as AnswerDocument;
  if (document.switch !== undefined) return { answer: await switchNow(document.switch, locale) };
  if (document.target !== undefined) return { answer: await setTarget(document.target, locale) };
  return document;
}

/** Sets the target that somebody wrote, such as "set the lab to 21". The card offers to undo it. */
async function setTarget(
  { room, kind, value }: NonNullable<AnswerDocument["target"]>,
  { texts, format, settings }: Locale,
): Promise<string> {
  const known = await fetchDocument<RoomDocument>(`/v1/rooms/${room}`);
  const result = await change([
    targetChange(room, kind, value, known?.targets[kind]?.value ?? null),
  ]);
  if (!result.ok) return errorText(result, texts);
  const degrees = (one: number) => format.quantity(kind, one);
  const done = `${roomName(room)} · ${texts.target}: ${degrees(value)}`;
  if (!known?.followed_targets.includes(kind)) return `${done}. ${texts.notFollowed}`;

  const all = await fetchDocument<ThermostatDocument[]>("/v1/thermostats");
  const thermostat = all?.find((one) => one.room === room && kind === "temperature");
  if (thermostat === undefined) return done;
  const { explainThermostat } = await import("../../base/readings/thermostat.ts");
  const why = explainThermostat(thermostat, settings.language, { nowMs: nodeNowMs(), degrees });
  return `${done}. ${why}`;
}
