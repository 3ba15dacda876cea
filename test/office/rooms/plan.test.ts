import assert from "node:assert/strict";
import test from "node:test";
import { choosePictureSlot, pictureChanges } from "#office/rooms/changes";
import { pictureBytes, planPictures } from "#office/rooms/plan/pictures";
import { PICTURE_BYTES_MAX, PICTURES_MAX } from "#office/rooms/shared/plan-limits";
import { meet, Site } from "../../support/office-site.ts";

const TWELVE_YEARS_MS = 12 * 365 * 86_400_000;
const threeSites = () =>
  [new Site(1, "a"), new Site(2, "b"), new Site(3, "c", TWELVE_YEARS_MS)] as const;
const large = Uint8Array.from({ length: PICTURE_BYTES_MAX }, (_, byte) => byte % 251);

/** Stores a picture in a slot, for the floor that has the same number as the slot. */
function setPicture(site: Site, bytes: Uint8Array, nowMs: number, slot = 0): void {
  const picture = { slot, id: `${nowMs}`, floor: `${slot}`, type: "image/png" } as const;
  for (const change of pictureChanges(picture, bytes)) site.change(change, nowMs);
}

function pictureOn({ replica }: Site, floor = "0") {
  const picture = planPictures(replica).find((candidate) => candidate.floor === floor);
  return picture && { type: picture.type, bytes: pictureBytes(replica, picture) };
}

test("a picture is only shown when it is complete, and a later one replaces it", () => {
  const [a, b, ahead] = threeSites();
  setPicture(ahead, large, 1);
  meet([a, b, ahead], 2);
  assert.deepEqual(pictureOn(a), { type: "image/png", bytes: large });

  setPicture(b, large.subarray(0, 10), 3);
  meet([a, b, ahead], 4);
  for (const site of [a, b, ahead]) assert.equal(pictureOn(site)?.bytes.length, 10);

  setPicture(a, large, 5);
  a.change({ key: "plan-picture-part/0/0" }, 6);
  assert.equal(pictureOn(a), undefined);
});

test("if two pictures are set concurrently, all Pis show one of them intact", () => {
  const [a, b, ahead] = threeSites();
  setPicture(a, large.subarray(0, 10), 1);
  setPicture(a, large, 2);
  setPicture(ahead, large.toReversed(), 3);
  meet([a, b, ahead], 4);
  for (const site of [a, b, ahead]) assert.deepEqual(pictureOn(site)?.bytes, large.toReversed());
});

test("each floor has its own picture, and one Pi can write a full-size picture for every floor", () => {
  const [a, b] = threeSites();
  const floors = Array.from({ length: PICTURES_MAX }, (_, slot) => `${slot}`);
  const slotFor = (floor: string, used = floors) =>
    choosePictureSlot(planPictures(a.replica), floor, used);

  for (const floor of floors)
    setPicture(a, large.subarray(Number(floor)), Number(floor), slotFor(floor));
  meet([a, b], 20);
  for (const floor of floors) {
    assert.equal(pictureOn(b, floor)?.bytes.length, PICTURE_BYTES_MAX - Number(floor));
  }

  assert.equal(slotFor("3"), 3);
  assert.equal(slotFor("roof"), undefined);
  assert.equal(slotFor("roof", floors.toSpliced(5, 1)), 5, "floor 5 has no rooms any more");
});
