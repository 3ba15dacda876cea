import assert from "node:assert/strict";
import test from "node:test";
import { compareVersions } from "#base/text/version";

test("versions are ordered in the same way as by dpkg", () => {
  const ordered = ["0.3", "0.3.0~rc1", "0.3.0", "0.3.0a", "0.3.0+9", "0.3.0+10", "0.3.0.1", "0.10"];
  for (const [leftIndex, left] of ordered.entries()) {
    for (const [rightIndex, right] of ordered.entries()) {
      assert.equal(
        compareVersions(left, right),
        Math.sign(leftIndex - rightIndex),
        `${left} and ${right}`,
      );
    }
  }
});
