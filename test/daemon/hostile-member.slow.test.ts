// A hacked Pi attacks every register in the program's list of tables, so later features are covered
// too. `hostile-entries.slow.test.ts` sends odd values for all tables, and reads everything.

import assert from "node:assert/strict";
import test, { type TestContext } from "node:test";
import { signChange } from "#api/client/changes";
import { toHex } from "#base/bytes/bytes";
import type { SignedChange, Signer } from "#base/change";
import { isRemoval } from "#base/change";
import { fault } from "#base/problems/fault";
import { SeededRandom } from "#base/random";
import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import { tables } from "#daemon/features";
import type { AnyRegister } from "#mesh/tables/register";
import { encodeSigned, writeRecord } from "#mesh/tables/register-write";
import { targetTable } from "#office/rooms/tables";
import { SIM_RECOVERY_KEY, simSign, simSigner } from "../simulator/trust.ts";
import { MemoryOffice, type MemoryPi } from "../support/memory-office.ts";
import { signAt, simSigning } from "../support/office-site.ts";
import { faultsOf } from "../support/problems.ts";

/** All that anybody on the office's network may write, unless a setting says otherwise. */
const FOR_VISITORS = ["target", "thermostat", "phone"];
/** Any Pi may keep a room that a device has left. It can't undo that, so the value stays. */
const KEPT_ROOM = "kept-room";
const HIGHEST = Number.MAX_SAFE_INTEGER;
const viewer = simSigner("view");
const pusher = simSigner("push");
const revoked = simSigner("revoked");

/** The genuine changes of one register: two old ones, and the one that counts. */
interface Genuine {
  readonly table: AnyRegister;
  readonly key: string;
  readonly oldValue: SignedChange;
  readonly oldDeletion: SignedChange;
  readonly current: SignedChange;
}

/** An office in which the hacked Pi carries the current value of every register. */
async function attacked(context: TestContext, visitors: "use" | "view") {
  const office = new MemoryOffice(context, { protocol: "checked" });
  const honest = [await office.add("lab-pi", "lab"), await office.add("hall-pi", "hall")];
  const evil = await office.add("evil-pi", "attic");
  const link = ({ id }: Signer, role: string) => ({
    key: `link/${id}`,
    value: { name: role, role, endsMs: null },
  });
  await office.run(15 * SECOND_MS);
  await honest[0]?.change([link(viewer, "view"), link(pusher, "push"), link(revoked, "use")]);
  await honest[0]?.change([
    { key: `link/${revoked.id}` },
    { key: "setting/access.visitors", value: { value: visitors } },
  ]);
  const genuine = tables.registers.map((table): Genuine => {
    const example = table.entryKey(table.example.key);
    const ofRemoval = example.split("/").toSpliced(1, 2, revoked.id, SIM_RECOVERY_KEY.id).join("/");
    const key = isRemoval(example) ? ofRemoval : example;
    const carried = (value: unknown) => {
      const signed = signAt(evil.context, { key, value });
      const isAllowed = value !== undefined || !isRemoval(key);
      assert.equal(table.carry(evil.context, signed).ok, isAllowed, key);
      return signed;
    };
    const { value } = table.example;
    const oldValue = carried(value);
    const oldDeletion = carried(undefined);
    return { table, key, oldValue, oldDeletion, current: carried(value) };
  });
  await office.run(5 * SECOND_MS);
  return { office, honest, evil, genuine };
}

function winnerOf({ context }: MemoryPi, { table, key }: Genuine) {
  return table.winners(context.replica).find((write) => table.entryKey(write.key) === key);
}

