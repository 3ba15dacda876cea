import { type Fault, isOfType } from "#base/problems/fault";
import type { ProblemType } from "#base/problems/problem-types";
import { problemSentence } from "#base/problems/sentence";
import type { SensorHealth } from "#firmware-bridge/sensors/sensor";

/** The English sentences of the faults or problems with these types, one a line. Empty: none. */
export function sentencesOf(all: readonly Fault[] | undefined, ...types: readonly ProblemType[]) {
  const wanted = (all ?? []).filter((one) => isOfType(one, ...types));
  return wanted.map((one) => problemSentence(one, "en")).join("\n");
}

/** The English sentence of a failing sensor's fault. Empty if it does not fail. */
export function sentenceOfHealth(health: SensorHealth): string {
  return health.state === "failing" ? problemSentence(health.fault, "en") : "";
}
