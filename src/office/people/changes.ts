// Builds the changes that register, rename and remove people. A person has no record of their own,
// and only exists as the owner of registered hosts.

import type { Change } from "#base/change";
import { tidyPersonName } from "../network/schemas.ts";
import { phoneTable } from "../network/tables.ts";
import type { RegistrationDocument } from "./schemas.ts";

/**
 * Returns the change that registers a host, such as a phone, to a person. Without `person`, it
 * unregisters the host. Nothing is stored until the caller applies the change.
 *
 * `code` is a secret number with which the person can register further hosts under the same name.
 */
export function phoneChange(mac: string, person?: string, code?: string): Change {
  const value = person === undefined ? undefined : { person: tidyPersonName(person), code };
  return phoneTable.change(mac, value);
}

/** Returns the changes that rename a person, given all of their registered hosts. */
export function renameChanges(hosts: readonly RegistrationDocument[], name: string): Change[] {
  return hosts.map(({ mac, code }) => phoneChange(mac, name, code));
}

/** Returns the changes that remove a person, given all of their registered hosts. */
export function removalChanges(hosts: readonly { readonly mac: string }[]): Change[] {
  return hosts.map(({ mac }) => phoneChange(mac));
}
