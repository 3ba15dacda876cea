// Builds the changes of registered hosts.

import type { Change } from "#base/change";
import { phoneTable } from "../network/tables.ts";
import type { RegistrationDocument } from "./schemas.ts";

/**
 * Registers a host as a person's. Without a person, it removes the host. Another host that
 * sends the same `code` may take her name too.
 */
export function phoneChange(mac: string, person?: string, code?: string): Change {
  const value = person === undefined ? undefined : { person: person.normalize("NFC").trim(), code };
  return phoneTable.change(mac, value);
}

/** Gives a person's hosts another name. `GET /v1/people/NAME/devices` lists them. */
export function renameChanges(hosts: readonly RegistrationDocument[], name: string): Change[] {
  return hosts.map(({ mac, code }) => phoneChange(mac, name, code));
}

/** Removes a person with all her hosts. */
export function removalChanges(hosts: readonly { readonly mac: string }[]): Change[] {
  return hosts.map(({ mac }) => phoneChange(mac));
}
