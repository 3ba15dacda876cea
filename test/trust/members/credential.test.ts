import assert from "node:assert/strict";
import test from "node:test";
import { createEntryCodec, IdentityTable } from "#mesh/protocol/replica/entry-codec";
import { CREDENTIAL_BYTES_MAX } from "#mesh/protocol/replica/incarnation-start";
import { officeKey } from "#trust/keys/office-key";
import {
  firstCredential,
  isPermitFor,
  issueCredential,
  readCredential,
  signPermit,
} from "#trust/members/credential";
import { Mesh } from "#trust/members/membership";
import { openTrust } from "#trust/open-trust";
import { identityOf } from "../trusted-office.ts";

const OFFICE = identityOf("office");
const FIRST = identityOf("first");
const STRANGER = identityOf("stranger");
const NEW = identityOf("new").id;
const KEY = officeKey(OFFICE.id);
const admitter = {
  office: OFFICE.id,
  signer: FIRST,
  credential: firstCredential(OFFICE, FIRST.id),
};

test("a credential contains its holder, its chain of issuers, its rank and its names", () => {
  const issued = issueCredential(admitter, NEW, ["new", "lab"], 2) ?? assert.fail();
  const expected = { holder: NEW, chain: [FIRST.id, NEW], rank: 2, names: ["new", "lab"] };
  assert.deepEqual(readCredential(issued, KEY), expected);
});

test("a stranger isn't admitted with a forged, stolen or malformed credential", () => {
  const attempts = {
    "another office": firstCredential(STRANGER, STRANGER.id),
    "a false office key": firstCredential({ ...STRANGER, id: OFFICE.id }, STRANGER.id),
    "a member's credential": admitter.credential,
    "an extended one": issueCredential({ ...admitter, signer: STRANGER }, STRANGER.id, [], 2),
    "an empty one": new Uint8Array(),
    "a malformed one": Uint8Array.of(255),
  };
  for (const [name, credential] of Object.entries(attempts)) {
    assert.ok(!new Mesh(KEY).admits(STRANGER.id, credential ?? assert.fail()), name);
  }
});

test("a permit is only valid if its join code signed it for this Pi and this office", () => {
  const code = identityOf("code");
  assert.ok(isPermitFor(NEW, signPermit(OFFICE.id, code, NEW, []), KEY));

  for (const permit of [
    signPermit(OFFICE.id, { ...STRANGER, id: code.id }, NEW, []),
    signPermit(OFFICE.id, code, STRANGER.id, []),
    signPermit(STRANGER.id, code, NEW, []),
  ]) {
    assert.ok(!isPermitFor(NEW, permit, KEY));
  }
});

test("a Pi issues no credential that the others would refuse as too long", () => {
  const names = [..."abcdefghij"].map((letter) => letter.repeat(64));
  let { credential } = admitter;
  for (let length = 2; length <= 32; length++) {
    const next = issueCredential({ ...admitter, credential }, FIRST.id, names, length);
    credential = next ?? assert.fail();
  }

  assert.ok(credential.length <= CREDENTIAL_BYTES_MAX && readCredential(credential, KEY));
  assert.equal(issueCredential({ ...admitter, credential }, NEW, [], 33), undefined);
});

test("an entry is only valid if its own Pi signed it for this office", () => {
  const membership = { mesh: OFFICE.id, credential: admitter.credential, contacts: [] };
  const genuine = openTrust(FIRST, membership);
  const dot = { incarnation: 1, seq: 1 };
  const stamp = { wallMs: 0, counter: 0 };
  const entry = { origin: FIRST.id, key: "note", dot, stamp, value: Uint8Array.of(1) };
  const body = createEntryCodec(new IdentityTable()).encode(entry);

  const signers = [
    genuine,
    openTrust(STRANGER, membership),
    openTrust(FIRST, { ...membership, mesh: STRANGER.id }),
  ];
  const results = signers.map(({ identity }) =>
    genuine.trust.verify({ ...entry, body, signature: identity.sign(body) }),
  );
  assert.deepEqual(results, [true, false, false]);
});
