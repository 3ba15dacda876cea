import assert from "node:assert/strict";
import test from "node:test";
import { MINUTE_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import type { HostView } from "#office/network/mac-to-ip-map";
import { personDocuments } from "#office/people/presence";

const minute = (number: number) => instant(number * MINUTE_MS);

/** Returns a device whose last stay lasted from minute `from` to minute `to`. */
function device(state: HostView["state"], from: number, to: number): HostView {
  return {
    mac: `02:00:00:00:00:${from}`,
    state,
    ...(state === "unknown" && { reason: "no-pi" }),
    ips: [],
    stay: { sinceWallMs: from * MINUTE_MS, seenWallMs: to * MINUTE_MS },
    isShared: false,
    seenBy: [],
  };
}

function presenceWith(...devices: readonly HostView[]) {
  const owners = new Map(devices.map(({ mac }) => [mac, "Ana"]));
  const [ana] = personDocuments(devices, owners, 10 * MINUTE_MS);
  return [ana?.in, ana?.reason, ana?.since];
}

test("a person's stay continues when they switch devices, but not across an absence", () => {
  const laptop = device("here", 60, 90);
  assert.deepEqual(presenceWith(device("gone", 20, 55), laptop), [true, undefined, minute(20)]);
  assert.deepEqual(presenceWith(device("gone", 20, 45), laptop), [true, undefined, minute(60)]);
});

test("the device that was seen last decides between away and unknown", () => {
  const unknownLast = [device("gone", 10, 20), device("unknown", 30, 40)];
  assert.deepEqual(presenceWith(...unknownLast), [null, "no-pi", minute(40)]);

  const goneLast = [device("unknown", 10, 20), device("gone", 30, 40)];
  assert.deepEqual(presenceWith(...goneLast), [false, undefined, minute(40)]);
});

test("a MAC address that several devices share doesn't make a person count as in", () => {
  const repeater = { ...device("here", 10, 90), isShared: true };
  assert.deepEqual(presenceWith(repeater), [null, "shared-address", null]);

  const phoneLeft = presenceWith(repeater, device("gone", 30, 40));
  assert.deepEqual(phoneLeft, [null, "shared-address", minute(40)]);
});
