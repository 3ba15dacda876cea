import { textsIn } from "#base/language/translate";
import { isOfType } from "#base/problems/fault";
import type { Problem } from "#base/problems/problem";
import { problemSentence, withoutFullStop } from "#base/problems/sentence";
import type { AskView } from "../view.ts";
import { type AnswerLine, capitalized, firstLines, type Lines, type Phrasing } from "./phrasing.ts";

/** Picks the warnings and critical alerts of rules, which no answer may gloss over. */
export function findDangers({ problems }: AskView): readonly Problem[] {
  return problems.filter((alert) => alert.severity !== "info" && isOfType(alert, "rule"));
}

/** A room can be in danger while its values are comfortable, because they are medians. */
export function isInDanger(view: AskView, room: string): boolean {
  return findDangers(view).some((alert) => alert.room === room);
}

export function offlineLine(
  phrasing: Phrasing,
  { id, name, ageMs }: AskView["nodes"][number],
): AnswerLine {
  const text = phrasing.text("nodeSilent", { node: name, span: phrasing.span(ageMs) });
  return { text, ageMs, sources: [id] };
}

export function problemLines(
  view: AskView,
  phrasing: Phrasing,
  problems: readonly Problem[],
): Lines {
  return firstLines(
    phrasing,
    problems.map((one) => problemLine(view, phrasing, one)),
  );
}

function problemLine(view: AskView, phrasing: Phrasing, problem: Problem): AnswerLine {
  const { subject, room } = problem;
  const degrees = (degC: number) => phrasing.value("temperature", degC);
  const language = phrasing.language.name;
  const sentence = problemSentence(problem, language, { formats: phrasing.formats, degrees });
  const detail = withoutFullStop(sentence);
  if (subject.kind === "office") return { text: `${capitalized(detail)}.` };

  const pi = view.nodes.find(({ id }) => subject.kind === "pi" && id === subject.id);
  if (pi !== undefined && pi.state !== "online") {
    const offline = offlineLine(phrasing, pi);
    // The line already says that the Pi is offline, so only the advice is added.
    const advice = isOfType(problem, "pi-offline")
      ? textsIn(language, "problems")("checkOfflinePi")
      : `${capitalized(detail)}.`;
    return { ...offline, text: `${offline.text} ${advice}` };
  }

  const node =
    subject.kind === "device" ? `${subject.name} (${phrasing.room(room)})` : subject.name;
  return { text: phrasing.text("nodeProblem", { node, detail }), sources: pi ? [pi.id] : [] };
}
