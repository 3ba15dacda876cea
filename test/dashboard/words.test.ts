import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import test from "node:test";
import { officeJsonSchema } from "#config/json-schema";
import { updatesEnglish } from "#dashboard/texts/updates-english";
import { UPDATE_REASONS } from "#office/updates/updater-status";

const TEXTS = new URL("../../../../src/dashboard/texts/", import.meta.url);
/** The page says Pi, office, administrator, link and join code instead. */
const OTHER_WORDS =
  /(?<!\p{L})(?:nodes?|mesh(?:es)?|grants?|tokens?|invit\p{L}*|admins?|nós?|malhas?|convites?)(?!\p{L})/giu;

/** The texts in a file, without its comments, imports and the code in templates. */
function textsIn(source: string): string {
  const code = source.replace(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$|^import [^;]*;|\$\{[^}]*\}/gm, "");
  return (code.match(/"[^"\n]*"|`[^`]*`/g) ?? []).join("\n");
}

/** Slack and InfluxDB call their secrets tokens, and the settings ask for them by that name. */
const withoutTokens = (text: string) => text.replace(/tokens?/gi, "");

for (const name of readdirSync(TEXTS).filter((file) => /english|portuguese/.test(file))) {
  test(`${name} has one word for each thing`, () => {
    const texts = textsIn(readFileSync(new URL(name, TEXTS), "utf8"));
    assert.ok(texts.length > 300);
    const own = name.startsWith("settings") ? withoutTokens(texts) : texts;
    assert.deepEqual(own.match(OTHER_WORDS), null);
  });
}

test("the descriptions of the settings, which the page shows, use the same words", () => {
  assert.deepEqual(withoutTokens(JSON.stringify(officeJsonSchema())).match(OTHER_WORDS), null);
});

test("the page has a sentence for each reason of the updater", () => {
  const missing = UPDATE_REASONS.filter((reason) => !(reason in updatesEnglish.reasons));
  assert.deepEqual(missing, []);
});
