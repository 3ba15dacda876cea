// Checks the texts that a release needs, but that a contribution may leave out.

import assert from "node:assert/strict";
import test from "node:test";
import { LANGUAGE_TAGS } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import { catalogueFiles } from "#catalogue-files";
import { platformDocuments } from "#config/json-schema";
import { catalogueTexts } from "../support/catalogue-texts.ts";

test("the Portuguese translation is complete", () => {
  for (const path of Object.keys(catalogueFiles()).filter((file) => file.startsWith("en/"))) {
    const portuguese = catalogueTexts(path.replace("en", LANGUAGE_TAGS.pt));
    const missing = [...catalogueTexts(path).keys()].filter((key) => !portuguese.get(key));

    assert.deepEqual(missing, [], path);
  }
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
