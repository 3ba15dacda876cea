import assert from "node:assert/strict";
import test from "node:test";
import { isName } from "#base/readings/reading";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import { wordsOf } from "#base/text/words";
import { findRoom, RoomFinder, roomCalled } from "#office/rooms/find-room";

const KEYS = [
  ["Küche", "kuche"],
  ["Sala de reuniões", "sala-de-reunioes"],
  ["R&D", "r-d"],
  ["Meeting Room", "meeting-room"],
  ["Große Halle / Süd", "grosse-halle-sud"],
  ["lab_2.east", "lab_2.east"],
  [" 2nd floor (east) ", "2nd-floor-east"],
] as const;

for (const [name, key] of KEYS) {
  test(`a room called "${name}" has the key ${key}`, () => assert.equal(roomKey(name), key));
}

test("names in other scripts and long names get keys of their own", () => {
  const names = ["会議室", "会議室 2", "Кухня", "Кухня 2", "x".repeat(64), `${"x".repeat(64)}y`];
  const keys = names.map(roomKey);
  assert.equal(new Set(keys).size, names.length, keys.join(" "));
  for (const key of keys) {
    assert.ok(isName(key), key);
    assert.equal(roomKey(key), key);
  }
});

test("a room without a name is called like its key", () => {
  assert.equal(nameOfRoomKey("meeting-room"), "Meeting room");
});

const ROOMS = [
  { room: "meeting-room" },
  { room: "kuche", name: "Küche" },
  { room: "r-d", name: "R&D" },
  { room: "lab", name: "Werkstatt" },
  { room: "room-1" },
  { room: "room-2" },
];

const FOUND = [
  ["meeting-room", "meeting-room"],
  ["Meeting Room", "meeting-room"],
  ["meetingroom", "meeting-room"],
  ["küche", "kuche"],
  ["KUCHE", "kuche"],
  ["R & D", "r-d"],
  ["werkstatt", "lab"],
  ["lab", "lab"],
] as const;

for (const [text, room] of FOUND) {
  test(`"${text}" finds ${room}`, () => {
    assert.equal(findRoom(text, ROOMS), room);
  });
}

const SIMILAR = [
  ["metting room", ["meeting-room"]],
  ["kitchen", []],
  ["kueche", ["kuche"]],
  ["meeting", ["meeting-room"]],
  ["", []],
  ["&", []],
] as const;

for (const [text, rooms] of SIMILAR) {
  test(`"${text}" is no room, and similar are ${rooms.join(", ") || "none"}`, () => {
    assert.equal(findRoom(text, ROOMS), undefined);
    assert.deepEqual(new RoomFinder(ROOMS).match(wordsOf(text)), rooms);
  });
}

const CALLED = [
  ["Lab", "meeting-room", "lab"],
  ["werkstatt", "meeting-room", "lab"],
  ["Meeting Rooms", "kuche", "meeting-room"],
  ["Meeting Room", "meeting-room", undefined],
  ["Library", "meeting-room", undefined],
] as const;

for (const [name, room, holder] of CALLED) {
  const says = holder === undefined ? "no other room" : holder;
  test(`"${name}", as a new name of ${room}, already means ${says}`, () => {
    assert.equal(roomCalled(name, room, ROOMS), holder);
  });
}

test("a room's key counts more than the same name of another room", () => {
  const rooms = [{ room: "meeting-room", name: "Lab" }, { room: "lab" }];
  assert.equal(findRoom("Lab", rooms), "lab");
  assert.deepEqual(new RoomFinder(rooms).match(["lab"]), ["lab"]);
});
