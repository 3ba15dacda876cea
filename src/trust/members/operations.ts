import * as v from "valibot";
import type { NodeId } from "../../base/id.ts";
import { list, textParameter } from "../../feature/fields.ts";
import { type Operation, operation } from "../../feature/operation.ts";
import { readIfThere } from "../keys/identity.ts";
import type { MembersOfOffice } from "./feature.ts";
import { installerSchema, joinCodeSchema, memberSchema, signedEntrySchema } from "./schemas.ts";

/** `install.sh` writes the first file for a published release, the second for a clone. */
const APT_SOURCE = "/etc/apt/sources.list.d/watercooler.sources";
const FROM_CLONE = "/etc/watercooler/installer";

export const memberOperations: readonly Operation<MembersOfOffice>[] = [
  operation({
    at: "GET /v1/members",
    summary: "All Pis, with what a client needs to remove or replace one",
    returns: list(memberSchema),
    answers: { 200: "The Pis." },
    run: (_, { members }) => members.documents(),
  }),
  operation({
    at: "GET /v1/members/{pi}/history",
    summary: "The entries by which other Pis check a Pi's past readings, for its removal",
    needs: "view",
    params: v.object({ pi: textParameter("did:key:z6Mk") }),
    returns: list(signedEntrySchema),
    answers: { 200: "The entries. An unknown Pi has none." },
    run: ({ params }, { members }) => members.history(params.pi as NodeId),
  }),
  operation({
    at: "GET /v1/join-codes",
    summary: "All join codes, by their public keys",
    needs: "administrator",
    returns: list(joinCodeSchema),
    answers: { 200: "The join codes." },
    run: (_, { members }) => members.codes(),
  }),
  operation({
    at: "GET /v1/installer",
    summary: "The command that installs Watercooler on a new Pi, in the same way as on this one",
    needs: "administrator",
    returns: installerSchema,
    answers: { 200: "The command." },
    run: () => {
      const [, repository] = /^URIs: (\S+)$/m.exec(readIfThere(APT_SOURCE) ?? "") ?? [];
      const published = repository && `curl -fsSL ${repository}/install.sh | sudo sh -s --`;
      return { command: published || readIfThere(FROM_CLONE)?.trim() || "sudo sh install.sh" };
    },
  }),
];
