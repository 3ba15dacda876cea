import { answerTrend } from "./answer-trend.ts";
import type { Intent } from "./intent.ts";
import {
  answerOutputs,
  LANGUAGES,
  mentionedOutputs,
  type OutputQuestion,
  shownOutputs,
} from "./output-question.ts";
import type { Parsed } from "./parse.ts";
import { phrasingFor } from "./phrasing.ts";
import type { Answer, Asker, AskView } from "./view.ts";

const HELPS = /\b(?:help(?:s|ing)|doing anything)\b/i;
/** Meanings to which the state of a heater or fan adds something. */
const ABOUT_CLIMATE: readonly Intent["type"][] = [
  "advice",
  "reading",
  "room",
  "trend",
  "who",
  "occupancy",
];
const CHANGED_BY = { heating: "temperature", cooling: "temperature", ventilation: "co2" } as const;

/** The states of outputs. "Is the fan helping" also gets the trend of the value that it changes. */
export async function withEffect(
  question: string,
  about: OutputQuestion,
  view: AskView,
  asker: Asker,
): Promise<Answer> {
  const answer = answerOutputs(about, view, asker);
  if (!HELPS.test(question)) return answer;
  const phrasing = phrasingFor(LANGUAGES[about.language], view, asker);
  const trends = shownOutputs(about.outputs).map(({ kind, room }) => {
    if (kind === "light" || kind === "switch") return [];
    const where = { scope: "rooms", rooms: [room] } as const;
    return answerTrend(view, phrasing, { type: "trend", kind: CHANGED_BY[kind], where });
  });
  const lines = (await Promise.all(trends)).flat().map(({ text }) => text);
  return { ...answer, text: [answer.text, ...new Set(lines)].join("\n") };
}

/**
 * The state of a heater or fan, instead of "I don't know anything about the fan" in an office that
 * has one, or of "it is cold" for "should I turn the heater on". Undefined for other answers.
 */
export function insteadOfAnswer(
  question: string,
  { intent, language }: Parsed,
  view: AskView,
  asker: Asker,
): Answer | undefined {
  const about = mentionedOutputs(question, view, language.name);
  if (about === undefined) return undefined;
  const answer = answerOutputs(about, view, asker);
  if (intent.type === "advice" && intent.about === "heating" && intent.where.scope === "rooms") {
    return about.outputs.length > 0 ? answer : undefined;
  }
  // "What does the heating cost" is about something else.
  const isOutput = (word: string) => mentionedOutputs(word, view, language.name) !== undefined;
  const isTopic = intent.type === "topic" && intent.words.length === 1;
  const isUnclear = intent.type === "unknown" && !intent.place;
  if (isTopic ? !intent.words.every(isOutput) : !isUnclear) return undefined;
  const unsure = phrasingFor(LANGUAGES[about.language], view, asker).text("unsure");
  return { ...answer, text: `${unsure}\n${answer.text}` };
}

/** The states of the heaters or fans that a question about the climate mentions. */
export function besideAnswer(
  question: string,
  { intent, language }: Parsed,
  view: AskView,
  asker: Asker,
): readonly string[] {
  if (!ABOUT_CLIMATE.includes(intent.type)) return [];
  const about = mentionedOutputs(question, view, language.name);
  return about?.outputs.length ? [answerOutputs(about, view, asker).text] : [];
}
