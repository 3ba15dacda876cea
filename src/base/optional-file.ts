// Reads files that may be missing or unreadable, such as those in /proc or those of another user.

import { readFileSync, type Stats, statSync } from "node:fs";
import { tryOrUndefined } from "./result.ts";

/** Returns a file's text, or an empty string if the file is missing or can't be read. */
export function textOrEmpty(path: string): string {
  return tryOrUndefined(() => readFileSync(path, "utf8")) ?? "";
}

/** Returns a file's metadata, or undefined if the file is missing or its folder can't be read. */
export function statOf(path: string): Stats | undefined {
  return tryOrUndefined(() => statSync(path, { throwIfNoEntry: false }));
}
