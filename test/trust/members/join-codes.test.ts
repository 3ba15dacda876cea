import assert from "node:assert/strict";
import test from "node:test";
import { err } from "#base/result";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { instant } from "#feature/fields";
import { identityOfSeed } from "#trust/keys/identity";
import { decodeJoinCode, encodeJoinCode, seedOf } from "#trust/members/join-code";
import type { JoinCodeDocument, NewJoinCodeDocument } from "#trust/members/schemas";
import type { MemoryPi } from "../../support/memory-office.ts";
import {
  admissionsOf,
  askToJoin,
  identityOf,
  membersAt,
  newCode,
  permitOf,
  remove,
  TrustedOffice,
} from "../trusted-office.ts";

async function usageAt(pi: MemoryPi, { id }: { readonly id: string }): Promise<string> {
  const { used, state } = await pi.call<JoinCodeDocument>(`GET /v1/join-codes/${id}`);
  return `${used} ${state}`;
}

// Prepared SD cards hold codes for weeks, so a new release must read the codes of an older one.
test("the text of a join code, and the key that it stands for, never change", () => {
  const secret = Uint8Array.from({ length: 16 }, (_, index) => index);
  const code = { secret, officeTag: new Uint8Array(8).fill(0xab) };
  const text = "000G4-0R40M-30E20-9185G-R38E1-YNTQA-XBNEN-TQAXX";

  assert.equal(encodeJoinCode(code), text);
  assert.deepEqual(decodeJoinCode(text.toLowerCase()), { ok: true, value: code });
  assert.equal(
    identityOfSeed(seedOf(code)).publicKey.toHex(),
    "b0ce3ea5fd119fa924eb143c79785c6d961a48ab333cbe2a907f63d420cd667d",
  );
});

test("any member admits a Pi, unless the code is used up, expired or revoked", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const second = await office.admit(first, "second");
  const nowMs = first.context.clock.wallMs();
  const once = await newCode(first);
  const expired = await newCode(first, { expires_at: instant(nowMs + 10 * SECOND_MS) });
  const revoked = await newCode(first);
  await first.call(`DELETE /v1/join-codes/${revoked.id}`);
  await assert.rejects(newCode(first, { expires_at: instant(nowMs - MINUTE_MS) }), { status: 422 });
  await office.run(MINUTE_MS);

  assert.ok(askToJoin(second, "new", once).ok);
  assert.ok(askToJoin(second, "new", once).ok, "it asks again, because the answer got lost");
  await office.agree([first, second]);

  const code = encodeJoinCode({ secret: new Uint8Array(16), officeTag: new Uint8Array(8) });
  const answers = [once, expired, revoked, { code }].map((joinCode) =>
    askToJoin(first, "late", joinCode),
  );
  assert.deepEqual(answers, ["used-up", "expired", "revoked", "unknown"].map(err));
  assert.equal(await usageAt(first, once), "1 used-up");
  assert.equal(await membersAt(first), "?,first,second");
  assert.ok(!JSON.stringify(await first.call("GET /v1/join-codes")).includes(once.code));
});

test("an overheard permit is of no use to another Pi", async (t) => {
  const first = await new TrustedOffice(t).first();
  const code = await newCode(first);

  const answer = admissionsOf(first).admit(identityOf("stranger").id, permitOf("new", code));
  assert.deepEqual(answer, err("unknown"));
  assert.equal(await usageAt(first, code), "0 open");
});

test("a code stays used up after the admitting and the admitted Pi are removed", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const admitter = await office.admit(first, "admitter");
  const code = await newCode(admitter);
  const admitted = await office.admit(admitter, "admitted", code);
  await office.agree([first, admitter, admitted]);

  for (const pi of [admitter, admitted]) {
    await remove(first, pi);
    assert.deepEqual(askToJoin(first, "late", code), err("used-up"));
  }
  assert.deepEqual(askToJoin(first, "admitted", await newCode(first)), err("removed"));
});

test("a code can be overused during a partition, which is reported until the code is revoked", async (t) => {
  const office = new TrustedOffice(t);
  const first = await office.first();
  const code = await newCode(first);
  const second = await office.admit(first, "second");
  const isReported = () => first.context.faults().some(({ type }) => type === "join-code-overused");

  const heal = office.partition([first], [second]);
  assert.ok(askToJoin(first, "here", code).ok && askToJoin(second, "there", code).ok);
  heal();
  await office.agree([first, second]);
  assert.ok(isReported());

  await first.call(`DELETE /v1/join-codes/${code.id}`);
  assert.ok(!isReported());
  assert.equal(await usageAt(first, code), "2 revoked");
  assert.equal(await membersAt(first), "?,?,first,second");
});

test("removing an administrator revokes their join codes, unless they are kept", async (t) => {
  const first = await new TrustedOffice(t).first();
  await first.addAdministrator();
  const bea = await first.addAdministrator("Bea");
  const create = () => first.call<NewJoinCodeDocument>("POST /v1/join-codes", {}, bea);
  const codes = [await create(), await create(), await newCode(first)] as const;

  await first.call(`DELETE /v1/administrators/${bea.id}?keep=${codes[0].id}`);
  const usages = await Promise.all(codes.map((code) => usageAt(first, code)));
  assert.deepEqual(usages, ["0 open", "0 revoked", "0 open"]);
});
