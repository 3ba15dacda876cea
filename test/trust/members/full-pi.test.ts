import assert from "node:assert/strict";
import test from "node:test";
import { SURPLUS_MEMBERS } from "#mesh/protocol/replica/capacity";
import { issueCredential, signPermit } from "#trust/members/credential";
import { meet, newIdentity, TrustedPi } from "../trusted-pi.ts";

test("full Pis that dropped different keys of a thief agree again after his removal", () => {
  const root = newIdentity();
  const a = new TrustedPi(root, "a");
  const code = a.newCode();
  const stolen = a.admit("stolen", code);
  const b = a.admit("b");
  meet([a, b, stolen]);
  const { identity: signer, credential, replica } = stolen;
  const keys = Array.from({ length: SURPLUS_MEMBERS.members + 3 }, (_, at) => {
    const key = newIdentity();
    const permit = signPermit(root.id, code, key.id, []);
    const admitter = { office: root.id, signer, credential, replica };
    return new TrustedPi(root, `key-${at}`, key, issueCredential(admitter, key.id, permit, 0));
  });
  for (const key of keys) a.hear(key);
  for (const key of keys.toReversed()) b.hear(key);
  const dropped = (pi: TrustedPi) => [...pi.replica.capacity.dropped.keys()];
  assert.deepEqual(
    dropped(a),
    keys.slice(-3).map(({ id }) => id),
  );
  assert.equal(a.members.codes().find(({ key }) => key === code.id)?.used, keys.length + 1);

  // Neither junk nor a new code makes a Pi fetch them again.
  stolen.write(`revoked-code/${code.id}`, new Uint8Array(9));
  a.hear(stolen);
  const early = a.admit("early");
  a.tick();
  assert.equal(dropped(a).length, 3);

  a.remove(stolen);
  a.tick();
  b.hear(a);
  b.tick();
  const all = [a, b, early, a.admit("late")];
  early.hear(a);
  early.tick();
  meet(all);
  for (const pi of all) {
    assert.equal(pi.knows([...all, stolen, ...keys]), "a,b,early,late");
    assert.deepEqual(dropped(pi), []);
  }
});
