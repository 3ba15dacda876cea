// The interface of the services that make up a running node, and the types in which they report
// metrics, refusals and changes.

import type { Audience } from "./problems/audience.ts";
import type { DiagnosisCodes } from "./problems/diagnosis.ts";
import type { Fault } from "./problems/fault.ts";
import type { InputMistake } from "./settings/mistake.ts";

/** A Prometheus metric. By convention, its name ends in its base unit, such as `_seconds`. */
export interface Metric {
  readonly name: string;
  readonly help: string;
  readonly type: "counter" | "gauge";
  readonly samples: readonly {
    readonly labels: Readonly<Record<string, string>>;
    readonly value: number;
  }[];
}

/** Creates a metric from its samples, or from one value without labels. */
const metricOf =
  (type: Metric["type"]) =>
  (name: string, help: string, values: number | Metric["samples"]): Metric => {
    const samples = typeof values === "number" ? [{ labels: {}, value: values }] : values;
    return { name, help, type, samples };
  };
export const gauge = metricOf("gauge");
export const counter = metricOf("counter");

/** Returns one sample for each value of a label. Every sample also gets the labels in `common`. */
export function samplesBy(label: string, values: Iterable<readonly [string, number]>, common = {}) {
  return [...values].map(([text, value]) => ({ labels: { ...common, [label]: text }, value }));
}

/** Whether metrics include only this node's readings ("own"), or those of all nodes ("mesh"). */
export type MetricScope = "own" | "mesh";

/** One part of a running node. Services start in order, and stop in reverse. */
export interface Service {
  start?(): void | Promise<void>;
  stop?(): void | Promise<void>;
  /** Returns the current faults of this Pi or of the office. All Pis list them as problems. */
  faults?(): readonly Fault[];
  metrics?(scope: MetricScope, reader: Audience): readonly Metric[];
}

/** Why a write was refused: an HTTP status, and a sentence that says what to do. */
export interface WriteRefusal {
  readonly status: 400 | 403 | 404 | 409 | 422 | 503 | 507;
  readonly detail: string;
  /** The codes for translating `detail`. See `refusedWrite`. */
  readonly codes?: DiagnosisCodes;
  /** The invalid values. Each `place` starts with the parts of the refused change's key. */
  readonly errors?: readonly InputMistake[];
}

/**
 * How soon a change should be shown. A change is "routine" if nobody is waiting for it, because it
 * only concerns heartbeats or slowly changing values such as temperatures.
 */
export type Urgency = "routine" | "urgent";
