import * as v from "valibot";
import { err, ok, type Result } from "#base/result";
import { type MistakeReason, reasonOfIssue } from "#base/settings/mistake";
import { SCHEMA_BY_KEY } from "./office-schema.ts";
import { type ConfigFile, fileSchema } from "./schema.ts";
import type { LineProblem } from "./yaml-text.ts";

/** Problems shown at once. One screen. */
const PROBLEMS_MAX = 20;
/** Longer values are cut off in a problem. */
const SHOWN_LENGTH_MAX = 60;
/** A name or key in a problem can be as long as the file. */
const PROBLEM_LENGTH_MAX = 400;

/** Keys with a secret, or with a URL that can contain one. */
const SECRET_KEY = /(?:^|_)(?:token|secret|password|url)$/;

export const EMPTY_KEY =
  "this key has no value, so it is ignored. Note that anything after # is a comment";

/** A mistake, and the path of keys to it. */
export interface ConfigMistake extends MistakeReason {
  readonly keys: readonly unknown[];
  readonly message: string;
  /** The last of the keys is unknown. */
  readonly isUnknownKey?: true;
}

export interface YamlFile {
  /** A key without a value is null. */
  readonly value: unknown;
  isExplicitNull(keys: readonly unknown[]): boolean;
  /** Lines about text that may not mean what its writer thinks. */
  readonly warnings: readonly string[];
  /** One line for each problem, `path:line: key: message`, in the order of the file. */
  explain(problems: readonly ConfigMistake[]): readonly string[];
}

/** Parses the text of a file. Never throws. */
export async function parseFile(
  path: string,
  text: string,
): Promise<Result<YamlFile, readonly string[]>> {
  const located = ({ line, message }: LineProblem) => `${path}:${line}: ${message}`;
  const parsed = (await import("./yaml-text.ts")).parseText(text);
  if (!parsed.ok) return err(shown(parsed.error.map(located)));
  const { value, lineOf, isExplicitNull, warnings } = parsed.value;
  const explain = (problems: readonly ConfigMistake[]) => {
    const all = problems.map(({ keys, message }) => ({
      line: lineOf(keys),
      message: `${keys.join(".") || "file"}: ${message}`,
    }));
    return shown(all.sort((left, right) => left.line - right.line).map(located));
  };
  return ok({ value, isExplicitNull, warnings: shown(warnings.map(located)), explain });
}

/** Checks the text of a Pi's own file. The error has one line for each problem. Never throws. */
export async function checkConfig(
  path: string,
  text: string,
  warn: (warning: string) => void = () => {},
): Promise<Result<ConfigFile, readonly string[]>> {
  const parsed = await parseFile(path, text);
  if (!parsed.ok) return parsed;
  const { value, warnings, explain } = parsed.value;
  const empty = removeEmptyKeys(fileSchema, value);
  const problems = findProblems(fileSchema, value).map(withHint);
  if (problems.length > 0) return err(explain(problems));
  for (const line of [...warnings, ...explain(empty)]) warn(line);
  return ok(value as ConfigFile);
}

/** Says in plain words what is wrong with a value. Removes the unknown keys from it. */
export function findProblems(schema: v.GenericSchema, value: unknown): readonly ConfigMistake[] {
  const found: ConfigMistake[] = [];
  for (;;) {
    const { issues = [] } = v.safeParse(schema, value);
    const unknown = found.length < PROBLEMS_MAX ? issues.filter(isUnknownKey) : [];
    if (unknown.length === 0) {
      const wrong = issues.filter((issue) => !isRule(issue));
      found.push(...wrong.map(problemOf));
      // Rules between keys apply only if each key is right on its own.
      return found.length > 0 ? found : issues.map(problemOf);
    }
    // Valibot reports one unknown key of a mapping at a time: remove it, then check again.
    found.push(...unknown.map(problemOf));
    for (const issue of unknown) removeKey(issue);
  }
}

