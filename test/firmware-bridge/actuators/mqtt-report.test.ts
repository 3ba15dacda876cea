import assert from "node:assert/strict";
import test from "node:test";
import { parseReportedState } from "#firmware-bridge/actuators/mqtt-report";

test("a report that matches a command means on or off, and unfamiliar states don't", () => {
  const words = { on: "cool", off: "idle" };
  const json = { on: '{"temp":23,"mode":"cool"}', off: '{"temp":23,"mode":"off"}' };
  for (const [commands, report, state] of [
    [words, "Cool\n", "on"],
    [words, "idle", "off"],
    [words, "OFF", "off"],
    [words, "heat", "other"],
    [words, "", "other"],
    [words, '{"state":"cool"}', "on"],
    [words, '{"state":null}', "other"],
    [words, '{"state":"of', "other"],
    [words, '{"led":{"state":"OFF"},"state":"heat"}', "other"],
    [words, '{"power":3}', undefined],
    [json, '{"unit":{"mode":"cool","temp":20}}', "on"],
    [json, '{"state":"OFF","mode":"heat"}', "other"],
    [{ on: "0", off: "1" }, "0", "on"],
  ] as const) {
    assert.equal(parseReportedState(report, commands), state, report);
  }
});
