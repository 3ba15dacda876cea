import * as v from "valibot";

/** Says in one line which field of an input is wrong, and why. */
export function explainIssue(issue: v.BaseIssue<unknown>): string {
  const path = v.getDotPath(issue);
  if (path === null) {
    // A union without its own message: the choice that got furthest says what is wrong.
    const choices = issue.message.startsWith("Invalid type") ? (issue.issues ?? []) : [];
    const [furthest] = [...choices].sort((a, b) => (b.path?.length ?? 0) - (a.path?.length ?? 0));
    return furthest === undefined ? messageOf(issue) : explainIssue(furthest);
  }
  if (issue.type === "strict_object" && issue.expected === "never") return `unknown field ${path}`;
  return issue.received === "undefined" ? `${path} is missing` : `${path}: ${messageOf(issue)}`;
}

/** Valibot quotes a string that stands in place of an object. Such a string may hold a password. */
function messageOf({ message, expected, input }: v.BaseIssue<unknown>): string {
  const isMisplacedString = typeof input === "string" && expected === "Object";
  return isMisplacedString && message.includes(input) ? "expected a JSON object" : message;
}
