// Where a command gets its key: from a link, from a name and a password, or from `login`.

import { type Key, keyOfSecret } from "#api/client/keys";
import { keyOfPassword } from "#api/client/passwords";
import { EXIT, ExitError } from "#base/exit";
import { readInput } from "#base/settings/read-input";
import { readLine } from "./prompt.ts";

/** Links are much shorter. */
const FILE_BYTES_MAX = 4_096;

/** The key of a link, of its secret alone, or of `@FILE` with one of them. */
export function keyOfLink(given: string): Key {
  let text = given;
  try {
    if (given.startsWith("@")) text = readInput(given.slice(1), FILE_BYTES_MAX).toString();
  } catch (error) {
    throw new ExitError(EXIT.usage, `can't read ${given.slice(1)}: ${(error as Error).message}`);
  }
  const key = keyOfSecret(text);
  if (key !== undefined) return key;
  throw new ExitError(
    EXIT.usage,
    'this is not a link: use one that "watercooler access add" printed',
  );
}

/** An administrator's key. Asks for the name and the password if they are not given. */
export async function signIn(office: string, given?: string, password?: string): Promise<Key> {
  const name = given || (await readLine("Administrator's name", "shown"));
  const typed = password || (await readLine(`Password of ${name}`, "hidden"));
  return keyOfPassword({ office, name, password: typed });
}
