import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { Certificates } from "#feature/feature";
import { certificateFeature } from "#office/certificate/feature";
import { certificateTable } from "#office/certificate/tables";
import type { SelfDocument } from "#office/status/schemas";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";
import { remove, TrustedOffice } from "../../trust/trusted-office.ts";

/** Makes numbered certificates. As with real ones, each only works with its own key. */
class NumberedCertificates implements Certificates {
  made = 0;
  failuresLeft = 0;

  async mint() {
    if (this.failuresLeft > 0) {
      this.failuresLeft -= 1;
      throw new Error("out of memory");
    }
    this.made += 1;
    return { cert: `certificate ${this.made}`, key: `key of certificate ${this.made}` };
  }

  fingerprintOf({ cert, key }: { cert: string; key: string }) {
    return key === `key of ${cert}` ? cert : undefined;
  }
}

const presentedBy = (...pis: MemoryPi[]) =>
  pis.map((pi) => pi.use(certificateFeature).current()?.cert);

const removeAsLost = (through: MemoryPi, { host }: MemoryPi) =>
  through.office.wait(through.call(`DELETE /v1/nodes/${host.id}?lost=yes`));

async function threePis(context: TestContext) {
  const office = new TrustedOffice(context);
  const certificates = new NumberedCertificates();
  office.certificates = certificates;
  const first = await office.first();
  const second = await office.admit(first, "second");
  const third = await office.admit(second, "third");
  await office.agree([first, second, third]);
  return { office, certificates, first, second, third };
}

test("the first Pi has a certificate as soon as it has started", async (context) => {
  const office = new TrustedOffice(context);
  office.certificates = new NumberedCertificates();

  const first = await office.first();

  const status = await first.call<SelfDocument>("GET /v1/nodes/self/status");
  assert.equal(status.certificate_sha256, "certificate 1");
});

test("joining, restarting and an ordinary removal keep the certificate", async (context) => {
  const { office, certificates, first, second, third } = await threePis(context);

  await first.stop();
  await first.start();
  await office.agree([first, second, third]);
  await remove(second, first);
  await office.run(MINUTE_MS);

  assert.deepEqual(presentedBy(second, third), ["certificate 1", "certificate 1"]);
  assert.equal(certificates.made, 1);
});

test("removing a lost Pi replaces the certificate with one that it never gets", async (context) => {
  const { office, certificates, first, second, third } = await threePis(context);

  await removeAsLost(third, first);
  assert.deepEqual(presentedBy(third), ["certificate 2"]);
  await office.run(MINUTE_MS);

  assert.deepEqual(presentedBy(second, third), ["certificate 2", "certificate 2"]);
  assert.equal(certificates.made, 2);
  const keptByLostPi = certificateTable.rows(first.context.replica).map(({ value }) => value.cert);
  assert.equal(keptByLostPi.includes("certificate 2"), false);
});

test("a Pi that missed the removal doesn't bring the old certificate back", async (context) => {
  const { office, first, second, third } = await threePis(context);
  await first.stop();
  second.kill("powerCut");

  await removeAsLost(third, second);
  await first.start();
  await office.agree([first, third]);

  assert.deepEqual(presentedBy(first, third), ["certificate 2", "certificate 2"]);
});

test("two halves that each remove the same lost Pi agree on a new certificate", async (context) => {
  const { office, first, second, third } = await threePis(context);
  first.kill("powerCut");
  const heal = office.partition([second], [third]);

  await removeAsLost(third, first);
  await removeAsLost(second, first);
  heal();
  await office.agree([second, third]);

  assert.deepEqual(presentedBy(second, third), ["certificate 3", "certificate 3"]);
});

test("a certificate that can't be made at first is made later", async (context) => {
  const { office, certificates, first, second, third } = await threePis(context);
  second.kill("powerCut");
  first.kill("powerCut");
  certificates.failuresLeft = 2;

  await removeAsLost(third, first);
  assert.deepEqual(presentedBy(third), [undefined]);
  await office.run(30 * SECOND_MS);

  assert.deepEqual(presentedBy(third), ["certificate 2"]);
});

for (const earlier of ["first", "second"] as const) {
  test(`two halves agree on the first Pi's certificate if the ${earlier} made one earlier`, async (context) => {
    const office = new MemoryOffice(context);
    const pis = { first: await office.add("a", "a"), second: await office.add("b", "b") };
    const { first, second } = pis;
    const heal = office.partition([first], [second]);

    // Each Pi is updated from a version without certificates.
    office.certificates = new NumberedCertificates();
    for (const pi of earlier === "first" ? [first, second] : [second, first]) {
      await pi.stop();
      await pi.start();
      await office.run(11 * SECOND_MS);
    }
    const [ofFirst, ofSecond] = presentedBy(first, second);
    assert.ok(ofFirst && ofSecond && ofFirst !== ofSecond);

    heal();
    await office.run(2 * MINUTE_MS);
    assert.deepEqual(presentedBy(first, second), [ofFirst, ofFirst]);
  });
}

test("a stored certificate that no server could use is passed over", async (context) => {
  const { office, first, second, third } = await threePis(context);
  const broken = { cert: "certificate 9", key: "damaged", generation: 9, rank: 0 };

  assert.ok(certificateTable.set(second.context, "0".repeat(16), broken).ok);
  await office.agree([first, second, third]);

  assert.deepEqual(presentedBy(first, third), ["certificate 1", "certificate 1"]);
});
