// Asks the user questions on the terminal. Scripts can pipe the answers to standard input.

import { createInterface } from "node:readline";
import { Writable } from "node:stream";
import { EXIT, ExitError } from "#base/exit";

/** The lines of piped input. All questions share one reader, because a reader buffers ahead. */
let piped: AsyncIterator<string> | undefined;

/** Whether standard input is a terminal, so that a person can answer questions. */
export function hasKeyboard(): boolean {
  return process.stdin.isTTY === true;
}

/**
 * Asks for a line on the terminal, or takes the next line of piped input. Use "hidden" for
 * passwords. Throws an ExitError if the input ends without a line.
 */
export async function readLine(question: string, typing: "shown" | "hidden"): Promise<string> {
  const { stdin: input, stderr } = process;
  if (!hasKeyboard()) {
    piped ??= createInterface({ input })[Symbol.asyncIterator]();
    const { done, value } = await piped.next();
    if (!done) return value;
    throw new ExitError(
      EXIT.usage,
      `Expected a line for "${question}" on standard input, but there was none.`,
    );
  }

  // Hide the typed characters by discarding readline's echo.
  const nowhere = new Writable({ write: (_chunk, _encoding, written) => written() });
  const output = typing === "shown" ? stderr : nowhere;
  const lines = createInterface({ input, output, terminal: true, prompt: `${question}: ` });
  if (typing === "shown") lines.prompt();
  else stderr.write(`${question}: `);

  for await (const line of lines) {
    lines.close();
    if (typing === "hidden") stderr.write("\n");
    return line;
  }

  stderr.write("\n");
  throw new ExitError(EXIT.failed, "The command was interrupted.");
}

/** Asks a question if there is a terminal, and throws an ExitError unless the answer is yes. */
export async function confirm(question: string): Promise<void> {
  if (!hasKeyboard()) return;

  const answer = await readLine(`${question} [y/N]`, "shown");
  if (!/^y(es)?$/i.test(answer.trim())) throw new ExitError(EXIT.failed, "Nothing was changed.");
}