/**
 * Removes the known keys that have no value, so that their defaults apply. Unknown ones stay
 * mistakes. Returns a warning for each, except for an empty section, which is common.
 */
export function removeEmptyKeys(schema: v.GenericSchema, value: unknown): readonly ConfigMistake[] {
  const { issues = [] } = v.safeParse(schema, value);
  const empty = issues.filter(
    ({ input, path }) => input === null && path?.at(-1)?.type === "object",
  );
  for (const issue of empty) removeKey(issue);
  return empty
    .filter(({ expected }) => !/Object|Array/.test(expected ?? ""))
    .map(({ path }) => ({
      keys: (path ?? []).map(({ key }) => key),
      message: EMPTY_KEY,
    }));
}

function isRule(issue: v.BaseIssue<unknown>): boolean {
  return issue.type === "raw_check";
}

function isUnknownKey(issue: v.BaseIssue<unknown>): boolean {
  return issue.type === "strict_object" && issue.expected === "never";
}

function removeKey({ path }: v.BaseIssue<unknown>): void {
  const last = path?.at(-1);
  if (Array.isArray(last?.input)) last.input.length = 0;
  else if (last !== undefined) delete (last.input as Record<string, unknown>)[String(last.key)];
}

function problemOf(issue: v.BaseIssue<unknown>): ConfigMistake {
  const keys = (issue.path ?? []).map(({ key }) => key);
  if (Array.isArray(issue.path?.at(-1)?.input) && isUnknownKey(issue)) {
    return { keys: keys.slice(0, -1), message: "a list is not allowed: it must be a mapping" };
  }
  if (isUnknownKey(issue)) return { keys, message: issue.message, isUnknownKey: true };
  const reason = reasonOfIssue(issue);
  if (issue.type === "strict_object" || isRule(issue))
    return { keys, message: issue.message, ...reason };
  if (issue.input === undefined)
    return { keys, message: `this key is missing: it must be ${issue.message}`, ...reason };
  // A rule between the keys of a mapping. Its value has all defaults too.
  if (issue.type === "check" && typeof issue.input === "object") {
    return { keys, message: `it must be ${issue.message}`, ...reasonOfIssue(issue, issue.message) };
  }
  // In place of a whole announcement, somebody may have written its URL.
  const isHidden = keys.length === 0 || SECRET_KEY.test(String(keys.at(-1)));
  const value = isHidden ? "this value" : show(issue.input);
  const hint = issue.expected === "number" && !isHidden ? numberHint(issue.input) : "";
  const allowed = issue.message + hint;
  const message = `${value} is not allowed: it must be ${allowed}`;
  return { keys, message, ...reasonOfIssue(issue, allowed) };
}

/** For a number with a decimal comma, a unit or quotes. */
function numberHint(input: unknown): string {
  const [, number] = /^(-?\d+(?:[.,]\d+)?)\D*$/.exec(typeof input === "string" ? input : "") ?? [];
  return number === undefined ? "" : `; write ${number.replace(",", ".")}`;
}

function withHint(problem: ConfigMistake): ConfigMistake {
  const { keys } = problem;
  if (!problem.isUnknownKey || !SCHEMA_BY_KEY.has(keys.join("."))) return problem;
  return {
    keys,
    message:
      "this setting applies to the whole office, so it doesn't belong in this file. " +
      'Change it on the dashboard or with "watercooler settings"',
  };
}

function show(input: unknown): string {
  return cutTo(JSON.stringify(input) ?? String(input), SHOWN_LENGTH_MAX);
}

function cutTo(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}...` : text;
}

function shown(problems: readonly string[]): readonly string[] {
  const different = [...new Set(problems.map((line) => line.replace(/\p{Cc}+/gu, " ")))];
  const lines = different.slice(0, PROBLEMS_MAX).map((line) => cutTo(line, PROBLEM_LENGTH_MAX));
  const more = different.length - PROBLEMS_MAX;
  return more > 0 ? [...lines, `and ${more} more`] : lines;
}
