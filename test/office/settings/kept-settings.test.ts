import assert from "node:assert/strict";
import test from "node:test";
import { ownersByMac } from "#office/network/owners";
import { phoneChange } from "#office/people/changes";
import { pictureChanges, targetChange } from "#office/rooms/changes";
import { pictureBytes, planPictures } from "#office/rooms/plan/pictures";
import { placeTable } from "#office/rooms/tables";
import { targetViews } from "#office/rooms/targets/stored-targets";
import { currentSettings } from "#office/settings/tables";
import { simRemoval } from "../../simulator/trust.ts";
import { MemoryOffice, type MemoryPi } from "../../support/memory-office.ts";

const SPREAD_MS = 15_000;

/** Returns the targets, people, floor plan and temperature unit that a Pi shows. */
function shown({ context: { replica } }: MemoryPi) {
  return {
    targets: targetViews(replica).map(({ room, value }) => [room, value]),
    people: [...ownersByMac(replica).values()],
    places: placeTable.rows(replica).map(({ key }) => key),
    pictures: planPictures(replica).map((picture) => pictureBytes(replica, picture).length),
    degrees: currentSettings(replica).settings.office.temperature_unit,
  };
}

const EXPECTED = {
  targets: [
    ["hall", null],
    ["lab", 22],
  ],
  people: ["Ana", "Bo"],
  places: ["lab"],
  pictures: [9_000],
  degrees: "F",
};

for (const remover of ["has received it", "was cut off"]) {
  test(`data set through a Pi survives that Pi's removal by another Pi that ${remover}`, async (context) => {
    const office = new MemoryOffice(context);
    const first = await office.add("first", "lab");
    const pi = await office.add("pi", "hall");
    const other = await office.add("other", "hall");
    await first.change(["lab", "hall"].map((room) => targetChange(room, "temperature", 18, null)));
    await office.run(SPREAD_MS);

    const heal = remover === "was cut off" ? office.partition([first], [pi, other]) : () => {};
    await pi.call("PUT /v1/targets/lab/temperature", { value: 22 }, { ip: "10.0.0.9" });
    await pi.call("DELETE /v1/targets/hall/temperature");
    await pi.setOffice({ office: { temperature_unit: "F" } });
    await pi.change([
      phoneChange("02:00:00:00:00:01", "Ana"),
      placeTable.change("lab", { x: 0.5, y: 0.5 }),
      ...pictureChanges({ slot: 0, id: "a", floor: "", type: "image/png" }, new Uint8Array(9_000)),
    ]);
    await pi.call("PUT /v1/people/Bo/hosts/02:00:00:00:00:02");
    await office.run(SPREAD_MS);
    assert.deepEqual(shown(other), EXPECTED);

    const times = ({ context: { replica } }: MemoryPi) =>
      targetViews(replica).map(({ at }) => Date.parse(at));
    const before = times(other);

    pi.kill();
    first.context.mesh.write(...simRemoval(pi.host.id), "durable");
    heal();
    await office.run(8 * SPREAD_MS);
    for (const survivor of [first, other]) {
      assert.equal(survivor.context.replica.state(pi.host.id), undefined);
      assert.deepEqual([shown(survivor), times(survivor)], [EXPECTED, before]);
    }
  });
}
