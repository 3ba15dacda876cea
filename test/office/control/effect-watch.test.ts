import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS } from "../../../src/base/time/time.ts";
import { EffectWatch, type RoomNeed } from "../../../src/office/control/effect-watch.ts";

/** The minutes with a problem, of a device that runs for 8 hours towards 21 °C. */
function reported(kind: RoomNeed["kind"], temperatureAt: (hours: number) => number): number[] {
  const watch = new EffectWatch();
  return Array.from({ length: 8 * 60 }, (_, minute) => minute).filter((minute) => {
    const temperature = Math.round(temperatureAt(minute / 60) * 10) / 10;
    watch.note({ kind, room: "Lab", temperature, setpoint: 21 }, "on", minute * MINUTE_MS);
    return watch.fault !== undefined;
  });
}

test("a room that warms or cools slowly, or holds its setpoint, is no fault", () => {
  const slow = (hours: number) => 0.4 * hours;
  const rooms = [
    reported("heating", (hours) => 15 + slow(hours)),
    reported("cooling", (hours) => 27 - slow(hours)),
    reported("heating", () => 20.7),
    reported("cooling", () => 21.4),
  ];
  assert.deepEqual(rooms.flat(), []);
});

test("a device without effect is reported after two hours, until the room follows", () => {
  assert.equal(reported("heating", (hours) => 17 - hours / 4)[0], 120);
  assert.equal(reported("cooling", (hours) => 25 + hours / 4)[0], 120);
  const minutes = reported("heating", (hours) => (hours < 3 ? 17 : 14.5 + hours));
  assert.deepEqual([minutes[0], minutes.at(-1)], [120, 179]);
});