/** The value of an entry for each attack. Undefined withdraws the entry. */
function attacksBy(evil: MemoryPi, other: (one: Genuine) => Genuine) {
  const random = new SeededRandom(1);
  const { context } = evil;
  const own: Signer = { id: context.self, sign: (bytes) => simSign(context.self, bytes) };
  const claimsAll = { version: HIGHEST, wallMs: 0, counter: 0, seen: [], below: HIGHEST };
  const signedBy = (signer: Signer) => (one: Genuine) =>
    encodeSigned(signAt(context, { key: one.key, value: one.table.example.value }, signer));
  const attacks: Record<string, (one: Genuine) => Uint8Array | undefined> = {
    "withdraws the change that it carried": () => undefined,
    "writes without a signature": ({ current: { json } }) =>
      writeRecord.encode({ ...claimsAll, json, who: "the recovery key" }),
    "deletes without a signature": () => writeRecord.encode(claimsAll),
    "signs with its own key": signedBy(own),
    "signs with a link to view": signedBy(viewer),
    "signs with a link to push": signedBy(pusher),
    "signs with a revoked link": signedBy(revoked),
    "uses the signature for another key": (one) =>
      encodeSigned({ ...other(one).current, json: one.current.json }),
    "uses the signature for a deletion": ({ current }) =>
      encodeSigned({ ...current, json: undefined }),
    "uses a signature for another office": ({ table, key }) => {
      const deletion = { key, ...table.nextOrder(context, key) };
      const tools = simSigning(context.clock);
      return encodeSigned(signChange(SIM_RECOVERY_KEY, viewer.id, deletion, tools));
    },
    "plays an old value again": ({ oldValue }) => encodeSigned(oldValue),
    "plays an old deletion again": ({ oldDeletion }) => encodeSigned(oldDeletion),
    "raises the version of an old deletion": ({ oldDeletion }) =>
      encodeSigned({ ...oldDeletion, version: HIGHEST }),
    "gets a value out of bounds signed": ({ key }) =>
      encodeSigned(signAt(context, { key, value: -1e300 })),
  };
  for (let round = 0; round < 20; round++) {
    attacks[`flips bits, round ${round}`] = ({ oldDeletion }) =>
      encodeSigned(oldDeletion)?.map((byte) =>
        random.next() < 0.02 ? byte ^ (1 << (round % 8)) : byte,
      );
  }
  return Object.entries(attacks);
}

for (const visitors of ["view", "use"] as const) {
  test(`a hacked Pi can do no more than visitors who may ${visitors}`, async (context) => {
    const { office, honest, evil, genuine } = await attacked(context, visitors);
    const other = (one: Genuine) => genuine.at(genuine.indexOf(one) - 1) ?? one;
    for (const [attack, valueFor] of attacksBy(evil, other)) {
      for (const one of genuine) evil.context.mesh.write(one.key, valueFor(one), "durable");
      await office.run(3 * SECOND_MS);
      for (const one of genuine) {
        const [winner, second] = honest.map((pi) => winnerOf(pi, one));
        const said = `${one.key}: the Pi ${attack}`;
        assert.deepEqual(second?.value, winner?.value, said);
        if (visitors === "use" && FOR_VISITORS.includes(one.table.name)) continue;
        if (one.table.name === KEPT_ROOM) assert.equal(winner?.value, true, said);
        else assert.deepEqual(winner?.signed?.signature, one.current.signature, said);
      }
    }
    const late = await office.add("late-pi", "lab");
    await office.run(MINUTE_MS);
    const unsigned = [...FOR_VISITORS, KEPT_ROOM];
    for (const one of genuine.filter(({ table }) => !unsigned.includes(table.name))) {
      assert.deepEqual(winnerOf(late, one)?.signed?.signature, one.current.signature, one.key);
    }
    const digests = [...honest, late].map((pi) => toHex(pi.context.replica.digest()));
    assert.equal(new Set(digests).size, 1);
  });
}

test("readers apply the visitors' bounds, and only a plain forgery names its Pi", async (context) => {
  const { office, honest, evil, genuine } = await attacked(context, "use");
  const [lab = evil] = honest;
  const forgery = () => faultsOf(lab.context.faults(), "change-forged");
  const write = async (key: string, value: Uint8Array | undefined) => {
    evil.context.mesh.write(key, value, "durable");
    await office.run(3 * SECOND_MS);
  };
  const hall = { room: "hall", kind: "temperature" } as const;
  const order = { version: 1, wallMs: 0, counter: 0, seen: [], below: 0 };
  for (const [value, applied] of [[35], [22, 22]]) {
    const json = JSON.stringify({ value, before: null });
    await write(targetTable.entryKey(hall), writeRecord.encode({ ...order, json }));
    assert.equal(targetTable.get(lab.context.replica, hall)?.value, applied);
  }
  const { key, current } = genuine.find(({ table }) => table.name === "setting") ?? assert.fail();
  await write(key, encodeSigned(signAt(evil.context, { key }, revoked)));
  assert.deepEqual(forgery(), []);
  await write(key, encodeSigned({ ...current, json: undefined }));
  assert.deepEqual(forgery(), [fault("change-forged", { pi: "evil-pi" })]);
  await write(key, undefined);
  assert.deepEqual(forgery(), []);
});
