// The API operations that show, start, resume and cancel a rollout, and that restart a Pi. A
// rollout updates all Pis, a few at a time. The operations only write to replicated tables, and
// each Pi then acts on what it reads there.

import { refusal } from "#base/problems/refusals";
import { newId } from "#base/text/readable-id";
import { meets } from "#feature/caller";
import { type Operation, operation, Refused } from "#feature/operation";
import { ONLY } from "#mesh/tables/keys";
import { nodesFeature } from "../nodes/feature.ts";
import { knownNode, NO_SUCH_NODE, nodeParams } from "../nodes/operations.ts";
import { cancelChanges, restartChange, resumeChanges } from "./changes.ts";
import { rolloutBody, type UpdatesDocument, updatesSchema } from "./schemas.ts";
import { rolloutVersion } from "./shared/rollout-version.ts";
import { updateTable } from "./tables.ts";
import type { Updates } from "./updates.ts";
import { withoutLogs } from "./views.ts";

export interface RunningUpdates {
  readonly updates: Updates;
  /** Returns the state of updates, including the logs, which only administrators may see. */
  document(): UpdatesDocument;
}

export const updateOperations: readonly Operation<RunningUpdates>[] = [
  operation({
    at: "GET /v1/updates",
    summary: "Get the status of the rollout and the progress of each Pi",
    returns: updatesSchema,
    run: ({ caller }, running) => {
      const document = running.document();
      return meets(caller, "admin") ? document : withoutLogs(document);
    },
  }),
  operation({
    at: "POST /v1/updates/rollout",
    summary: "Start updating all Pis to a version, even if some have rolled it back before",
    needs: "admin",
    body: rolloutBody,
    returns: updatesSchema,
    answers: { 202: "The rollout has started." },
    run: async ({ body, caller, context: { random } }, running) => {
      await caller.change([
        // The table has only one row. A new `round` ID marks this as a new attempt at the version.
        updateTable.change(ONLY, { version: body.version, round: newId("update", random) }),
      ]);
      return running.document();
    },
  }),
  operation({
    at: "POST /v1/updates/rollout/resume",
    summary: "Resume a stopped rollout, skipping the Pis that caused it to stop",
    needs: "admin",
    returns: updatesSchema,
    answers: { 202: "The rollout has resumed.", 409: "The rollout hasn't been stopped." },
    run: async ({ caller }, running) => {
      const changes = resumeChanges(running.document());
      if (changes.length === 0) {
        throw new Refused(409, refusal("rollout-not-stopped"));
      }

      await caller.change(changes);
      return running.document();
    },
  }),
  operation({
    at: "DELETE /v1/updates/rollout",
    summary: "Cancel the rollout",
    needs: "admin",
    answers: {
      204: "The rollout was cancelled. Pis that already have the new version keep it.",
      404: "There is no rollout.",
    },
    run: ({ caller }, running) => {
      const document = running.document();
      const version = rolloutVersion(document);
      if (version === null) throw new Refused(404, refusal("no-rollout"));

      return caller.change(cancelChanges(document, version));
    },
  }),
  operation({
    at: "POST /v1/nodes/{node}/restart",
    summary: "Restart a Pi",
    needs: "admin",
    params: nodeParams,
    answers: {
      204: "The Pi will restart in a moment.",
      404: NO_SUCH_NODE,
      409: "Watercooler wasn't installed from the package on this Pi, so it can't restart the Pi.",
    },
    run: ({ params, caller, context }, { updates }) => {
      const { id, name } = knownNode(params.node, context.use(nodesFeature));
      // The request names the Pi's current boot, so that the Pi only restarts once. A Pi that
      // wasn't installed from the package reports no boot, and we then get no change.
      const change = restartChange({ id, boot: updates.reportOf(id)?.boot ?? null });
      if (change === undefined) {
        throw new Refused(409, refusal("restart-unsupported", { name }));
      }

      return caller.change([change]);
    },
  }),
];
