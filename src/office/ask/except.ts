import type { Tag, Term } from "./term.ts";

/** What a question can leave out. */
const NAMES: readonly Tag[] = ["roomName", "person", "kind"];

const QUANTIFIERS: readonly Tag[] = ["all", "every", "everyone", "anyone", "office", "room"];

/** A question without the part that its asker does not mean. */
export interface Meant {
  readonly terms: readonly Term[];
  /** The rooms and people that are left out. */
  readonly excepted: readonly Term[];
}

/** "Warmest room apart from the lab", "who is in besides Ana", "not the lab, the kitchen". */
export function withoutExcepted(terms: readonly Term[]): Meant {
  const meant: Term[] = [];
  const excepted: Term[] = [];
  for (let at = 0; at < terms.length; ) {
    const term = terms[at] as Term;
    const names = term.tags.includes("except") ? exceptedFrom(terms, at) : [];
    if (names.length > 0) {
      excepted.push(...names);
      at = terms.indexOf(names.at(-1) as Term) + 1;
    } else {
      meant.push(term);
      at++;
    }
  }
  return { terms: meant, excepted };
}

/** The names after a word such as "except": "the lab and the kitchen". */
function exceptedFrom(terms: readonly Term[], at: number): readonly Term[] {
  const names: Term[] = [];
  for (const term of terms.slice(at + 1)) {
    const isNext = names.length === 0 ? isName(term) : isSameKind(term, names[0] as Term);
    if (isNext) names.push(term);
    else if (!term.tags.includes("filler")) break;
  }
  const isAll = terms[at - 1]?.tags.some((tag) => QUANTIFIERS.includes(tag));
  // "Everywhere but the lab", but not "warm, but the lab is cold".
  if (terms[at]?.tags.includes("filler") && isAll !== true) return [];
  // "Menos CO2" is less CO2.
  if (
    terms[at]?.tags.includes("most") &&
    names[0]?.kind !== undefined &&
    !terms[at - 1]?.tags.includes("every")
  )
    return [];
  // "Somewhere that isn't the lab"
  if (terms[at]?.tags.includes("not") !== true || terms[at].text.includes(" ")) return names;
  // "Not the lab, the kitchen" means the kitchen. "Is it not the lab" names nothing else.
  const [first] = names;
  if (first === undefined) return [];
  return terms.some((other) => other !== first && isSameKind(first, other)) ? [first] : [];
}

function isName({ tags }: Term): boolean {
  return NAMES.some((tag) => tags.includes(tag));
}

function isSameKind(one: Term, other: Term): boolean {
  return NAMES.some((tag) => one.tags.includes(tag) && other.tags.includes(tag));
}
