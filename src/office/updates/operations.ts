import { itemName } from "#base/settings/values";
import { meets } from "#feature/caller";
import { type Operation, operation, Refused } from "#feature/operation";
import { nodesFeature } from "../nodes/feature.ts";
import { knownNode, NO_SUCH_NODE, nodeParams } from "../nodes/operations.ts";
import { cancelChanges, restartChange, resumeChanges, updateChange } from "./changes.ts";
import { rolloutBody, type UpdatesDocument, updatesSchema } from "./schemas.ts";
import { rolloutVersion } from "./shared/rollout-version.ts";
import type { Updates } from "./updates.ts";
import { withoutLogs } from "./views.ts";

export interface RunningUpdates {
  readonly updates: Updates;
  /** The state of updates, including the lines of the logs. */
  document(): UpdatesDocument;
}

export const updateOperations: readonly Operation<RunningUpdates>[] = [
  operation({
    at: "GET /v1/updates",
    summary: "The version that the office takes, and how far each Pi is",
    returns: updatesSchema,
    run: ({ caller }, running) => {
      const document = running.document();
      return meets(caller, "admin") ? document : withoutLogs(document);
    },
  }),
  operation({
    at: "POST /v1/updates/rollout",
    summary: "Start updating the Pis to a version. Pis that rolled it back try it again",
    needs: "admin",
    body: rolloutBody,
    returns: updatesSchema,
    answers: { 202: "The rollout has started." },
    run: async ({ body, caller, context: { clock, random } }, running) => {
      await caller.change([updateChange(body.version, itemName(clock.wallMs(), random.next()))]);
      return running.document();
    },
  }),
  operation({
    at: "POST /v1/updates/rollout/resume",
    summary: "Resume a stopped rollout without the Pis that stopped it",
    needs: "admin",
    returns: updatesSchema,
    answers: { 202: "The rollout continues.", 409: "No Pi has stopped the rollout." },
    run: async ({ caller }, running) => {
      const changes = resumeChanges(running.document());
      if (changes.length === 0) {
        throw new Refused(409, "No Pi has stopped the rollout, so there is nothing to resume.");
      }

      await caller.change(changes);
      return running.document();
    },
  }),
  operation({
    at: "DELETE /v1/updates/rollout",
    summary: "Cancel the rollout. Pis that already have the new version keep it",
    needs: "admin",
    answers: { 204: "The rollout was cancelled.", 404: "There is no rollout." },
    run: ({ caller }, running) => {
      const document = running.document();
      const version = rolloutVersion(document);
      if (version === null) throw new Refused(404, "There is no rollout to cancel.");

      return caller.change(cancelChanges(document, version));
    },
  }),
  operation({
    at: "POST /v1/nodes/{id}/restart",
    summary: "Restart the machine of a Pi",
    needs: "admin",
    params: nodeParams,
    answers: {
      204: "The Pi will restart in a moment.",
      404: NO_SUCH_NODE,
      409: "The Pi was not installed from the package, so it can't restart itself.",
    },
    run: ({ params, caller, context }, { updates }) => {
      const { id, name } = knownNode(params.id, context.use(nodesFeature));
      const change = restartChange({ id, boot: updates.reportOf(id)?.boot ?? null });
      if (change === undefined) {
        const reason = "because Watercooler was not installed there from the package";
        throw new Refused(409, `${name} can't be restarted from here, ${reason}.`);
      }

      return caller.change([change]);
    },
  }),
];
