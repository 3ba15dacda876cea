import assert from "node:assert/strict";
import test from "node:test";
import type { NodeView } from "#office/nodes/node-views";
import { roomOfPerson } from "#office/people/person-room";
import { idOf, node } from "../../support/example-views.ts";

test("a person's room is only known if the Pis of other rooms could see the device too", () => {
  const at = (number: number, room: string, ...addresses: string[]) =>
    node(number, `pi-${number}`, {
      room,
      addresses: addresses.map((one) => one as NodeView["addresses"][number]),
    });
  const seen = (number: number, ...ips: string[]) => ({ observer: idOf(number), ips });
  const kitchen = at(1, "kitchen", "10.0.0.1:7946", "10.0.9.1:7946");
  const flat = [kitchen, at(2, "lab", "10.0.0.2:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.0.7")], flat), undefined, "chance, on one network");
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], flat), "kitchen");
  assert.equal(roomOfPerson([seen(1, "10.0.9.7"), seen(2, "10.0.9.7")], flat), undefined);
  assert.equal(roomOfPerson([seen(1, "10.0.9.7", "10.0.0.7")], flat), undefined);
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], [kitchen]), undefined, "nobody else to tell");
  const silent = [kitchen, { ...at(2, "lab", "10.0.0.2:7946"), ageMs: 60_000 }];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], silent), undefined);
  const unknown = [kitchen, at(2, "lab", "127.0.0.1:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], unknown), undefined, "it may see anything");
  const two = [kitchen, at(3, "kitchen", "10.0.9.3:7946"), at(2, "lab", "10.0.0.2:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7"), seen(3, "10.0.9.7")], two), "kitchen");
  assert.equal(roomOfPerson([seen(1, "fe80::7")], flat), undefined, "link-local is everywhere");
  assert.equal(roomOfPerson([], flat), undefined);
  const subnets = (lan: string) => new Map([[idOf(2), [lan]]]);
  const near = seen(1, "10.0.9.7");
  assert.equal(roomOfPerson([near], flat, subnets("10.0.8.0/22")), undefined, "one network of two");
  assert.equal(roomOfPerson([near], flat, subnets("10.0.0.0/24")), "kitchen");
  assert.equal(roomOfPerson([seen(1, "10.0.0.200")], flat, subnets("10.0.0.0/25")), "kitchen");
  const six = [at(1, "kitchen", "[2001:db8:0:9::1]:7946"), at(2, "lab", "[2001:db8::2]:7946")];
  assert.equal(roomOfPerson([seen(1, "2001:db8:0:9::7")], six), "kitchen");
  assert.equal(roomOfPerson([seen(1, "2001:0db8:0:0:1::7")], six), undefined);
});
