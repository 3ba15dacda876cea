// The measurements behind docs/internals/scale.md. They are kept in Git, so that one part can be
// measured again without the others.
import { readFileSync, writeFileSync } from "node:fs";
import type { measureFailure, measureTree } from "#test/simulator/scale/experiments";
import { inRepository } from "#test/support/repository";
import type { Results } from "../report.ts";

export interface ScaleResults {
  readonly hyparview: readonly ReturnType<typeof measureFailure>[];
  readonly plumtree: readonly ReturnType<typeof measureTree>[];
  readonly growth: Results;
  readonly "real-nodes": Results;
  readonly "home-assistant": Results;
  readonly gossipsub: Results;
}

const locate = (part: keyof ScaleResults) => inRepository(`bench/scale/results/${part}.json`);

export function saveResult(part: keyof ScaleResults, result: unknown): void {
  const round = (_: string, value: unknown) =>
    typeof value === "number" ? Number(value.toPrecision(5)) : value;
  writeFileSync(locate(part), `${JSON.stringify(result, round, 2)}\n`);
}

export function readResults(): ScaleResults {
  const read = (part: keyof ScaleResults) => JSON.parse(readFileSync(locate(part), "utf8"));
  return {
    hyparview: read("hyparview"),
    plumtree: read("plumtree"),
    growth: read("growth"),
    "real-nodes": read("real-nodes"),
    "home-assistant": read("home-assistant"),
    gossipsub: read("gossipsub"),
  };
}
