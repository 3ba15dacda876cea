import { type Identity, loadOrCreateIdentity } from "../keys/identity.ts";
import { firstCredential } from "./credential.ts";
import { readMembership, writeMembership } from "./membership-file.ts";

/**
 * Makes a data folder a member of an office, signed directly with the office's private key. This is
 * for Pis that start together on one machine. A folder that is already a member stays as it is.
 * Returns the Pi's key. Throws if it can't write.
 */
export function enrol(
  dataDir: string,
  office: Identity,
  names: readonly string[] = [],
  rank = 0,
): Identity {
  const identity = loadOrCreateIdentity(dataDir);
  const kept = readMembership(dataDir);
  if (!identity.ok) throw new Error(identity.error);
  if (!kept.ok) throw new Error(kept.error);
  if (kept.value !== undefined) return identity.value;
  const credential = firstCredential(office, identity.value.id, names, rank);
  writeMembership(dataDir, { mesh: office.id, credential, contacts: [] });
  return identity.value;
}
