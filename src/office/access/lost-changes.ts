// A change that its Pi could not pass on in time ends with its writer's access. No Pi may apply it
// later, because a removed person could still use a Pi that is cut off. So an administrator is
// told, finds the change in the log, and decides.

import { givesAccess, isRemoval } from "#base/change";
import { type Fault, fault } from "#base/problems/fault";
import { DAY_MS } from "#base/time/time";
import { administrator, linkTable } from "#feature/writers";
import type { NodeContext } from "#mesh/node-context";
import type { Replica } from "#mesh/protocol/replica/replica";
import type { AnyRegister } from "#mesh/tables/register";
import { decodeWrite, type StoredWrite } from "#mesh/tables/register-write";
import { logTable } from "./tables.ts";

/** An unwanted change is never made again, so its problem ends by itself. */
export const REPORTED_MS = 7 * DAY_MS;

interface LoggedWrite {
  readonly table: AnyRegister;
  readonly key: string;
  readonly write: StoredWrite;
}

/** Whether a change has ended with its writer's access, and nobody has set its key since. */
export function isLost(logged: LoggedWrite, replica: Replica): boolean {
  return (
    !givesAccess(logged.key) && !isKeptOrReplaced(logged, replica) && !mayWrite(logged, replica)
  );
}

/** The fault for the lost changes that came through this Pi, if there are any. */
export function lostChangeFaults({ mesh, replica, self, clock }: NodeContext): readonly Fault[] {
  const keys = logTable.rowsIn(replica.state(self)).flatMap((row) => {
    const { key } = row.value;
    const table = mesh.tables.registerOf(key);
    const write = decodeWrite({ origin: self, key, value: row.value.write });
    if (!table || !write || clock.wallMs() - write.stamp.wallMs > REPORTED_MS) return [];
    return isLost({ table, key, write }, replica) ? key : [];
  });

  return keys.length === 0 ? [] : [fault("changes-lost", { count: new Set(keys).size })];
}

function isKeptOrReplaced({ table, key, write }: LoggedWrite, replica: Replica): boolean {
  // A change that was signed again keeps its time.
  if (!isRemoval(key)) return (table.winner(replica, key)?.wallMs ?? -1) >= write.stamp.wallMs;

  // Each signer has a row of her own for one subject.
  const subject = `${key.split("/", 2).join("/")}/`;
  return table.rows(replica).some(({ signed }) => signed?.key.startsWith(subject));
}

function mayWrite({ table, key, write }: LoggedWrite, replica: Replica): boolean {
  const signer = write.signed?.signer;
  if (signer) return Boolean(administrator(replica, signer) ?? linkTable.get(replica, signer));

  const parsed = table.parse(key, write.value);
  return parsed.ok && table.writers.visitor?.(replica, parsed.value) === true;
}
