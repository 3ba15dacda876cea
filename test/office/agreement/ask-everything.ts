// Asks every Pi of an office every question that the API has, and compares the answers.

import assert from "node:assert/strict";
import { SECOND_MS } from "#base/time/time";
import { Refused } from "#feature/operation";
import type { MemoryOffice, MemoryPi } from "../../support/memory-office.ts";

/**
 * The answers that are meant to differ between Pis, each with its reason. An item is an operation's
 * path, optionally followed by the name of one of its answer's fields.
 */
export const MEANT_TO_DIFFER: Readonly<Record<string, string>> = {
  "/v1/mesh": "It describes the asked Pi's own connections.",
  "/v1/nodes/self/status": "It describes the asked Pi.",
  "/v1/installer": "A new Pi installs from the asked Pi.",
  "/v1/imports/{id}/copies": "It counts the asked Pi's neighbours.",
  "/v1/full-access is_in_use": "It marks the asked Pi.",
  "/v1/history/space used_bytes": "Each Pi has its own file.",
  "/v1/health used_bytes": "Each Pi has its own file.",
};

/** Each Pi measures times with its own clock, and an entry takes a moment to reach it. */
const TIME_ERROR_MS_MAX = 10 * SECOND_MS;
const FETCH_MS_MAX = 60 * SECOND_MS;
const INSTANT = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/;
/** An operation for one item is asked about this many items of its list. */
const ITEMS_MAX = 4;

/** Values for the parameters that no list provides, by the parameter's name. */
export type Parameters = Readonly<Record<string, readonly string[]>>;

type Operation = ReturnType<typeof listReadingOperations>[number];

function listReadingOperations({ features }: MemoryOffice) {
  return features
    .flatMap(({ operations = [] }) => operations)
    .filter(({ method }) => method === "GET");
}

export interface Comparison {
  readonly differences: readonly string[];
  /** The paths of the operations that refused every request, so that little was compared. */
  readonly unanswered: readonly string[];
  /** The items of `MEANT_TO_DIFFER` that did differ. */
  readonly excused: ReadonlySet<string>;
}

export async function askEverything(
  pis: readonly [MemoryPi, ...MemoryPi[]],
  parameters: Parameters,
): Promise<Comparison> {
  const [first] = pis;
  const { office } = first;
  const differences: string[] = [];
  const unanswered: string[] = [];
  const excused = new Set<string>();

  for (const operation of listReadingOperations(office)) {
    let isAnswered = false;
    for (const target of await listTargets(first, operation, parameters)) {
      const answers = await askUntilComplete(pis, target);
      isAnswered ||= answers[0]?.status === 200;

      for (const [index, answer] of answers.entries()) {
        for (const { path, both } of findDifferences(answers[0], answer, [])) {
          const excuse = [
            operation.path,
            ...path.map((field) => `${operation.path} ${field}`),
          ].find((item) => item in MEANT_TO_DIFFER);
          if (excuse !== undefined) excused.add(excuse);
          else
            differences.push(`${target} on ${pis[index]?.host.name}, ${path.join(".")}: ${both}`);
        }
      }
    }
    if (!isAnswered) unanswered.push(operation.path);
  }
  return { differences, unanswered, excused };
}

/** A Pi only fetches the readings that it missed in this hour once someone asks for them. */
async function askUntilComplete(pis: readonly [MemoryPi, ...MemoryPi[]], target: string) {
  const [{ office }] = pis;
  for (let waitedMs = 0; ; waitedMs += SECOND_MS) {
    const answers = await office.wait(Promise.all(pis.map((pi) => ask(pi, target))));
    const isIncomplete = answers.some(({ body }) => isContainer(body) && body.complete === false);
    if (!isIncomplete) return answers;

    assert.ok(waitedMs < FETCH_MS_MAX, `The answers to ${target} stay incomplete.`);
    await office.run(SECOND_MS);
  }
}

async function ask(pi: MemoryPi, target: string): Promise<{ status: number; body: unknown }> {
  try {
    return {
      status: 200,
      body: JSON.parse(JSON.stringify((await pi.call(`GET ${target}`)) ?? null)),
    };
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return { status: error.status, body: error.message };
  }
}

/** Returns requests for an operation. Its parameters come from `parameters`, or else from its list. */
async function listTargets(pi: MemoryPi, operation: Operation, parameters: Parameters) {
  const { path } = operation;
  const inPath = [...path.matchAll(/\{(\w+)\}/g)].map(([, name]) => name as string);
  const list = inPath.length === 0 ? undefined : await ask(pi, path.slice(0, path.indexOf("/{")));
  const items = Array.isArray(list?.body) ? list.body.slice(0, ITEMS_MAX) : [];

  let requests = (items.length > 0 ? items : [{}]) as Record<string, unknown>[];
  const inQuery = listQueryParameters(operation, parameters);
  for (const name of [...inPath, ...inQuery]) {
    requests = requests.flatMap((known): Record<string, unknown>[] => {
      if (typeof known[name] === "string" && inPath.includes(name)) return [known];
      const values =
        typeof known.id === "string" && inPath.includes(name) ? [known.id] : parameters[name];
      return (values ?? ["unknown"]).map((value) => ({ ...known, [name]: value }));
    });
  }

  const targets = requests.map((values) => {
    const filled = path.replace(/\{(\w+)\}/g, (_, name) =>
      encodeURIComponent(String(values[name])),
    );
    return `${filled}?${new URLSearchParams(inQuery.map((name): [string, string] => [name, String(values[name])]))}`;
  });
  return new Set(targets);
}

/** Returns the required parameters of an operation's query, and those that choose its subject. */
function listQueryParameters({ path, query }: Operation, parameters: Parameters): string[] {
  const { entries = {} } = (query ?? {}) as { entries?: Record<string, { type: string }> };
  return Object.entries(entries)
    .filter(
      ([name, schema]) => !schema.type.endsWith("optional") || parameters[path]?.includes(name),
    )
    .map(([name]) => name);
}

/** Compares two answers, including the order of their lists and fields. */
function* findDifferences(
  left: unknown,
  right: unknown,
  path: readonly string[],
): Generator<{ path: readonly string[]; both: string }> {
  if (isContainer(left) && isContainer(right)) {
    const names = Object.keys(left);
    if (names.join() === Object.keys(right).join()) {
      for (const name of names) yield* findDifferences(left[name], right[name], [...path, name]);
      return;
    }
  } else if (left === right || isSameTime(left, right, path.at(-1) ?? "")) return;

  const expected = JSON.stringify(left)?.slice(0, 300);
  const actual = JSON.stringify(right)?.slice(0, 300);
  yield { path, both: `${actual} instead of ${expected}` };
}

function isContainer(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}

function isSameTime(left: unknown, right: unknown, field: string): boolean {
  const toMs = (value: unknown) => {
    if (typeof value === "number" && field.endsWith("_s")) return value * SECOND_MS;
    return typeof value === "string" && INSTANT.test(value) ? Date.parse(value) : Number.NaN;
  };
  return Math.abs(toMs(left) - toMs(right)) <= TIME_ERROR_MS_MAX;
}
