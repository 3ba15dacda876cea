import { base64urlnopad } from "@scure/base";
import * as v from "valibot";
import { fromBase64url } from "#base/bytes/bytes";
import { type SignedChange, valueHash } from "#base/change";
import { meets } from "#feature/caller";
import type { FeatureContext } from "#feature/feature";
import { instant, list, optionalField, textParameter } from "#feature/fields";
import { type Call, type Operation, operation, Refused } from "#feature/operation";
import {
  administrator,
  EXAMPLE_KEY,
  linkTable,
  listedAdministrators,
  ownerTable,
  recoveryKeyTable,
} from "#feature/writers";
import { ONLY } from "#mesh/tables/keys";
import type { AnyRegister } from "#mesh/tables/register";
import { officeWallMs } from "../nodes/office-clock.ts";
import { thermostatsFeature } from "../thermostats/feature.ts";
import type { Access } from "./access.ts";
import { carryAgain, carryChanges, hasEnded, keysToChange, registerOf } from "./changes.ts";
import { logsValue, readLog } from "./log.ts";
import * as schemas from "./schemas.ts";
import { setupLinkOf } from "./shared/recovery-key.ts";

const CHANGE_ANSWERS = {
  403: "The signer may not make a change.",
  404: "A change names an unknown room.",
  409: "A newer change replaces one of them.",
  422: "A key or a value is invalid.",
};

export const accessOperations: readonly Operation<Access>[] = [
  operation({
    at: "GET /v1/access",
    summary: "The office's id and administrators, and what the sender of this request may do",
    needs: "nothing",
    returns: schemas.accessSchema,
    run: accessDocument,
  }),
  operation({
    at: "POST /v1/owner",
    summary: "Name the first owner, with a proof of the setup code. It works once",
    needs: "nothing",
    body: schemas.ownerBody,
    answers: { 403: "The code is wrong, or the first Pi is off.", 409: "There is an owner." },
    run: ({ body }, { recovery }) => recovery.requestOwner(body),
  }),
  operation({
    at: "GET /v1/recovery-key",
    summary: "The recovery key, sealed so that only the owner can open it",
    needs: "administrator",
    returns: schemas.sealedKeySchema,
    answers: { 404: "The owner has saved it, and no Pi has it any more." },
    run: ({ context }) => {
      const stored = recoveryKeyTable.get(context.replica, ONLY);
      if (typeof stored === "object") return { sealed: stored.sealed };
      throw new Refused(404, "no Pi has the recovery key: use the copy that the owner has saved");
    },
  }),
  operation({
    at: "GET /v1/links",
    summary: "The links of colleagues, wall screens and scripts",
    needs: "administrator",
    returns: list(schemas.linkSchema),
    run: ({ context }) =>
      linkTable.rows(context.replica).map(({ key, value, who = "" }) => ({
        key,
        name: value.name,
        role: value.role,
        room: value.room ?? null,
        floor: value.floor ?? null,
        ends: value.endsMs === null ? null : instant(value.endsMs),
        is_ended: hasEnded(context, key),
        by: who,
      })),
  }),
  operation({
    at: "GET /v1/log",
    summary: "Who changed what through which Pi, newest first",
    needs: "administrator",
    returns: list(schemas.logSchema),
    run: ({ context }) => readLog(context),
  }),
  operation({
    at: "GET /v1/changes",
    summary: "The signed changes that are in force, with their signatures",
    needs: "administrator",
    query: v.strictObject({
      by: optionalField(textParameter(EXAMPLE_KEY), "Only those of this signer."),
      key: optionalField(textParameter("owner"), "Only that of this key."),
    }),
    returns: list(schemas.setSchema),
    run: ({ query: { by, key }, context }) =>
      context.mesh.tables.registers.flatMap((table) =>
        table
          .winners(context.replica)
          .flatMap(({ signed }) => signed ?? [])
          .filter((one) => (by ?? one.signer) === one.signer && (key ?? one.key) === one.key)
          .map((signed) => setDocument(signed, table, context)),
      ),
  }),
  operation({
    at: "GET /v1/changes/of-visitors",
    summary: "The changes without a signature that are in force, deletions too",
    needs: "administrator",
    returns: list(v.object({ key: v.string(), value: v.optional(v.unknown()) })),
    run: ({ context }) =>
      context.mesh.tables.registers.flatMap((table) =>
        table
          .winners(context.replica)
          .flatMap(({ signed, key, value }) => (signed ? [] : { key: table.entryKey(key), value }))
          .map((change) => context.use(thermostatsFeature).inForce(change)),
      ),
  }),
  operation({
    at: "POST /v1/changes",
    summary: "Store changes, signed or not. If one is refused, none is stored",
    // The changes are judged one by one. A refusal can name rooms, devices and people.
    needs: "view",
    body: schemas.changesBody,
    answers: CHANGE_ANSWERS,
    run: async ({ body, caller, context }, { holds }) => {
      if (!("signer" in body)) return caller.change(body.changes);
      const changes = body.changes.map((change) => ({
        ...change,
        signer: body.signer,
        order: bytesOf(change.order),
        salt: bytesOf(change.salt),
        signature: bytesOf(change.signature),
      }));
      const host = await caller.host();
      holds.check(body.held);
      carryChanges(context, changes, host);
      holds.finish();
    },
  }),
  operation({
    at: "POST /v1/changes/order",
    summary: "The writes that new changes of these keys would replace. It stores nothing",
    needs: "view",
    body: schemas.orderBody,
    returns: schemas.ordersSchema,
    answers: { 422: "A key belongs to no table." },
    run: ({ body, context }) => ({
      orders: body.keys.map((key) => {
        const { after, order } = registerOf(context, key).nextOrder(context, key);
        return { after, order: base64urlnopad.encode(order) };
      }),
    }),
  }),
  operation({
    at: "POST /v1/changes/check",
    summary: "Check changes as a whole, and leave out those that are in force. It stores nothing",
    needs: "administrator",
    body: schemas.checkBody,
    returns: schemas.newKeysSchema,
    answers: { 409: "A change conflicts with other data.", 422: CHANGE_ANSWERS[422] },
    run: ({ body, context }) => ({ keys: keysToChange(context, body.changes) }),
  }),
  operation({
    at: "POST /v1/changes/again",
    summary: "Give changes in force another signature, so that they outlast their signer",
    needs: "administrator",
    body: schemas.againBody,
    returns: schemas.lostKeysSchema,
    answers: { 403: CHANGE_ANSWERS[403], 409: "A hold has ended.", 422: CHANGE_ANSWERS[422] },
    run: ({ body: { signer, held, changes }, caller, context }, { holds }) => {
      holds.check(held);
      if (isOwner(caller, context)) holds.extend();
      const again = changes.map((one) => ({ ...one, signer, signature: bytesOf(one.signature) }));
      return { lost: carryAgain(context, again) };
    },
  }),
  operation({
    at: "POST /v1/changes/hold",
    summary: "Take no new changes of these keys for two minutes, so that they can be removed",
    needs: "administrator",
    body: schemas.holdBody,
    answers: { 403: "Only the owner and the recovery key can hold an administrator back." },
    run: ({ body, caller, context }, { holds }) => {
      const { replica } = context;
      const areLinks = body.signers.every(
        (key) => linkTable.get(replica, key) && !administrator(replica, key),
      );
      if (!areLinks && !isOwner(caller, context)) {
        throw new Refused(403, "only the owner can do this: ask her");
      }
      holds.begin(body.signers);
    },
  }),
];

