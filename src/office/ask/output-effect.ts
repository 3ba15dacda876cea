import { answerTrend } from "./answer-trend.ts";
import {
  answerOutputs,
  LANGUAGES,
  type OutputQuestion,
  outputQuestion,
} from "./output-question.ts";
import type { Parsed } from "./parse.ts";
import { phrasingFor } from "./phrasing.ts";
import type { Answer, Asker, AskView } from "./view.ts";

const HELPS = /\b(?:help(?:s|ing)|doing anything)\b/i;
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
  const trends = about.outputs.map(({ kind, room }) => {
    if (kind === "light" || kind === "switch") return [];
    const where = { scope: "rooms", rooms: [room] } as const;
    return answerTrend(view, phrasing, { type: "trend", kind: CHANGED_BY[kind], where });
  });
  const lines = (await Promise.all(trends)).flat().map(({ text }) => text);
  return { ...answer, text: [answer.text, ...new Set(lines)].join("\n") };
}

/**
 * The state of a heater or fan, instead of "I don't know anything about the fan" in an office that
 * has one. Undefined for other answers.
 */
export function unsureAboutOutput(
  question: string,
  { intent, language }: Parsed,
  view: AskView,
  asker: Asker,
): Answer | undefined {
  if (intent.type !== "topic" || intent.words.length !== 1) return undefined;
  const about = outputQuestion(intent.words.join(), view, language.name, question);
  if (about === undefined || about.wanted !== undefined) return undefined;
  const answer = answerOutputs(about, view, asker);
  const unsure = phrasingFor(LANGUAGES[about.language], view, asker).text("unsure");
  return { ...answer, text: `${unsure}\n${answer.text}` };
}
