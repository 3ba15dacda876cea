import assert from "node:assert/strict";
import test from "node:test";
import { textsIn } from "#base/language/translate";

test("a name that looks like a placeholder or a key stays as it is", () => {
  const sentence = "{{sentence}} $t(mayBeOn) $& <b>";

  const text = textsIn("pt", "problems")("mayBeOn", { sentence });

  assert.equal(text, `${sentence}; pode continuar ligado`);
});
