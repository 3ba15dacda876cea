// A hacked member builds credentials by hand. Each has one wrong part.
import assert from "node:assert/strict";
import test from "node:test";
import { signChange } from "#api/client/changes";
import { bytes, many, record } from "#base/bytes/tlv";
import type { Signer } from "#base/change";
import { CREDENTIAL_BYTES_MAX } from "#mesh/protocol/replica/incarnation-start";
import { encodeSigned, orderRecord } from "#mesh/tables/register-write";
import {
  firstCredential,
  issueCredential,
  readCredential,
  signPermit,
} from "#trust/members/credential";
import { simHash, simSigner, simTrust } from "../../simulator/trust.ts";
import { Site, simSigning } from "../../support/office-site.ts";

const ROOT = simSigner("recovery key");
const OLIVIA = simSigner("Olivia");
const BEA = simSigner("Bea");
const THIEF = simSigner("thief");
const CODE = simSigner("code");
const FIRST = simSigner("first");
const NEW = simSigner("new").id;
const KEY = { ...(simTrust.signatures ?? assert.fail()), hash: simHash };
const PERMIT = signPermit(ROOT.id, CODE, NEW, ["new"]);
const USES = { uses: 1, endsMs: 1 };

/** A credential whose three parts are left as bytes. */
const parts = record({
  chain: many(bytes(1, CREDENTIAL_BYTES_MAX), 99),
  permit: bytes(2, CREDENTIAL_BYTES_MAX),
  proof: many(bytes(3, CREDENTIAL_BYTES_MAX), 3),
});

const admitter = {
  office: ROOT.id,
  signer: FIRST,
  credential: firstCredential(ROOT, FIRST.id),
  replica: new Site(1, "first").replica,
};

function row(signer: Signer, key: string, value: unknown): Uint8Array {
  const order = orderRecord.encode({ wallMs: 1, counter: 0, seen: [], below: 0 });
  const ports = simSigning({ wallMs: () => 1 });
  const signed = signChange(signer, ROOT.id, { key, value, after: 0, order }, ports);
  return encodeSigned(signed) ?? assert.fail();
}

const code = (by: Signer) => row(by, `join-code/${CODE.id}`, USES);
const owner = (by: Signer, { id }: Signer) => row(by, "owner", { name: "Owner", key: id });
const list = (by: Signer, { id }: Signer) => row(by, "administrators", [{ name: "A", key: id }]);
const posingAs = ({ id }: Signer): Signer => ({ id, sign: THIEF.sign });

function partsOf(credential: Uint8Array | undefined) {
  const decoded = parts.decode(credential ?? assert.fail("no credential"));
  return decoded.ok ? decoded.value : assert.fail("malformed");
}

/** The maker of the code, if a credential with this proof is accepted. */
function makerWith(proof: Uint8Array[], permit = PERMIT) {
  const issued = partsOf(issueCredential(admitter, NEW, permit, 1));
  return readCredential(parts.encode({ ...issued, proof }), KEY)?.maker.key;
}

test("a proof leads from a code to the recovery key, directly or through people", () => {
  assert.equal(makerWith([code(ROOT)]), ROOT.id);
  assert.equal(makerWith([code(OLIVIA), owner(ROOT, OLIVIA)]), OLIVIA.id);
  assert.equal(makerWith([code(BEA), owner(ROOT, OLIVIA), list(OLIVIA, BEA)]), BEA.id);
  assert.equal(makerWith([code(BEA), owner(ROOT, OLIVIA), list(ROOT, BEA)]), BEA.id);
});

test("a proof with one forged, foreign or missing row admits nobody", () => {
  const named = owner(ROOT, OLIVIA);
  const forgeries = {
    "no proof": [],
    "no row": [Uint8Array.of(255)],
    "a stranger's code": [code(THIEF), named, list(OLIVIA, BEA)],
    "another code": [row(ROOT, `join-code/${THIEF.id}`, USES)],
    "a deleted code": [row(ROOT, `join-code/${CODE.id}`, undefined)],
    "an invalid code": [row(ROOT, `join-code/${CODE.id}`, { uses: 0 })],
    "an owner who named herself": [code(THIEF), owner(THIEF, THIEF)],
    "a list that its member signed": [code(THIEF), named, list(THIEF, THIEF)],
    "a false signature of the code": [code(posingAs(ROOT))],
    "a false signature of the owner": [code(THIEF), owner(posingAs(ROOT), THIEF)],
    "a false signature of the list": [code(THIEF), named, list(posingAs(OLIVIA), THIEF)],
  };
  for (const [name, proof] of Object.entries(forgeries)) {
    assert.equal(makerWith(proof), undefined, name);
  }
});

test("a permit counts only with its code's signature, for its Pi, its names and its office", () => {
  for (const permit of [
    signPermit(ROOT.id, posingAs(CODE), NEW, []),
    signPermit(ROOT.id, posingAs(ROOT), NEW, []),
    signPermit(ROOT.id, CODE, THIEF.id, []),
    signPermit(THIEF.id, CODE, NEW, []),
    { ...PERMIT, names: ["lab"] },
  ]) {
    assert.equal(makerWith([code(ROOT)], permit), undefined);
  }
});

test("a credential that is malformed or has no admission is invalid", () => {
  const noChain = parts.encode({ ...partsOf(admitter.credential), chain: [] });
  const junk = Uint8Array.of(255);
  assert.equal(readCredential(noChain, KEY), undefined);
  assert.equal(readCredential(junk, KEY), undefined);
  assert.equal(issueCredential({ ...admitter, credential: junk }, NEW, PERMIT, 1), undefined);
});

test("a Pi issues no credential that the others would refuse as too long", () => {
  const own = partsOf(admitter.credential);
  const names = [..."abcdefgh"].map((letter) => letter.repeat(64));
  const permit = signPermit(ROOT.id, CODE, NEW, names);
  const after = (admissions: number, replica = admitter.replica) => {
    const chain = Array.from({ length: admissions }, () => own.chain).flat();
    const credential = parts.encode({ ...own, chain });
    return issueCredential({ ...admitter, credential, replica }, NEW, permit, 1);
  };
  assert.ok(after(31));
  assert.equal(after(32), undefined);

  const site = new Site(2, "many administrators");
  const people = Array.from({ length: 20 }, () => ({ name: "ã".repeat(40), key: BEA.id }));
  site.change({ key: "owner", value: { name: "Olivia", key: OLIVIA.id } }, 0);
  site.change({ key: "administrators", value: people }, 0);
  site.change({ key: `join-code/${CODE.id}`, value: USES }, 0, BEA);
  assert.equal(partsOf(after(1, site.replica)).proof.length, 3);
  assert.equal(after(31, site.replica)?.length, undefined);

  site.change({ key: `join-code/${CODE.id}`, value: USES }, 1, OLIVIA);
  assert.equal(partsOf(after(1, site.replica)).proof.length, 2, "the owner needs no list");
  site.change({ key: `join-code/${CODE.id}`, value: USES }, 2);
  assert.equal(partsOf(after(1, site.replica)).proof.length, 1);
});
