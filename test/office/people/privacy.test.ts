import assert from "node:assert/strict";
import test from "node:test";
import { LiveBoard } from "../../../src/api/live/live-board.ts";
import type { AnswerDocument } from "../../../src/office/ask/schemas.ts";
import { labelChange } from "../../../src/office/network/changes.ts";
import { phoneChange } from "../../../src/office/people/changes.ts";
import { MemoryOffice } from "../../support/memory-office.ts";

const MAC = "3c:22:fb:01:02:03";
const VISITOR = { ip: "10.0.0.9" };

const hasTime = (document: unknown) => /"(since|last_seen)":"/.test(JSON.stringify(document));

test("only administrators see when an absent person or her device was last here", async (context) => {
  const pi = await new MemoryOffice(context).add("pi", "lab");
  const visit = <T>(path: string) => pi.call<T>(`GET /v1/${path}`, undefined, VISITOR);
  await pi.change([phoneChange(MAC, "Ana"), labelChange(MAC, { name: "Tablet" })]);
  pi.see(MAC, "10.0.0.5");
  assert.ok(hasTime(await visit("people")));

  for (const state of ["unchecked", "gone"] as const) {
    pi.see(MAC, "10.0.0.5", state);
    const board = new LiveBoard(pi.context);
    board.refresh(board.names, 0);
    assert.match(JSON.stringify(await visit("network")), /"first_seen":null/);

    for (const list of ["people", "network"]) {
      assert.ok(hasTime(await pi.call(`GET /v1/${list}`)));
      assert.ok(hasTime(board.snapshot("administrators")[list]));
      assert.ok(!hasTime(await visit(list)));
      assert.ok(!hasTime([board.snapshot("users")[list], board.changesSince(0, "users")[list]]));
    }
  }

  for (const question of ["where is ana", "who is away", "who was here today", "ip of ana"]) {
    const path = `ask?q=${encodeURIComponent(question)}`;
    assert.match((await pi.call<AnswerDocument>(`GET /v1/${path}`)).answer, /[ (]\d\d:\d\d[.)]/);
    assert.doesNotMatch((await visit<AnswerDocument>(path)).answer, /[ (]\d\d:\d\d[.)]|seen/);
  }

  await pi.change([phoneChange(MAC)]);
  assert.ok(hasTime(await visit("network")), "a named host without an owner is equipment");
  await pi.change([labelChange(MAC)]);
  assert.ok(!hasTime(await visit("network")));
  assert.match(JSON.stringify(await visit("network")), /"first_seen":null/);
});
