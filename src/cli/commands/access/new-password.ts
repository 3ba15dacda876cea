import { keyOfPassword, PASSWORD_LENGTH_MIN, proposePassword } from "#api/client/passwords";
import { EXIT, ExitError } from "#base/exit";
import { hasKeyboard, readLine } from "../../prompt.ts";

/**
 * The key of a new password. `proposed` has its six words, unless the person chose her own.
 * Throws if her own is too easy to guess.
 */
export async function newPassword(office: string, name: string, whose: "own" | "proposed") {
  const proposed = whose === "proposed" ? await proposePassword() : null;
  const password = proposed ?? (await typedTwice(name));
  return { key: await keyOfPassword({ office, name, password }), proposed };
}

async function typedTwice(name: string): Promise<string> {
  const password = await readLine(`New password of ${name}`, "hidden");
  const { isStrongPassword } = await import("#api/client/password-strength");
  if (!isStrongPassword(password, name)) {
    throw new ExitError(
      EXIT.usage,
      "this password is too easy to guess: leave out --password to get six random words, " +
        `or use at least ${PASSWORD_LENGTH_MIN} characters, such as five unrelated words`,
    );
  }

  if (!hasKeyboard() || password === (await readLine("Once more", "hidden"))) return password;
  throw new ExitError(EXIT.usage, "the two passwords differ: try again");
}
