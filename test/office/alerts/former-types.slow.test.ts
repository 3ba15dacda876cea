import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { currentAlertId } from "#base/problems/former-types";
import { partsOfProblemId, problemId } from "#base/problems/problem";
import {
  type Figures,
  isProblemType,
  PROBLEM_TYPES,
  type SubjectKind,
  spoilsValues,
} from "#base/problems/problem-types";
import { problemSentence } from "#base/problems/sentence";
import { HOUR_MS, SECOND_MS } from "#base/time/time";
import { ONLY } from "#mesh/tables/keys";
import type { AlertDocument } from "#office/alerts/schemas";
import { shortenAlertId } from "#office/alerts/silences";
import { episodeTable, silenceTable } from "#office/alerts/tables";
import { faultOfRecord, faultRecord, recordOfFault } from "#office/nodes/fault-record";
import { faultsTable } from "#office/nodes/tables";
import { MemoryOffice } from "../../support/memory-office.ts";

/** An ID and its figures for each type of alert in version 0.6.0. */
const FORMER_ALERTS: Record<string, Figures> = JSON.parse(
  readFileSync(new URL("alerts-0.6.0.json", import.meta.url), "utf8"),
);

function receive(type: string, figures: Figures = {}) {
  const decoded = faultRecord.decode(faultRecord.encode(recordOfFault({ type, figures })));
  assert.ok(decoded.ok);
  return decoded.value;
}

test("every alert of 0.6.0 has a current type, a matching ID and a complete sentence", () => {
  assert.ok(Object.keys(PROBLEM_TYPES).length <= 100);

  for (const [formerId, figures] of Object.entries(FORMER_ALERTS)) {
    const { kind, id, type } = partsOfProblemId(formerId);
    const subject = { kind: kind as SubjectKind, id, name: "" };
    const found = faultOfRecord(receive(type, figures), [subject.kind]);

    assert.ok(found && isProblemType(found.type), type);
    assert.equal(currentAlertId(formerId), problemId(found, subject));
    for (const language of ["en", "pt"] as const) {
      assert.doesNotMatch(problemSentence(found, language), /[{}?\0]|too-many/, type);
    }
  }
});

test("a valve's warning from 0.6.0 doesn't count as a failure", () => {
  assert.equal(spoilsValues(receive("valve-mode-auto")), false);
});

test("a fault of 0.6.0 keeps its start time and its silence, which can be deleted", async (context) => {
  const office = new MemoryOffice(context);
  const old = await office.add("old-pi", "lab");
  const pi = await office.add("new-pi", "hall");
  await office.run(10 * SECOND_MS);

  const id = `pi/${old.host.id}/too-many-hosts`;
  const fault = receive("too-many-hosts", { most: 9 });
  const startMs = Math.floor(old.context.clock.wallMs()) - HOUR_MS;
  const subject = { subjectKind: "pi", subjectId: old.host.id, subjectName: "old-pi" } as const;
  const silence = { alert: id, title: "Hosts", untilMs: startMs + 2 * HOUR_MS };
  faultsTable.set(old.context, ONLY, { faults: [fault] });
  episodeTable.set(old.context, 0, {
    id,
    fault,
    ...subject,
    severity: "warning",
    room: "",
    startMs,
  });
  silenceTable.set(old.context, shortenAlertId(old.context, id), silence);
  await office.run(SECOND_MS);

  const path = encodeURIComponent(currentAlertId(id));
  const alert = await pi.call<AlertDocument>(`GET /v1/alerts/${path}`);
  assert.match(alert.text, /more than 9 hosts/);
  assert.equal(Date.parse(alert.started_at), startMs);
  assert.equal(Date.parse(alert.silenced_until ?? ""), silence.untilMs);

  await pi.call(`DELETE /v1/silences/${path}`);
  assert.deepEqual(await pi.call("GET /v1/silences"), []);
});