/** The recovery key counts as the owner. */
function isOwner({ key, signer }: Call["caller"], { replica, meshId }: FeatureContext): boolean {
  const own = key ?? signer?.id;
  return own !== undefined && (own === meshId || own === ownerTable.get(replica, ONLY)?.key);
}

function accessDocument({ caller, context }: Call, access: Access): schemas.AccessDocument {
  const { replica, meshId } = context;
  const { kind, role, name, link, key } = caller;
  const mayRead = meets(caller, "view");
  const owner = ownerTable.get(replica, ONLY);
  const isSaved = typeof recoveryKeyTable.get(replica, ONLY) !== "object" && owner !== undefined;
  const recoveryKey = isSaved && context.recoveryKey.read() === undefined ? "saved" : "unsaved";
  const code = caller.from === "socket" ? access.recovery.code() : undefined;
  const url = context.officeUrl() ?? context.urls()[0] ?? "";
  return {
    office: meshId,
    challenge: caller.challenge,
    time: instant(officeWallMs(context)),
    has_owner: owner !== undefined,
    ...(code !== undefined && { setup_link: setupLinkOf(url, code) }),
    visitors: mayRead ? access.visitors : null,
    recovery_key: mayRead ? recoveryKey : null,
    owner: (mayRead && owner) || null,
    administrators: mayRead ? listedAdministrators(replica) : [],
    you: {
      kind,
      role,
      name: name ?? null,
      is_owner: key !== undefined && key === owner?.key,
      room: link?.room ?? null,
      floor: link?.floor ?? null,
      ends: link?.endsMs == null ? null : instant(link.endsMs),
    },
  };
}

/** Only a value without secrets is shown. Of the others, the hash is enough to sign them again. */
function setDocument(
  change: SignedChange,
  table: AnyRegister,
  { hash }: FeatureContext,
): schemas.SetDocument {
  const { key, json, version, signer } = change;
  const isSaved = table === recoveryKeyTable && json === JSON.stringify("saved");
  const isShown = json === undefined || isSaved || table.takesBack || logsValue(table, key);
  return {
    key,
    deleted: json === undefined,
    signer,
    version,
    order: base64urlnopad.encode(change.order),
    hash: base64urlnopad.encode(valueHash(change, hash)),
    signature: base64urlnopad.encode(change.signature),
    ...(isShown && { salt: base64urlnopad.encode(change.salt) }),
    ...(isShown && json !== undefined && { json }),
  };
}

function bytesOf(text: string): Uint8Array {
  return fromBase64url(text) ?? new Uint8Array();
}
