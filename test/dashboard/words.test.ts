import assert from "node:assert/strict";
import test from "node:test";
import { textsIn } from "#base/language/translate";
import { officeJsonSchema, platformDocuments } from "#config/json-schema";
import { UPDATE_REASONS } from "#office/updates/updater-status";
import { catalogueTexts } from "../support/catalogue-texts.ts";

const CATALOGUES = [
  "access",
  "add-device",
  "common",
  "devices",
  "network",
  "people",
  "report",
  "settings",
  "updates",
  "week",
];
/** The page says Pi, office, administrator, API token and join code instead. */
const OTHER_WORDS =
  /(?<!\p{L})(?:nodes?|mesh(?:es)?|grants?|invit\p{L}*|admins?|nós?|malhas?|convites?)(?!\p{L})/giu;
/** A command has to be quoted as it is typed. */
const COMMAND = /sudo watercooler \w+/g;

for (const name of CATALOGUES.flatMap((one) => [`en/${one}.json`, `pt-PT/${one}.json`])) {
  test(`${name} has one word for each thing`, () => {
    const texts = [...catalogueTexts(name).values()].join(" ");
    assert.ok(texts.length > 300);
    assert.deepEqual(texts.replace(COMMAND, "").match(OTHER_WORDS), null);
  });
}

test("the descriptions of the settings, which the page shows, use the same words", () => {
  assert.deepEqual(JSON.stringify(officeJsonSchema()).match(OTHER_WORDS), null);
});

test("the page has a sentence for each reason of the updater", () => {
  const reasons = textsIn("en", "updates")("reasons", { returnObjects: true });
  const missing = UPDATE_REASONS.filter((reason) => !(reason in reasons));
  assert.deepEqual(missing, []);
});

test("each setting of each platform has a label", () => {
  const labels = textsIn("en", "add-device")("fields", { returnObjects: true });
  const missing = platformDocuments().flatMap(({ name, settings }) =>
    Object.keys(settings.properties ?? {}).filter(
      (key) => !(key in labels || `${name}/${key}` in labels),
    ),
  );
  assert.deepEqual(missing, []);
});
