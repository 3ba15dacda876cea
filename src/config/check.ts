// Validates configuration and settings against their Valibot schemas, and explains each mistake in
// plain words. For a YAML file, every message also gives the line number.
//
// The schemas' messages describe the allowed values, such as "a number from 1 to 10". This file
// completes them to "0 is not allowed: it must be a number from 1 to 10".

import * as v from "valibot";
import { err, ok, type Result } from "#base/result";
import { type MistakeReason, mistakeLine, reasonOfIssue } from "#base/settings/mistake";
import { SCHEMA_BY_KEY } from "./office-schema.ts";
import { removeRetiredSettings } from "./retired-settings.ts";
import { type ConfigFile, fileSchema } from "./schema.ts";
import type { LineProblem } from "./yaml-text.ts";

/** The most problems to show at once, which is about one screenful. */
const PROBLEMS_MAX = 20;
/** A value that is quoted in a message is truncated to this length. */
const SHOWN_LENGTH_MAX = 60;
/** Whole messages are truncated too, because a name or key in them can be as long as the file. */
const PROBLEM_LENGTH_MAX = 400;

/** Matches the keys whose value is a secret, or a URL that can contain a secret. */
const SECRET_KEY = /(?:^|_)(?:token|secret|password|url)$/;

export const EMPTY_KEY =
  "this key has no value, so it is ignored. Note that anything after # is a comment";

/** A mistake, and the path of keys to it. */
export interface ConfigMistake extends MistakeReason {
  readonly keys: readonly unknown[];
  readonly message: string;
  /** Set if the schema doesn't know the last key of the path. */
  readonly isUnknownKey?: true;
}

export interface YamlFile {
  /** The parsed content. A key without a value is null. */
  readonly value: unknown;
  /** Whether the file spells out `null` for a key, instead of leaving its value empty. */
  isExplicitNull(keys: readonly unknown[]): boolean;
  /** Warnings about text that YAML may read differently from what its author meant. */
  readonly warnings: readonly string[];
  /** Formats each problem as `path:line: sentences`, sorted by line number. */
  explain(problems: readonly ConfigMistake[]): readonly string[];
}

/** Parses the text of a YAML file. The error has one line for each problem. Never throws. */
export async function parseFile(
  path: string,
  text: string,
): Promise<Result<YamlFile, readonly string[]>> {
  const withLocation = ({ line, message }: LineProblem) => `${path}:${line}: ${message}`;
  const parsed = (await import("./yaml-text.ts")).parseText(text);
  if (!parsed.ok) return err(prepareLines(parsed.error.map(withLocation)));

  const { value, lineOf, isExplicitNull, warnings } = parsed.value;
  const explain = (problems: readonly ConfigMistake[]) => {
    const lineProblems = problems.map(({ keys, message }) => ({
      line: lineOf(keys),
      message: mistakeLine({ place: keys.map(String), detail: message }, "The file"),
    }));
    return prepareLines(
      lineProblems.sort((left, right) => left.line - right.line).map(withLocation),
    );
  };
  return ok({ value, isExplicitNull, warnings: prepareLines(warnings.map(withLocation)), explain });
}

/** Checks the text of `watercooler.yaml`. The error has one line per problem. Never throws. */
export async function checkConfig(
  path: string,
  text: string,
  warn: (warning: string) => void = () => {},
): Promise<Result<ConfigFile, readonly string[]>> {
  const parsed = await parseFile(path, text);
  if (!parsed.ok) return parsed;

  const { value, warnings, explain } = parsed.value;
  const ignored = [...removeRetiredSettings(value), ...removeEmptyKeys(fileSchema, value)];
  const problems = findProblems(fileSchema, value).map(withOfficeSettingHint);
  if (problems.length > 0) return err(explain(problems));

  for (const line of [...warnings, ...explain(ignored)]) warn(line);
  return ok(value as ConfigFile);
}

/** Validates a value and returns its mistakes. As a side effect, it deletes unknown keys. */
export function findProblems(schema: v.GenericSchema, value: unknown): readonly ConfigMistake[] {
  const found: ConfigMistake[] = [];
  for (;;) {
    const { issues = [] } = v.safeParse(schema, value);
    const unknown = found.length < PROBLEMS_MAX ? issues.filter(isUnknownKey) : [];
    if (unknown.length === 0) {
      const valueIssues = issues.filter((issue) => !isMultiKeyCheck(issue));
      found.push(...valueIssues.map(describeIssue));
      // Only report the rules that involve several keys once each key is valid on its own.
      return found.length > 0 ? found : issues.map(describeIssue);
    }

    // Valibot reports only one unknown key per mapping, so remove it and validate again.
    found.push(...unknown.map(describeIssue));
    for (const issue of unknown) removeKey(issue);
  }
}

