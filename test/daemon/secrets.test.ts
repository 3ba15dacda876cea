import assert from "node:assert/strict";
import test from "node:test";
import { systemSecrets } from "#daemon/secrets";

const { hashPassword, verifyPassword } = systemSecrets;
const PASSWORD = "pão de açúcar 12";

/** From Python: hashlib.scrypt(PASSWORD, salt=bytes(range(16)), n=2**14, r=8, p=5, dklen=32). */
const FROM_PYTHON =
  "$scrypt$ln=14,r=8,p=5$AAECAwQFBgcICQoLDA0ODw$DSUqD40GFhgG1MoVVYUAG7Cb9zFXJckzmv894CV11LQ";

/** The first 32 bytes of the second test vector in RFC 7914, section 12. Its salt is "NaCl". */
const FROM_RFC = "$scrypt$ln=10,r=8,p=16$TmFDbA$/bq+HJ00cgB4VucZDQHp/nxq18vII3gw53N2Y0s3MWI";

test("a hash is verified with the parameters stored in it, as RFC 7914's test vector shows", async () => {
  assert.equal(await verifyPassword("password", FROM_RFC), true);
  assert.equal(await verifyPassword("Password", FROM_RFC), false);
});

test("a hash from another implementation is accepted, however the accents were typed", async () => {
  assert.equal(await verifyPassword(PASSWORD.normalize("NFD"), FROM_PYTHON), true);
});

test("a new hash has the expected cost parameters and a unique salt", async () => {
  const [first, second] = await Promise.all([hashPassword(PASSWORD), hashPassword(PASSWORD)]);

  assert.match(first, /^\$scrypt\$ln=14,r=8,p=5\$[A-Za-z0-9+/]{22}\$[A-Za-z0-9+/]{43}$/);
  assert.notEqual(first, second);
  assert.equal(await verifyPassword(PASSWORD, first), true);
});

test("no password matches a damaged hash", async () => {
  for (const damaged of ["", "password", FROM_RFC.slice(0, -1), FROM_RFC.slice(0, -43)]) {
    assert.equal(await verifyPassword("password", damaged), false);
  }
});
