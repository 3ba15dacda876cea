// For files whose absence is no error, such as those of /proc, or those of another user.
import { readFileSync, type Stats, statSync } from "node:fs";

/** Empty if the file is missing or can't be read. */
export function textOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** Undefined if the file is missing, or its folder can't be read. */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}
