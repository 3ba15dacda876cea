// Lets another process, such as the demo or a test, control a node's emulated board through a file.
// The environment variable WATERCOOLER_EMULATED_BOARD gives the node the path of that file.

import { readFileSync, renameSync, writeFileSync } from "node:fs";
import * as v from "valibot";
import type { Log } from "#base/log";
import { err, ok, type Result } from "#base/result";
import { messageOf } from "#base/time/deadline";
import type { Clock, Millis } from "#base/time/time";
import type { Hardware } from "../buses/hardware.ts";
import { EmulatedBoard } from "./board.ts";
import { type BoardDescription, type BoardState, boardSchema } from "./description.ts";

/** Unlike watching the file, polling works on every file system, and after the file is replaced. */
const POLL_MS: Millis = 200;

/** Replaces a board's file in one step, so that the node never reads half of it. */
export function writeBoardFile(path: string, description: BoardDescription): void {
  writeFileSync(`${path}.new`, JSON.stringify(description));
  renameSync(`${path}.new`, path);
}

/**
 * Returns hardware that follows the `BoardDescription` in a JSON file for as long as this process
 * runs. Fails if the file is missing or invalid. If that happens later, the board keeps its state,
 * and a warning is logged.
 */
export function followBoardFile(path: string, clock: Clock, log: Log): Result<Hardware> {
  const first = readBoardFile(path);
  if (!first.ok) return first;

  const board = new EmulatedBoard(first.value, clock);
  let wasValid = true;
  const poll = () => {
    const latest = readBoardFile(path);
    if (latest.ok) board.update(latest.value);
    else if (wasValid) log.write("warn", latest.error);
    wasValid = latest.ok;
  };
  setInterval(poll, POLL_MS).unref();
  return ok(board.hardware);
}

function readBoardFile(path: string): Result<BoardState> {
  const fail = (reason: string) => err(`Can't use ${path} as an emulated board (${reason}).`);
  try {
    const parsed = v.safeParse(boardSchema, JSON.parse(readFileSync(path, "utf8")));
    if (parsed.success) return ok(parsed.output);

    const [issue] = parsed.issues;
    return fail(`${v.getDotPath(issue) ?? "the whole file"}: ${issue.message}`);
  } catch (error) {
    return fail(messageOf(error));
  }
}
