// A change in words: "Ana set Lab from 21 to 23 °C." The page and the commands make the sentence
// from the signed key and value, so that a Pi has no say in it.

import type { AUTHOR_KINDS } from "./authors.ts";
import { DEEDS, type ToldChange } from "./deeds.ts";
import { type ChangeReader, Wording } from "./wording.ts";

export interface AuthoredChange extends ToldChange {
  readonly kind: (typeof AUTHOR_KINDS)[number];
  readonly who: string | null;
  /** False: only a Pi says that this author made it. */
  readonly is_verified: boolean;
}

/**
 * Returns the sentence of each change. It is "" for one that only accompanies another, such as a
 * part of a picture. Removed devices and Pis keep the names that verified changes have for them.
 */
export function changeSentences(
  changes: readonly AuthoredChange[],
  reader: ChangeReader,
): string[] {
  const formerName = (key: string) =>
    changes
      .filter((one) => `${one.key}/`.startsWith(`${key}/`) && one.is_verified)
      .map(({ value }) => Object(value).name)
      .find((name): name is string => typeof name === "string");
  const words = new Wording({
    ...reader,
    device: (id) => reader.device(id) ?? formerName(`device/${id}`),
    pi: (id) => reader.pi(id) ?? formerName(`removed-pi/${id}`),
  });
  return changes.map((change) => sentenceOf(change, words));
}

function sentenceOf(change: AuthoredChange, words: Wording): string {
  const [register = "", first = "", second = ""] = change.key.split("/");
  // The first Pi seals the recovery key for the owner, under the same key that she confirms.
  if (register === "recovery-key" && change.kind === "recovery-key") return "";

  const deed = Object.hasOwn(DEEDS, register) ? DEEDS[register] : undefined;
  const told = { ...change, first, second, now: Object(change.value), old: Object(change.before) };
  const did = words.list([deed?.(told, words) ?? words.say("unknown")].flat());
  const who = words.say(`by-${change.kind}`, { name: change.who ?? undefined });
  return did && words.say("sentence", { who, did });
}
