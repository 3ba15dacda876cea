import assert from "node:assert/strict";
import test from "node:test";
import type { NodeView } from "#office/nodes/node-views";
import { roomOfPerson } from "#office/people/person-room";
import { idOf, node } from "../../support/example-views.ts";

test("a person's room is only known if no Pi in another room could have seen their device", () => {
  const piIn = (number: number, room: string, ...addresses: string[]) =>
    node(number, `pi-${number}`, {
      room,
      addresses: addresses.map((address) => address as NodeView["addresses"][number]),
    });
  const seen = (number: number, ...ips: string[]) => ({ observer: idOf(number), ips });

  const kitchen = piIn(1, "kitchen", "10.0.0.1:7946", "10.0.9.1:7946");
  const flat = [kitchen, piIn(2, "lab", "10.0.0.2:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.0.7")], flat), undefined, "chance, on one network");
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], flat), "kitchen");
  assert.equal(roomOfPerson([seen(1, "10.0.9.7"), seen(2, "10.0.9.7")], flat), undefined);
  assert.equal(roomOfPerson([seen(1, "10.0.9.7", "10.0.0.7")], flat), undefined);
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], [kitchen]), undefined, "nobody else to tell");

  const withHall = (address: string) => [...flat, piIn(3, "hall", address)];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], withHall("10.0.5.3:7946")), "kitchen");
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], withHall("10.0.9.3:7946")), undefined);

  const silent = [kitchen, { ...piIn(2, "lab", "10.0.0.2:7946"), ageMs: 60_000 }];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], silent), undefined);

  const unknown = [kitchen, piIn(2, "lab", "127.0.0.1:7946")];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7")], unknown), undefined, "it may see anything");

  const twoInKitchen = [
    kitchen,
    piIn(3, "kitchen", "10.0.9.3:7946"),
    piIn(2, "lab", "10.0.0.2:7946"),
  ];
  assert.equal(roomOfPerson([seen(1, "10.0.9.7"), seen(3, "10.0.9.7")], twoInKitchen), "kitchen");
  assert.equal(roomOfPerson([seen(1, "fe80::7")], flat), undefined, "link-local is everywhere");
  assert.equal(roomOfPerson([], flat), undefined);

  const subnets = (lan: string) => new Map([[idOf(2), [lan]]]);
  const near = seen(1, "10.0.9.7");
  assert.equal(roomOfPerson([near], flat, subnets("10.0.8.0/22")), undefined, "one network of two");
  assert.equal(roomOfPerson([near], flat, subnets("10.0.0.0/24")), "kitchen");
  assert.equal(roomOfPerson([seen(1, "10.0.0.200")], flat, subnets("10.0.0.0/25")), "kitchen");

  const withIpv6 = [
    piIn(1, "kitchen", "[2001:db8:0:9::1]:7946"),
    piIn(2, "lab", "[2001:db8::2]:7946"),
  ];
  assert.equal(roomOfPerson([seen(1, "2001:db8:0:9::7")], withIpv6), "kitchen");
  assert.equal(roomOfPerson([seen(1, "2001:0db8:0:0:1::7")], withIpv6), undefined);
});
