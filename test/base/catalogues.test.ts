import assert from "node:assert/strict";
import test from "node:test";
import { LANGUAGE_TAGS } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import { catalogueFiles } from "#catalogue-files";
import { optionalText } from "#dashboard/texts/optional-text";
import { catalogueTexts } from "../support/catalogue-texts.ts";

test("a name that looks like a placeholder or a key stays as it is", () => {
  const sentence = "{{sentence}} $t(mayBeOn) $& <b>";

  const text = textsIn("pt", "problems")("mayBeOn", { sentence });

  assert.equal(text, `${sentence}; pode continuar ligado`);
});

test("a name from a Pi has no text if it is unknown, or if its text is empty", () => {
  const t = textsIn("en", "settings");

  assert.equal(optionalText(t, "titles", "mqtt.url"), "URL of the broker");
  for (const name of ["new", "", "constructor", "__proto__", "advice.length", "a:b", "mqtt.url"]) {
    assert.equal(optionalText(t, "helps", name), undefined, name);
  }
});

const PATHS = Object.keys(catalogueFiles());
const TRANSLATIONS = PATHS.filter((path) => !path.startsWith("en/"));
const englishFor = (path: string) => catalogueTexts(path.replace(/^[^/]+/, "en"));
/** Each language has its own plural forms, but all have "other". */
const generalForm = (key: string) => key.replace(/_(zero|one|two|few|many)$/, "_other");

/** A text may say "one" or "no" in place of its count. */
function placeholdersOf(text: string): string[] {
  const names = new Set(text.match(/(?<=\{\{)\w+/g));
  return [...names].filter((name) => name !== "count").sort();
}

test("each catalogue belongs to a language, and has no key that English lacks", () => {
  for (const path of TRANSLATIONS) {
    const english = englishFor(path);
    const keys = [...catalogueTexts(path).keys()];
    const unknown = keys.filter((key) => !english.has(key) && !english.has(generalForm(key)));

    assert.ok(
      Object.values(LANGUAGE_TAGS).some((tag) => path.startsWith(`${tag}/`)),
      path,
    );
    assert.deepEqual(unknown, [], path);
  }
});

test("each translation has the placeholders of its English text", () => {
  const wrong = TRANSLATIONS.flatMap((path) => {
    const english = englishFor(path);
    return [...catalogueTexts(path)].flatMap(([key, text]) => {
      // An empty English text stands for the words of a schema, which has no placeholders.
      const source = english.get(key) ?? english.get(generalForm(key));
      const differs = source && text && `${placeholdersOf(text)}` !== `${placeholdersOf(source)}`;
      return differs ? `${path}: ${key}` : [];
    });
  });

  assert.deepEqual(wrong, []);
});

test("Portuguese has every text", () => {
  for (const path of PATHS.filter((one) => one.startsWith("en/"))) {
    const portuguese = catalogueTexts(path.replace("en", LANGUAGE_TAGS.pt));
    const missing = [...catalogueTexts(path).keys()].filter((key) => !portuguese.get(key));

    assert.deepEqual(missing, [], path);
  }
});
