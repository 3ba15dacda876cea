// The rules for who may register, rename and remove a personal device. In the code, "phone" stands
// for any such device, including a laptop.

import type { Change } from "#base/change";
import { refusal } from "#base/problems/refusals";
import { isSameName } from "#base/text/name";
import { Refused } from "#feature/operation";
import { permission, type Requester } from "#feature/permission";
import type { Replica } from "#mesh/protocol/replica/replica";
import { ownersByMac } from "../network/owners.ts";
import { labelTable, phoneTable } from "../network/tables.ts";

/** Registering needs the role "use", and removing needs none. `checkPhones` checks ownership. */
export const phonePermission = permission(
  phoneTable,
  ({ value }, { role }) => value === undefined || role === "use",
);

/** Returns the registrations of a person's hosts, however their name is spelled. */
export function phonesOf(replica: Replica, person: string) {
  return phoneTable.rows(replica).filter(({ value }) => isSamePerson(value.person, person));
}

/**
 * Throws `Refused` if the requester changes someone else's host, or takes someone else's name. A
 * registered host acts for its owner, so it may rename them and remove their other hosts. Adding a
 * host to an existing name requires an administrator, or the eight-digit code that is stored with
 * one of that person's hosts.
 */
export function checkPhones(
  replica: Replica,
  changes: readonly Change[],
  { role, host }: Requester,
): void {
  const requesterMac = host?.mac ?? "";
  const isAdministrator = role === "admin";
  const owners = ownersByMac(replica);

  for (const { key: mac, value } of phoneTable.writtenBy(changes)) {
    const owner = owners.get(mac);
    const isOwnHost = mac === requesterMac || isSamePerson(owner, owners.get(requesterMac));
    if (!isAdministrator && !isOwnHost) {
      throw new Refused(403, refusal("phone-not-yours"));
    }

    // Removing a host, keeping its owner and choosing an unused name need no further checks.
    if (value === undefined || isSamePerson(owner, value.person)) continue;
    const { person, code } = value;
    const phonesWithName = phonesOf(replica, person);
    if (phonesWithName.length === 0) continue;

    // A registered host can't be moved to a name that is in use, as in renaming Ana to an existing
    // Bea.
    if (owner !== undefined) {
      throw new Refused(409, refusal("person-name-taken", { name: person }));
    }

    if (isAdministrator || (code && phonesWithName.some((phone) => phone.value.code === code)))
      continue;
    throw new Refused(409, refusal("person-needs-code", { name: person }));
  }
}

/**
 * Throws `Refused` if a host would both have an owner and be watched. A watched host raises an
 * alert when it leaves the network, which would tell everyone when its owner comes and goes.
 */
export function checkWatches(replica: Replica, changes: readonly Change[]): void {
  const phones = phoneTable.writtenBy(changes);
  const labels = labelTable.writtenBy(changes);
  for (const { key: mac, value } of [...phones, ...labels]) {
    // Look at the host's owner and label as they will be after the changes.
    const phone = phones.findLast(({ key }) => key === mac) ?? phoneTable.row(replica, mac);
    const label = labels.findLast(({ key }) => key === mac) ?? labelTable.row(replica, mac);
    if (value === undefined || phone?.value === undefined || !label?.value?.watched) continue;

    throw new Refused(409, refusal("personal-device-watched"));
  }
}

/** Whether two names match, ignoring case and accents. False if either is undefined. */
export function isSamePerson(left: string | undefined, right: string | undefined): boolean {
  return left !== undefined && right !== undefined && isSameName(left, right);
}
