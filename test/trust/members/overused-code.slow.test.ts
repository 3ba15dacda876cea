import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import test from "node:test";
import { identityFromPem, loadOrCreateIdentity } from "#trust/keys/identity";
import { endingChange } from "#trust/members/changes";
import { readMembership, writeMembership } from "#trust/members/membership-file";
import type { MemberDocument } from "#trust/members/schemas";
import { RealOffice } from "../../support/real-office.ts";
import { until } from "../../support/until.ts";
import { addPi, agree, joinWith } from "../joining-nodes.ts";
import { keyOfCode, smuggle, TrustedPi } from "../trusted-pi.ts";

test("of an overused code only the named Pi stays, and the last Pi can't go", async (t) => {
  const office = RealOffice.empty(t);
  const { root } = office;
  const joining = { office: undefined, sensors: [] };
  const [a, b, c, mole] = await office.add(
    { name: "a", peerPorts: [], sensors: [] },
    { name: "b", ...joining },
    { name: "c", ...joining },
    { name: "mole", ...joining },
  );
  await a.up();
  const { code } = await addPi(a, "--uses", "2");
  for (const pi of [b, c]) {
    pi.prepare();
    assert.equal((await joinWith(pi, code, a.plan.meshPort)).code, 0);
  }

  const stolen = identityFromPem(readFileSync(join(b.plan.data, "identity.pem"), "utf8"));
  const membership = readMembership(b.plan.data);
  mole.prepare();
  const identity = loadOrCreateIdentity(mole.plan.data);
  assert.ok(stolen.ok && identity.ok && membership.ok && membership.value);
  const thief = new TrustedPi(root, "thief", stolen.value, membership.value.credential);
  const key = keyOfCode(code);
  // The recovery key stands in for the row of the code, which the card has.
  thief.change([{ key: `join-code/${key.id}`, value: { uses: 2, endsMs: 0 } }]);
  const { credential } = smuggle(thief, key, { identity: identity.value });
  writeMembership(mole.plan.data, { ...membership.value, credential });
  await Promise.all([b, c, mole].map((pi) => pi.up()));
  await agree([a, b, c, mole], "a,b,c,mole");

  const removed = await a.cli("pi", "remove", "b", "--keep", "c");
  assert.match(removed.stderr, /used too often.*Keeping\n {2}c {2}did:key:\w+\n$/s);
  assert.ok(removed.stderr.includes(`Removing ${stolen.value.id}\n`));
  assert.match(removed.stdout, /you don't know: c\nThese Pis have lost their access: mole\n/);
  await agree([a, c], "a,c");
  const isRefused = async () => /refuse this one/.test(await mole.text("/v1/health"));
  await until("the thief's key is refused", isRefused);

  const members = (await a.get<MemberDocument[]>("/v1/members")) ?? [];
  const all = members.map(({ id }) => endingChange("removed-pi", id, root.id));
  await assert.rejects(office.change(all, a), /the last connected Pi can't be removed/);
  await agree([a, c], "a,c");
});

test("a Pi that is left out with its code is removed, and joins again with --leave", async (t) => {
  const office = RealOffice.empty(t);
  const [a, b] = await office.add(
    { name: "a", peerPorts: [], sensors: [] },
    { name: "b", office: undefined, sensors: [] },
  );
  await a.up();
  const { code } = await addPi(a);
  b.prepare();
  assert.equal((await joinWith(b, code, a.plan.meshPort)).code, 0);
  const old = loadOrCreateIdentity(b.plan.data);
  assert.ok(old.ok);

  const revoked = await a.cli("pi", "remove", "--code", keyOfCode(code).id, "--keep", "none");
  assert.ok(revoked.stderr.endsWith(`Also removing\n  -  ${old.value.id}\n`), revoked.stderr);
  const log = await a.cli("access", "log", "--json");
  assert.ok(log.stdout.includes(`removed-pi/${old.value.id}/`), log.stderr);

  const again = await addPi(a);
  assert.equal((await joinWith(b, again.code, a.plan.meshPort, "--leave")).code, 0);
  await b.up();
  await agree([a, b], "a,b");
});
