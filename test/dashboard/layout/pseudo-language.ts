// A made-up translation without any plain Latin letter, so that English stands out beside it.

/** Ukrainian has four plural forms, and `Intl` writes its dates without Latin letters too. */
export const PSEUDO_TAG = "uk-UA";

const PLAIN = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
const ACCENTED = "áƀçďéƒğĥíĵķĺḿñóṕɋŕšţúṽŵẋýžÁɃÇĎÉḞĞĤÍĴĶĹḾÑÓṔɊŔŠŢÚṼŴẊÝŽ";
/** German and Finnish are about this much longer than English. */
const GROWTH = 0.35;

function pseudoWord(word: string): string {
  const longer = word + word.toLowerCase().slice(0, Math.round(word.length * GROWTH));
  return [...longer].map((letter) => ACCENTED[PLAIN.indexOf(letter)]).join("");
}

function pseudoText(text: string): string {
  return text.replace(/\$t\(.*?\)|\{\{.*?\}\}|([a-z]+)/gi, (all, word) =>
    word ? pseudoWord(word) : all,
  );
}

/** Translates a catalogue by the rules of `src/locales/README.md`. */
export function pseudoCatalogue(english: object): object {
  if (Array.isArray(english)) return english.map(pseudoText);

  const entries = Object.entries(english).flatMap(([key, value]) => {
    const translated = typeof value === "string" ? pseudoText(value) : pseudoCatalogue(value);
    return ["_few", "_many", "_other"].map((form) => [key.replace(/_other$/, form), translated]);
  });
  return Object.fromEntries(entries);
}
