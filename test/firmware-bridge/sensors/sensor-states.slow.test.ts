import assert from "node:assert/strict";
import { stat } from "node:fs/promises";
import test from "node:test";
import { englishOf } from "#base/problems/diagnosis";
import { withDeadline } from "#base/time/deadline";
import { systemTimers } from "#base/time/timers";
import { deniedAdvice } from "#firmware-bridge/buses/access-denied";
import { errorOf, serialBox } from "./logged-sensors.ts";

test("the advice for a denied device matches the real cause", () => {
  // The kernel returns EPERM if the device isn't in the service's list of allowed devices.
  const listed = deniedAdvice("/dev/ttyACM0", "EPERM", "dialout");
  assert.match(englishOf(listed), /service isn't allowed to use .*DeviceAllow=\/dev\/ttyACM0 rw/);
  assert.doesNotMatch(englishOf(listed), /group/);

  // The group of this file is one of ours, so adding the user to it does not help.
  const ownGroupAdvice = deniedAdvice(process.execPath, "EACCES", "dialout");
  assert.match(
    englishOf(ownGroupAdvice),
    /^(?:Only root has|Watercooler doesn't have) permission to use /,
  );
  assert.match(
    englishOf(deniedAdvice("/dev/none", "EACCES", "gpio")),
    /Add its user to the gpio group/,
  );
});

test("an answer that arrived while the process was busy is not late", async () => {
  // `stat` is a single system call, so it completes while the event loop is blocked.
  const answer = withDeadline(systemTimers, 500, stat("/proc"), () => "no answer");
  const endMs = performance.now() + 1_000;
  while (performance.now() < endMs);
  assert.ok((await answer).isDirectory());
});

test("a loose cable neither changes the sensor's state nor floods the log", async () => {
  const { fixture, lines, device, sensor } = await serialBox();
  const states = new Set<string>();
  for (let turn = 0; turn < 300; turn++) {
    device.send('{"sensor":"air","kind":"co2","value":612}\n');
    await fixture.pass(2_000);
    device.unplug("the device is gone");
    device.plugIn();
    await fixture.pass(2_000);
    states.add(sensor.health().state);
  }

  assert.deepEqual([...states], ["ok"]);
  assert.ok(lines.length <= 2, lines.join("\n"));

  device.unplug("the device is gone");
  await fixture.pass(6_000);
  assert.equal(errorOf(sensor), "the device is gone");
  await fixture.finish(sensor.stop());
});