/**
 * Deletes the known keys that have no value, so that their defaults apply. Unknown keys are left to
 * be reported as mistakes. Returns a warning for each deleted key, except for empty sections and
 * lists, which are common.
 */
export function removeEmptyKeys(schema: v.GenericSchema, value: unknown): readonly ConfigMistake[] {
  const { issues = [] } = v.safeParse(schema, value);
  // A key without a value shows up as an issue about a null inside a mapping.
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

/** Whether an issue comes from a rule that involves several keys, and has a complete message. */
function isMultiKeyCheck(issue: v.BaseIssue<unknown>): boolean {
  return issue.type === "raw_check";
}

function isUnknownKey(issue: v.BaseIssue<unknown>): boolean {
  return issue.type === "strict_object" && issue.expected === "never";
}

/** Deletes the key that an issue is about. If that key is an index, the whole list is emptied. */
function removeKey({ path }: v.BaseIssue<unknown>): void {
  const last = path?.at(-1);
  if (Array.isArray(last?.input)) last.input.length = 0;
  else if (last !== undefined) delete (last.input as Record<string, unknown>)[String(last.key)];
}

function describeIssue(issue: v.BaseIssue<unknown>): ConfigMistake {
  const keys = (issue.path ?? []).map(({ key }) => key);
  // If a list is given instead of a mapping, Valibot reports its indexes as unknown keys.
  if (Array.isArray(issue.path?.at(-1)?.input) && isUnknownKey(issue)) {
    return { keys: keys.slice(0, -1), message: "a list is not allowed: it must be a mapping" };
  }
  if (isUnknownKey(issue)) return { keys, message: issue.message, isUnknownKey: true };

  // `reason` holds the type and details of the mistake, with which the dashboard translates the
  // message.
  const reason = reasonOfIssue(issue);
  if (issue.type === "strict_object" || isMultiKeyCheck(issue))
    return { keys, message: issue.message, ...reason };
  if (issue.input === undefined)
    return { keys, message: `this key is missing: it must be ${issue.message}`, ...reason };

  // Don't quote the value if a whole mapping failed a check, because it includes all defaults.
  if (issue.type === "check" && typeof issue.input === "object") {
    return { keys, message: `it must be ${issue.message}`, ...reasonOfIssue(issue, issue.message) };
  }

  // Never quote a secret. That includes the top-level value, because someone may have written a
  // secret URL in place of a whole notification destination.
  const isHidden = keys.length === 0 || SECRET_KEY.test(String(keys.at(-1)));
  const value = isHidden ? "this value" : quoteValue(issue.input);
  const hint = issue.expected === "number" && !isHidden ? numberHint(issue.input) : "";
  const allowed = issue.message + hint;
  const message = `${value} is not allowed: it must be ${allowed}`;
  return { keys, message, ...reasonOfIssue(issue, allowed) };
}

/** Suggests the right spelling for a number written with a decimal comma, a unit or quotes. */
function numberHint(input: unknown): string {
  // This finds "21,5" in "21,5 °C".
  const [, number] = /^(-?\d+(?:[.,]\d+)?)\D*$/.exec(typeof input === "string" ? input : "") ?? [];
  return number === undefined ? "" : `; write ${number.replace(",", ".")}`;
}

/** Gives a more helpful message if an unknown key is really one of the office's settings. */
function withOfficeSettingHint(problem: ConfigMistake): ConfigMistake {
  const { keys } = problem;
  if (!problem.isUnknownKey || !SCHEMA_BY_KEY.has(keys.join("."))) return problem;
  return {
    keys,
    message:
      "this setting applies to the whole office, so it doesn't belong in this file. " +
      'Change it on the dashboard or with "watercooler settings"',
  };
}

function quoteValue(input: unknown): string {
  return truncate(JSON.stringify(input) ?? String(input), SHOWN_LENGTH_MAX);
}

function truncate(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}...` : text;
}

/** Removes control characters and duplicates, and limits the number and length of the lines. */
function prepareLines(problems: readonly string[]): readonly string[] {
  const distinct = [...new Set(problems.map((line) => line.replace(/\p{Cc}+/gu, " ")))];
  const lines = distinct.slice(0, PROBLEMS_MAX).map((line) => truncate(line, PROBLEM_LENGTH_MAX));
  if (distinct.length <= PROBLEMS_MAX) return lines;

  return [...lines, `Only the first ${PROBLEMS_MAX} of ${distinct.length} problems are shown.`];
}
