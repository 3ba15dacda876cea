import assert from "node:assert/strict";
import test from "node:test";
import { LiveBoard } from "#api/live/live-board";
import { fault } from "#base/problems/fault";
import type { ProblemAudience } from "#base/problems/order";
import { problemOf, THE_OFFICE } from "#base/problems/problem";
import type { LiveChange } from "#dashboard/connection/live-messages";
import { FakeOffice, idOf, node, reading } from "../support/api-fake-office.ts";
import { systemClock } from "../support/api-harness.ts";

const ALL = new Set(["rooms", "nodes", "network", "mesh"]);

const changesOf = (board: LiveBoard, version: number, audience: ProblemAudience) =>
  board.changesSince(version, audience) as unknown as LiveChange;

function boardOf(office: FakeOffice): LiveBoard {
  const board = new LiveBoard(office.context(systemClock, { write: () => {} }));
  board.refresh(ALL, 0);
  return board;
}

test("a reader receives only changes that are new to it", () => {
  const office = new FakeOffice();
  const hall = reading({ kind: "humidity", room: "hall", value: 40 });
  office.readingList = [...office.readingList, hall];
  const board = boardOf(office);
  const { version } = board;
  assert.equal(board.refresh(ALL, 100), false);
  assert.deepEqual(changesOf(board, version, "users"), { type: "change" });
  office.readingList = [reading({ kind: "temperature", value: 22 }), hall];
  assert.equal(board.refresh(ALL, 200), true);
  const change = changesOf(board, version, "users");
  assert.deepEqual(Object.keys(change), ["type", "rooms"]);
  assert.deepEqual(
    change.rooms?.map(({ room }) => room),
    ["kitchen"],
  );
  assert.deepEqual(changesOf(board, board.version, "users"), { type: "change" });
});

test("a slow reader receives only the newest value", () => {
  const office = new FakeOffice();
  const board = boardOf(office);
  const { version } = board;
  for (let value = 0; value < 50; value++) {
    office.readingList = [reading({ kind: "temperature", value })];
    board.refresh(ALL, value);
  }
  const { rooms } = changesOf(board, version, "users");
  assert.equal(rooms?.length, 1);
  assert.equal(rooms?.[0]?.readings.temperature?.value, 49);
});

test("a removal is sent until all readers have it, or the node returns", () => {
  const office = new FakeOffice();
  office.nodeList = [node(1, "kitchen-pi"), node(2, "hall-pi")];
  const board = boardOf(office);
  const { version } = board;
  office.nodeList = [node(1, "kitchen-pi")];
  board.refresh(ALL, 1);
  assert.deepEqual(changesOf(board, version, "users").gone, { nodes: [idOf(2)] });
  office.nodeList = [node(1, "kitchen-pi"), node(2, "hall-pi")];
  board.refresh(ALL, 2);
  assert.equal(changesOf(board, version, "users").gone, undefined);
  assert.equal(changesOf(board, version, "users").nodes?.length, 1);
  office.nodeList = [node(1, "kitchen-pi")];
  board.refresh(ALL, 3);
  board.prune(board.version);
  assert.equal(changesOf(board, version, "users").gone, undefined);
});

test("growing ages are not sent; a new sign of life is, if ages are included", () => {
  const office = new FakeOffice();
  const lostFor = (ageMs: number) => {
    office.nodeList = [node(1, "kitchen-pi", { state: "lost", ageMs })];
  };
  lostFor(1_000);
  const board = boardOf(office);
  lostFor(6_000);
  assert.equal(board.refresh(ALL, 5_000, "ages"), false);
  lostFor(1_000);
  assert.equal(board.refresh(ALL, 6_000), false);
  assert.equal(board.refresh(ALL, 6_000, "ages"), true);
});

test("a living node is sent only when it changes, though it says something all the time", () => {
  const office = new FakeOffice();
  office.nodeList = [node(1, "kitchen-pi", { ageMs: 6_000 })];
  const board = boardOf(office);
  office.nodeList = [node(1, "kitchen-pi", { ageMs: 0 })];
  assert.equal(board.refresh(ALL, 6_000, "ages"), false);
  office.nodeList = [node(1, "kitchen-pi", { ageMs: 0, state: "lost" })];
  assert.equal(board.refresh(ALL, 6_000), true);
});

test("only administrators receive a chore, and hear of its end", () => {
  const office = new FakeOffice();
  const board = boardOf(office);
  const { version } = board;
  const chore = problemOf(fault("recovery-key-unsaved"), { subject: THE_OFFICE, room: "" });
  office.problemList = [chore];
  board.refresh(ALL, 1);
  assert.deepEqual(changesOf(board, version, "administrators").alerts, [chore]);
  assert.deepEqual(board.snapshot("administrators").alerts, [chore]);
  assert.deepEqual(changesOf(board, version, "users"), { type: "change" });
  assert.deepEqual(board.snapshot("users").alerts, []);

  office.problemList = [];
  board.refresh(ALL, 2);
  assert.deepEqual(changesOf(board, version, "administrators").gone, { alerts: [chore.id] });
  assert.deepEqual(changesOf(board, version, "users"), { type: "change" });
});
