import * as v from "valibot";
import { equalBytes, utf8 } from "../../base/bytes/bytes.ts";
import { RULE_DAYS } from "../../base/readings/advice-rule.ts";
import { KIND_NAMES } from "../../base/readings/kind.ts";
import type { Switched } from "../../base/readings/output.ts";
import { isName } from "../../base/readings/reading.ts";
import { PRESETS, THERMOSTAT_MODES } from "../../base/readings/thermostat.ts";
import type { Hash } from "../../base/rendezvous.ts";
import { parseJson } from "../../base/text/json.ts";
import {
  type Condition,
  type ControlFacts,
  type Decision,
  decide,
  type OutputPolicy,
} from "./decide.ts";

/**
 * Proves why an output was switched: the rules, the facts and the result, each with its SHA-256.
 * Every node can compute the decision again.
 */
export interface Receipt {
  /** Canonical JSON (RFC 8785), so that equal content has equal hashes. */
  readonly policy: string;
  readonly facts: string;
  readonly state: Switched;
  readonly policyHash: Uint8Array;
  readonly factsHash: Uint8Array;
  readonly resultHash: Uint8Array;
}

export function receiptOf(
  policy: OutputPolicy,
  facts: ControlFacts,
  decision: Decision,
  hash: Hash,
): Receipt {
  const texts = { policy: canonicalJson(policy), facts: canonicalJson(facts) };
  return {
    ...texts,
    state: decision.state,
    policyHash: hash(utf8(texts.policy)),
    factsHash: hash(utf8(texts.facts)),
    resultHash: resultHash(decision, hash),
  };
}

/** The decision that follows from a receipt. Undefined if the receipt is not true. */
export function checkReceipt(receipt: Receipt, hash: Hash): Decision | undefined {
  const { policy, facts, policyHash, factsHash } = receipt;
  if (!equalBytes(hash(utf8(policy)), policyHash)) return undefined;
  if (!equalBytes(hash(utf8(facts)), factsHash)) return undefined;
  const parsed = v.safeParse(contentSchema, [parseJson(policy), parseJson(facts)]);
  if (!parsed.success) return undefined;
  const decision = decide(...parsed.output);
  const isSame = decision.state === receipt.state;
  return isSame && equalBytes(resultHash(decision, hash), receipt.resultHash)
    ? decision
    : undefined;
}

function resultHash({ state, reason }: Decision, hash: Hash): Uint8Array {
  return hash(utf8(canonicalJson({ state, reason })));
}

function canonicalJson(value: unknown): string {
  return JSON.stringify(value, (_, part: unknown) =>
    typeof part !== "object" || part === null || Array.isArray(part)
      ? part
      : Object.fromEntries(Object.entries(part).sort(([left], [right]) => (left < right ? -1 : 1))),
  );
}

const number = v.pipe(v.number(), v.finite());
const state = v.picklist(["on", "off"]);
const kind = v.picklist(KIND_NAMES);
const value = v.union([number, v.boolean()]);
const dayPart = v.strictObject({ fromMinute: number, toMinute: number });
const standing = v.strictObject({ lastedMs: number, state: v.picklist(["waiting", "active"]) });

const rule: v.GenericSchema<unknown, Condition> = v.strictObject({
  kind: v.exactOptional(kind),
  above: v.exactOptional(number),
  below: v.exactOptional(number),
  aboveTarget: v.exactOptional(number),
  belowTarget: v.exactOptional(number),
  forMs: number,
  hysteresis: number,
  while: v.exactOptional(v.picklist(["occupied", "empty"])),
  hours: v.exactOptional(v.union([dayPart, v.literal("working")])),
  days: v.exactOptional(v.array(v.picklist(RULE_DAYS))),
});

const policySchema: v.GenericSchema<unknown, OutputPolicy> = v.strictObject({
  safe: state,
  longestRunMs: number,
  shortestRunMs: number,
  shortestPauseMs: number,
  rules: v.array(rule),
  kind: v.exactOptional(v.picklist(["heating", "cooling"])),
  thermostat: v.exactOptional(
    v.strictObject({
      mode: v.picklist(THERMOSTAT_MODES),
      usual: number,
      saving: number,
      savingCooling: number,
      frost: v.exactOptional(number),
      headStartMs: number,
      headStartMsMax: number,
    }),
  ),
});

const factsSchema: v.GenericSchema<unknown, ControlFacts> = v.strictObject({
  readings: v.array(
    v.strictObject({
      kind,
      value,
      ageMs: number,
      stale: v.boolean(),
      sensor: v.string(),
      doubt: v.exactOptional(v.literal("simulated")),
    }),
  ),
  targets: v.array(v.strictObject({ kind, value })),
  occupancy: v.exactOptional(
    v.strictObject({ state: v.exactOptional(v.picklist(["taken", "empty"])) }),
  ),
  time: v.exactOptional(
    v.strictObject({ weekday: number, minute: number, isWorking: v.boolean() }),
  ),
  state,
  lastedMs: number,
  standings: v.array(v.nullable(standing)),
  request: v.exactOptional(v.strictObject({ state, who: v.exactOptional(v.string()) })),
  tripped: v.exactOptional(v.string()),
  thermostat: v.exactOptional(
    v.strictObject({
      today: v.exactOptional(v.union([number, v.picklist(PRESETS)])),
      workInMs: v.exactOptional(number),
      isEarly: v.boolean(),
      isOccupied: v.boolean(),
      isWindowOpen: v.boolean(),
    }),
  ),
  demand: v.exactOptional(
    v.strictObject({ room: v.pipe(v.string(), v.check(isName)), claim: number }),
  ),
  opposite: v.exactOptional(
    v.strictObject({ claim: number, mayRun: v.boolean(), isUnknown: v.boolean() }),
  ),
});

const contentSchema = v.tuple([policySchema, factsSchema]);
