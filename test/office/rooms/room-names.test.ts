import assert from "node:assert/strict";
import test from "node:test";
import { isName } from "#base/readings/reading";
import { nameOfRoomKey, roomKey } from "#base/text/room-name";
import { wordsOf } from "#base/text/words";
import { findRoom, RoomFinder, roomsCalled } from "#office/rooms/find-room";
import { namesakeLabels } from "#office/rooms/identity/namesakes";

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

test("non-Latin names and very long names get distinct, valid keys", () => {
  const names = ["会議室", "会議室 2", "Кухня", "Кухня 2", "x".repeat(64), `${"x".repeat(64)}y`];
  const keys = names.map(roomKey);
  assert.equal(new Set(keys).size, names.length, keys.join(" "));
  for (const key of keys) {
    assert.ok(isName(key), key);
    assert.equal(roomKey(key), key);
  }
});

test("a room without a name is named after its key", () => {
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
  test(`"${text}" matches no room, and the suggestions are ${rooms.join(", ") || "none"}`, () => {
    assert.equal(findRoom(text, ROOMS), undefined);
    assert.deepEqual(new RoomFinder(ROOMS).match(wordsOf(text)), rooms);
  });
}

test("a current name takes priority over an old key, unless the key is spelled exactly", () => {
  const rooms = [
    { room: "meeting-room", name: "Lab" },
    { room: "lab", name: "Workshop" },
  ];
  assert.equal(findRoom("Lab", rooms), "meeting-room");
  assert.equal(findRoom("lab", rooms), "lab");
  assert.equal(findRoom("Meeting room", rooms), undefined);
  assert.deepEqual(new RoomFinder(rooms).match(["lab"]), ["meeting-room"]);
});

const KITCHENS = [
  { room: "kitchen", floor: "1" },
  { room: "kitchen-floor-2", name: "Kitchen", floor: "2" },
  { room: "kitchen-boston", name: "Kitchen", floor: "2", building: "Boston" },
  { room: "lab", building: "Boston" },
];

test("a building or a floor distinguishes rooms with the same name", () => {
  const meanings = {
    Kitchen: ["kitchen", "kitchen-floor-2", "kitchen-boston"],
    kitchen: ["kitchen"],
    "Kitchen, Boston": ["kitchen-boston"],
    "boston kitchen": ["kitchen-boston"],
    "Kitchen in Boston, floor 2": ["kitchen-boston"],
    "1st floor kitchen": ["kitchen"],
    "Kitchen on floor 2": ["kitchen-floor-2", "kitchen-boston"],
    "Lab, Boston": ["lab"],
    "Kitchen 1": [],
    "Kitchen, Paris": [],
  };
  for (const [text, rooms] of Object.entries(meanings)) {
    assert.deepEqual(roomsCalled(text, KITCHENS), rooms, text);
  }
});

test("a room's label distinguishes it from rooms with the same name, and finds that room", () => {
  const twins = [{ room: "hall" }, { room: "hall-2", name: "Hall" }];
  const rooms = [...KITCHENS, ...twins];
  const labels = namesakeLabels(rooms);
  assert.deepEqual(
    [...labels.values()],
    ["Kitchen (floor 1)", "Kitchen (floor 2)", "Kitchen (Boston)", "Hall (hall)", "Hall (hall-2)"],
  );
  for (const [room, label] of labels) assert.equal(findRoom(label, rooms), room);
});
