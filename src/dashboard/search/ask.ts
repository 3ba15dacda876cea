import { useRef, useState } from "preact/hooks";
import type { AnswerDocument } from "../../office/ask/schemas.ts";
import { targetChange } from "../../office/rooms/changes.ts";
import type { RoomDocument } from "../../office/rooms/schemas.ts";
import type { ThermostatDocument } from "../../office/thermostats/schemas.ts";
import { nodeNowMs } from "../connection/node-clock.ts";
import { change, errorText, fetchDocument, resultOf, signedFetch } from "../connection/requests.ts";
import { switchNow } from "../control/outputs.tsx";
import { roomName } from "../texts/format.ts";
import type { Locale } from "../texts/locale.ts";

/** The node refuses longer questions. */
export const QUESTION_LENGTH_MAX = 240;
/** Suggestions are fetched when somebody has not typed for this long. */
const TYPING_PAUSE_MS = 250;

interface Reply extends Pick<AnswerDocument, "answer" | "suggestions"> {
  readonly isUnderstood?: boolean;
}
const NO_REPLY: Reply = { answer: "" };

/** The answer to the last question, such as "warmest room", and questions to try. */
export function useQuestions(locale: Locale) {
  const [{ answer, suggestions = [] }, setReply] = useState(NO_REPLY);
  // A late reply to an earlier text is ignored.
  const latest = useRef(0);

  /** `otherwise` runs instead of showing that the question was not understood. */
  const ask = async (text: string, otherwise?: () => void) => {
    latest.current += 1;
    const number = latest.current;
    const reply = await fetchAnswer(text, locale);
    if (number !== latest.current) return;
    if (otherwise && !reply.isUnderstood) otherwise();
    else setReply(reply);
  };
  const complete = (text: string) => {
    latest.current += 1;
    const number = latest.current;
    setReply(NO_REPLY);
    if (text.trim() === "") return;
    setTimeout(async () => {
      if (number !== latest.current) return;
      const found = await fetchDocument<Reply>(`/v1/ask/suggestions?${queryOf(text, locale)}`);
      if (number === latest.current) setReply({ ...NO_REPLY, ...found });
    }, TYPING_PAUSE_MS);
  };
  return { answer, suggestions, ask, complete };
}

function queryOf(question: string, { settings: { language, degrees } }: Locale) {
  return new URLSearchParams({ q: question, language, degrees });
}

async function fetchAnswer(question: string, locale: Locale): Promise<Reply> {
  const result = await resultOf(signedFetch(`/v1/ask?${queryOf(question, locale)}`));
  if (!result.ok) return { answer: result.detail || locale.texts.noAnswer };

  const { switch: wish, target, intent, ...reply } = result.document as AnswerDocument;
  if (wish !== undefined) return { answer: await switchNow(wish, locale), isUnderstood: true };
  if (target !== undefined) return { answer: await setTarget(target, locale), isUnderstood: true };
  return { ...reply, isUnderstood: intent !== "unknown" };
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
