import type { RuleMeaning } from "./class-or-rules.ts";
import type { Intent } from "./intent.ts";
import type { Sentence } from "./sentence.ts";
import { isOneOf } from "./term.ts";
import { LAST_ONE } from "./yes-no.ts";

const OFFICE = /(?:office|building|escritorio|predio)$/;
const MANNERS: readonly Intent["type"][] = ["greeting", "thanks", "bye"];

/**
 * Somebody who locks up needs to know about all rooms, whichever one the text names: "I tidied the
 * kitchen, am I the last one". So a part about one room gets no yes or no, and the office is added.
 */
export function withWholeOffice<Part extends RuleMeaning>(
  parts: readonly [Part, ...Part[]],
  said: Sentence,
): readonly [Part, ...Part[]] {
  const office = { scope: "office" } as const;
  // "Good night, locking up now" must get more than a goodbye.
  if (said.has("lockUp") && parts.every(({ intent }) => MANNERS.includes(intent.type))) {
    return [{ ...parts[0], intent: { type: "who", where: office }, ignored: [] }];
  }
  const ofRoom = parts.find(({ intent }) => isPresence(intent) && intent.where.scope === "rooms");
  if (ofRoom === undefined || !isAboutLockingUp(said)) return parts;
  const hasOffice = parts.some(
    ({ intent }) => intent.type === "who" && intent.where.scope === "office",
  );
  const open = (part: Part): Part =>
    isPresence(part.intent) && part.intent.where.scope === "rooms"
      ? { ...part, intent: { type: "who", where: part.intent.where } }
      : part;
  const [first, ...others] = parts;
  if (hasOffice) return [open(first), ...others.map(open)];
  return [{ ...ofRoom, intent: { type: "who", where: office }, ignored: [] }, ...parts.map(open)];
}

function isPresence(intent: Intent): intent is Extract<Intent, { type: "who" | "occupancy" }> {
  return intent.type === "who" || intent.type === "occupancy";
}

/** "Can I lock up", "is the office empty", but not "can I lock the lab". */
function isAboutLockingUp({ terms }: Sentence): boolean {
  return terms.some(({ tags, text, rooms }, at) => {
    if (LAST_ONE.test(text) || (OFFICE.test(text) && rooms === undefined)) return true;
    const isOfRoom = [terms[at + 1], terms[at + 2]].some((next) => next?.rooms !== undefined);
    return isOneOf(tags, "lockUp") && !(isOfRoom && /^(?:lock|fechar|trancar)$/.test(text));
  });
}
