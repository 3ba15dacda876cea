import { fetchContactWarning } from "#api/client/out-of-contact";
import { EXIT, ExitError } from "#base/exit";
import { visibleText } from "#base/text/visible-text";
import type { Cli } from "../../cli.ts";
import { hasKeyboard, readLine } from "../../prompt.ts";

/** Names the Pis that are out of contact, also with `--json`. Returns whether there are any. */
export async function warnOutOfContact(cli: Cli): Promise<boolean> {
  const warning = await fetchContactWarning(await cli.api.session(), "en");
  if (warning !== "") cli.stderr(`${visibleText(warning)}\n`);
  return warning !== "";
}

/** Call it before somebody loses access. Throws an ExitError if the person wants to wait. */
export async function confirmOutOfContact(cli: Cli): Promise<void> {
  if (await warnOutOfContact(cli)) await confirm(cli, "Go on anyway?");
}

/** Asks only at a terminal, and throws an ExitError unless the answer is yes. */
export async function confirm(cli: Cli, question: string): Promise<void> {
  if (!hasKeyboard() || cli.json) return;

  const answer = await readLine(`${visibleText(question)} (y/n)`, "shown");
  if (!/^y(es)?$/i.test(answer.trim())) throw new ExitError(EXIT.failed, "nothing was changed");
}
