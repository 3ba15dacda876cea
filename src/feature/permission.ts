// By default, only administrators can change replicated data. A feature declares a permission to
// let other callers, such as visitors or API tokens, change one of its tables.

import type { Replica } from "#mesh/protocol/replica/replica";
import type { AnyLwwMap, LwwMap, Written } from "#mesh/tables/lww-map";
import type { CallingHost, Rights } from "./caller.ts";

/** The caller who is requesting the changes. */
export interface Requester extends Rights {
  /**
   * The phone or computer that sent the request. It isn't looked up for administrators, who may
   * change everything anyway.
   */
  readonly host: CallingHost | undefined;
  /** The client's IP address, for the audit log. It must not decide any permission. */
  readonly address?: string | undefined;
}

/**
 * Allows callers other than administrators to change an LWW map. The permission is checked once, by
 * the Pi that receives the request. The other Pis don't check it again.
 */
export interface Permission {
  readonly table: AnyLwwMap;
  allows(change: Written<unknown, unknown>, requester: Requester, replica: Replica): boolean;
}

/**
 * Declares a permission, for the `permissions` array of a feature. `allows` receives a change to
 * `table`, and returns true if the requester is allowed to make it.
 */
export function permission<K, V>(
  table: LwwMap<K, V>,
  allows: (change: Written<K, V>, requester: Requester, replica: Replica) => boolean,
): Permission {
  return { table, allows } as Permission;
}
