import assert from "node:assert/strict";
import test from "node:test";
import { Formats } from "#base/language/formats";
import { closestLanguage, LANGUAGE_TAGS } from "#base/language/languages";
import { optionalText } from "#base/language/optional-text";
import { textsIn } from "#base/language/translate";
import { limitFault } from "#base/problems/fault";
import { problemSentence } from "#base/problems/sentence";
import { catalogueFiles } from "#catalogue-files";
import { catalogueTexts } from "../support/catalogue-texts.ts";

test("an inserted value that looks like a placeholder or a key is not expanded", () => {
  const names = "{{names}} $t(unnamedPi) $& <b>";

  const text = textsIn("pt", "problems")("effects.affected_devices", { names });

  assert.equal(text, `O problema também afeta ${names}.`);
});

test('optionalText returns undefined for unknown names, even for ones like "constructor"', () => {
  const t = textsIn("en", "settings");

  assert.equal(optionalText(t, "titles", "mqtt.url"), "MQTT broker");
  for (const name of ["new", "", "constructor", "__proto__", "answers.length", "a:b"]) {
    assert.equal(optionalText(t, "helps", name), undefined, name);
  }
});

const PATHS = Object.keys(catalogueFiles());
const TRANSLATIONS = PATHS.filter((path) => !path.startsWith("en/"));
const englishFor = (path: string) => catalogueTexts(path.replace(/^[^/]+/, "en"));
/** Matches a key's plural suffix. Each language has its own forms, but all have "other". */
const PLURAL_SUFFIX = /_(zero|one|two|few|many|other)$/;

/**
 * Returns the English text for a translation's key. A translation may have plural forms that
 * English lacks, even where English has no plural at all.
 */
function findEnglishText(english: ReadonlyMap<string, string>, key: string): string | undefined {
  return (
    english.get(key) ??
    english.get(key.replace(PLURAL_SUFFIX, "_other")) ??
    english.get(key.replace(PLURAL_SUFFIX, ""))
  );
}

/** Returns a text's placeholders except `count`, which a text may replace with "one" or "no". */
function placeholdersOf(text: string): string[] {
  const names = new Set(text.match(/(?<=\{\{)\w+/g));
  return [...names].filter((name) => name !== "count").sort();
}

test("each catalogue belongs to a language, and has no key that English lacks", () => {
  for (const path of TRANSLATIONS) {
    const english = englishFor(path);
    const keys = [...catalogueTexts(path).keys()];
    const unknown = keys.filter((key) => findEnglishText(english, key) === undefined);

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
      const source = findEnglishText(english, key);
      const differs = source && text && `${placeholdersOf(text)}` !== `${placeholdersOf(source)}`;
      return differs ? `${path}: ${key}` : [];
    });
  });

  assert.deepEqual(wrong, []);
});

test("no English text is empty", () => {
  const english = PATHS.filter((path) => path.startsWith("en/"));
  const empty = english.flatMap((path) => [...catalogueTexts(path)].filter(([, text]) => !text));

  assert.deepEqual(empty, []);
});

test("a browser gets the first of its languages that is supported, whatever the region", () => {
  assert.equal(closestLanguage(["tlh", "PT-ao", "en"]), "pt");
  assert.equal(closestLanguage(["en-US", "pt-PT"]), "en");
  assert.equal(closestLanguage(["__proto__", ""]), "en");
});

test('a problem\'s sentence uses the singular for a count of 1, and "?" for a missing count', () => {
  const limit = "too-many-problems";

  assert.match(problemSentence(limitFault(limit, { count: 1 }), "en"), /1 more problem\./);
  assert.match(problemSentence({ type: "pi-isolated", figures: {} }, "en"), /\? of \? reachable/);
});

test("the sentence about an isolated Pi has no numbers if there is only one other Pi", () => {
  const sentence = (others: number) =>
    problemSentence({ type: "pi-isolated", figures: { reached: 0, others } }, "en");

  assert.match(sentence(1), /^This Pi can't reach the other Pi\./);
  assert.match(
    sentence(2),
    /^This Pi is having trouble reaching the other Pis \(0 of 2 reachable\)/,
  );
});

test("dates in a problem use the reader's format, and stay in ISO format for the API", () => {
  const reader = { formats: new Formats("en", "en-US"), degrees: String };
  const figures = { time: "an impossible time", office_time: "2027-01-04 14:05 UTC" };
  const clock = problemSentence({ type: "clock-wrong", figures }, "en", reader);
  const expired = { type: "certificate-expired", figures: { day: "2027-01-04" } };

  assert.match(clock, /shows an impossible time, but the other Pis show Jan 4, 2027 2:05 PM UTC\./);
  assert.match(problemSentence(expired, "en", reader), /on Jan 4, 2027\./);
  assert.match(problemSentence(expired, "en"), /on 2027-01-04\./);

  const impossible = { ...expired, figures: { day: "2027-99-99" } };
  assert.match(problemSentence(impossible, "en", reader), /on 2027-99-99\./);
});

test("a stale reading is named in the reader's language, with its age", () => {
  const figures = { device: "Lab", kind: "humidity", silent_s: 600 };
  const stale = { type: "reading-stale", figures };

  assert.match(problemSentence(stale, "en"), /no humidity reading from “Lab” for over 10 min\./);
  assert.match(problemSentence(stale, "pt"), /leituras de humidade/);
});
