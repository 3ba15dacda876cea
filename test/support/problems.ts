import { type Fault, fault, isOfType, type Limit } from "#base/problems/fault";
import type { ProblemType } from "#base/problems/problem-types";
import { problemSentence } from "#base/problems/sentence";
import type { SensorHealth } from "#firmware-bridge/sensors/sensor";
import { type ExpectedFigures, textPattern } from "./catalogue-texts.ts";

/** The type and the figures of each problem with one of these types, to compare with `fault()`. */
export function faultsOf(
  all: readonly Fault[] | undefined,
  ...types: readonly ProblemType[]
): Fault[] {
  const wanted = (all ?? []).filter((one) => isOfType(one, ...types));

  return wanted.map(({ type, figures }) => ({ type, figures }));
}

/** The faults that report this limit. Their figures leave out the limit's name. */
export function limitFaultsOf(all: readonly Fault[], wanted: Limit): Fault[] {
  return all.flatMap(({ type, figures: { limit, ...figures } }) =>
    limit === wanted ? { type, figures } : [],
  );
}

/** The expected English sentence, for a document that has a problem's text but not its type. */
export function sentenceOf<Type extends ProblemType>(
  ...typeAndFigures: Parameters<typeof fault<Type>>
): string {
  return problemSentence(fault<Type>(...typeAndFigures), "en");
}

/** Matches a problem's sentence inside a longer text, or when only some figures are known. */
export function problemPattern(type: ProblemType, figures?: ExpectedFigures): RegExp {
  return textPattern("problems", `sentences.${type}`, figures);
}

/** The sentences of the problems with these types, one per line. To assert, prefer `faultsOf`. */
export function sentencesOf(all: readonly Fault[] | undefined, ...types: readonly ProblemType[]) {
  return faultsOf(all, ...types)
    .map((one) => problemSentence(one, "en"))
    .join("\n");
}

/** The English sentence of a failing sensor's fault. Empty if it does not fail. */
export function sentenceOfHealth(health: SensorHealth): string {
  return health.state === "failing" ? problemSentence(health.fault, "en") : "";
}
