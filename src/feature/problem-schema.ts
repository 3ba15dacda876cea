// The API representation of a problem. It lives here because several features return problems.

import * as v from "valibot";
import { diagnosisSchema } from "#base/problems/diagnosis-schema";
import { PROBLEM_AUDIENCES, SEVERITIES } from "#base/problems/order";
import { SUBJECT_KINDS } from "#base/problems/problem-types";
import { described, list, nodeId, optionalField, word } from "./fields.ts";

const singleProblem = v.object({
  id: described(
    v.string(),
    "The problem's ID. It is the same on all Pis for as long as the problem lasts.",
  ),
  type: described(
    v.string(),
    "The type of problem, such as `pi-offline`, `battery-low` or `thermostat-paused`. The " +
      "type is `rule` if one of the office's rules raised the alert.",
  ),
  subject: v.object({
    kind: word(SUBJECT_KINDS),
    id: described(
      v.string(),
      "The ID of the affected Pi or device, or the key of the affected room.",
    ),
    name: v.string(),
  }),
  room: described(
    v.string(),
    "The room where the problem is, or an empty string if it doesn't concern a room.",
  ),
  severity: described(
    word(SEVERITIES),
    "How serious the alert is. `critical` needs someone to act now, as with a leak. `info` " +
      "means that nothing is broken, as with a stuffy room.",
  ),
  audience: described(
    word(PROBLEM_AUDIENCES),
    "Who the problem is meant for. The wall screen only shows problems for `everybody`. " +
      "Problems for `administrators` are only returned to administrators and root.",
  ),
  figures: described(
    v.record(v.string(), v.union([v.string(), v.number()])),
    "Details that depend on the type of problem. Fields that end in `_c` are in °C, and " +
      "fields that end in `_s` are in seconds.",
  ),
  diagnosis: v.exactOptional(diagnosisSchema),
  cause: described(v.string(), "The same as `id`. Within `effects`, it is the ID of the alert."),
  text: described(v.string(), "A description of the problem and how to fix it, in English."),
  reported_by: optionalField(
    list(nodeId),
    "The Pis that reported the problem, if it affects the whole office.",
  ),
  reported_by_names: optionalField(list(v.string()), "Their names, in the same order."),
});

/** The schema of a `Problem` in API responses. */
export const problemSchema = v.object({
  ...singleProblem.entries,
  effects: optionalField(
    list(singleProblem),
    "The consequences of a current alert, such as a paused thermostat. They don't count as alerts.",
  ),
});
