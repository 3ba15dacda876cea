import assert from "node:assert/strict";
import test from "node:test";
import { isSameButton } from "#firmware-bridge/actuators/infrared-codes";

const POWER = "+9000 -4500 +560 -1690 +560";

test("different recordings and spellings of the same button are recognised as equal", () => {
  for (const again of [
    "+9020 -4480 +570 -1680 +555",
    "+8900 -4400 +660 -1590 +640 -125000",
    `${POWER} -40000 +9000 -2250 +560`,
  ]) {
    assert.ok(isSameButton(POWER, again) && isSameButton(again, POWER), again);
  }
  assert.ok(isSameButton("nec:0x00bf", "nec:0xBF"));
});

test("codes that differ by a single bit are different buttons, even in a later frame", () => {
  for (const [code = "", other = ""] of [
    [POWER, "+9000 -4500 +560 -560 +560"],
    [POWER, `${POWER} -560 +560`],
    [`${POWER} -30000 +3400 -430 +430`, `${POWER} -30000 +3400 -1290 +430`],
    ["nec:0x10", "nec:0x1"],
    ["nec:0x1", POWER],
  ]) {
    assert.ok(!isSameButton(code, other), other);
  }
});
