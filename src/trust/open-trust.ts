// The entry point of `src/trust`. It turns a node's key and membership into the functions with
// which the mesh signs and verifies entries. `docs/internals/trust.md` describes the design.

import { randomBytes } from "node:crypto";
import type { Signer } from "#base/signer";
import type { ProcessIdentity } from "#mesh/assemble";
import type { ReplicaPorts } from "#mesh/protocol/replica/replica";
import { machineId } from "./keys/machine-id.ts";
import { officeKey } from "./keys/office-key.ts";
import { entryBytesIn } from "./members/entry-bytes.ts";
import { Mesh } from "./members/membership.ts";
import type { Membership } from "./members/membership-file.ts";
import { removalIn } from "./members/tables.ts";

const BOOT_BYTES = 8;

export interface OpenedTrust {
  /** The office's ID, and the checks of whether a Pi is a member. */
  readonly mesh: Mesh;
  readonly identity: ProcessIdentity;
  /** The rules by which the replica accepts entries. */
  readonly trust: ReplicaPorts;
  /** This Pi's key, with which it signs the admissions of other Pis. */
  readonly signer: Signer;
}

/** Creates this node's identity in its mesh, and the rules that decide whom it trusts. */
export function openTrust(signer: Signer, membership: Membership): OpenedTrust {
  // `key` holds the functions that hash data and verify signatures for this office.
  const key = officeKey(membership.mesh);
  const mesh = new Mesh(key);
  const bytesToSign = entryBytesIn(mesh.id);
  return {
    mesh,
    signer,
    identity: {
      self: signer.id,
      mesh: mesh.id,
      // A random ID for this run, from which peers can tell that the node has restarted.
      boot: randomBytes(BOOT_BYTES).toHex(),
      credential: membership.credential,
      machine: machineId(),
      sign: (body) => signer.sign(bytesToSign(body)),
    },
    trust: {
      hash: key.hash,
      verify: (entry) => key.verify(entry.origin, bytesToSign(entry.body), entry.signature),
      // A Pi always accepts its own entries. If it is no longer a member, the others tell it so.
      admit: (origin, credential) => origin === signer.id || mesh.admits(origin, credential),
      // Recognises the entries that record the removal of a Pi.
      removalIn,
    },
  };
}
