// Makes nodes members of an office without a join code. This is for nodes that start together on
// one machine, as in the demo.

import { type Identity, loadOrCreateIdentity } from "../keys/identity.ts";
import { firstCredential } from "./credential.ts";
import { readMembership, writeMembership } from "./membership-file.ts";

/**
 * Makes a data folder a member of an office, by signing its admission directly with the office's
 * private key. A folder that already has a membership is left unchanged. Returns the Pi's identity.
 * Throws if the folder can't be read or written.
 *
 * @param names The Pi's name, followed by its rooms.
 * @param rank The Pi's position in the order of joining.
 */
export function enrol(
  dataDir: string,
  office: Identity,
  names: readonly string[] = [],
  rank = 0,
): Identity {
  const identity = loadOrCreateIdentity(dataDir);
  const saved = readMembership(dataDir);
  if (!identity.ok) throw new Error(identity.error);
  if (!saved.ok) throw new Error(saved.error);
  if (saved.value !== undefined) return identity.value;

  // Each node gets the kind of proof of membership that only an office's first Pi normally has.
  const credential = firstCredential(office, identity.value.id, names, rank);
  writeMembership(dataDir, { mesh: office.id, credential, contacts: [] });
  return identity.value;
}
