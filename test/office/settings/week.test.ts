import assert from "node:assert/strict";
import test from "node:test";
import { zoneTable } from "#office/settings/tables";
import { officeWeek } from "#office/settings/week";
import { meet } from "../../support/office-site.ts";
import { faultsOf } from "../../support/problems.ts";
import { SettingsPi } from "./settings-pi.ts";

function piIn(zone: string, rank: number): SettingsPi {
  const pi = new SettingsPi(rank + 1);
  pi.write(zoneTable.name, zoneTable.encode({ zone, rank }), 0);
  return pi;
}

test("all Pis use the oldest Pi's time zone until the office sets one", () => {
  const oldest = piIn("Europe/Lisbon", 0);
  const newer = piIn("Asia/Tokyo", 1);
  const pis = [newer, oldest, new SettingsPi(3)];
  const zones = () => pis.map(({ replica }) => officeWeek(replica).zone);
  assert.deepEqual(zones(), ["Asia/Tokyo", "Europe/Lisbon", "UTC"]);

  meet(pis, 1);
  assert.deepEqual(zones(), Array(3).fill("Europe/Lisbon"));

  newer.set({ office: { time_zone: "America/Lima" } });
  meet(pis, 2);
  assert.deepEqual(zones(), Array(3).fill("America/Lima"));
});

test("a Pi's time zone is only reported if its local time differs from the office's", () => {
  const pi = piIn("Europe/Berlin", 0);
  const reported = () => faultsOf(pi.settings.faults(), "time-zone-differs").length;
  assert.equal(reported(), 0);

  pi.set({ office: { time_zone: "Europe/Paris" } });
  assert.equal(reported(), 0);
  pi.set({ office: { time_zone: "America/New_York" } });
  assert.equal(reported(), 1);
});

test("a zone that a Pi doesn't know is refused or reported", () => {
  const pi = piIn("Mars/Olympus", 0);
  assert.equal(faultsOf(pi.settings.faults(), "time-zone-unknown").length, 1);
  for (const zone of ["Mars/Olympus", "BST", "+01:00"]) {
    assert.match(pi.refusal({ office: { time_zone: zone } }), /such as "Europe\/Lisbon"/);
  }
});

test("the default week is Monday to Friday, and errors explain the allowed formats", () => {
  const pi = new SettingsPi();
  const isOpen = () => officeWeek(pi.replica).hours.map((day) => Number(day !== undefined));
  assert.deepEqual(isOpen(), [1, 1, 1, 1, 1, 0, 0]);

  pi.set({
    week: { monday: "closed", saturday: "9:00-13:00", holidays: ["02-29", "12-24..01-01"] },
  });
  assert.deepEqual(isOpen(), [0, 1, 1, 1, 1, 1, 0]);

  for (const monday of ["8-18", "Mon-Fri 07:00-18:00", "08:00-08:00", true]) {
    assert.match(pi.refusal({ week: { monday } }), /such as "08:00-18:00", .* or "closed"/);
  }
  for (const day of [
    "25-12",
    "2027-02-29",
    "24.12.",
    "2027-01-02..2027-01-01",
    "12-24..2027-01-01",
  ]) {
    assert.match(pi.refusal({ week: { holidays: [day] } }), /a date such as "2027-03-26"/, day);
  }
  assert.match(pi.refusal({ week: { days: ["mon"] } }), /monday, tuesday/);
});
