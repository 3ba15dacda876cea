import { seal } from "../api/client/sealing.ts";
import type { NodeId } from "../base/id.ts";
import type { RecoveryKeyFile } from "../feature/feature.ts";
import { identityOfSeed } from "../trust/keys/identity.ts";
import { dropRootKey, keptRootSeed } from "../trust/keys/root-key-file.ts";

/** The recovery key in a data folder. The key of a former office does not count. */
export function recoveryKeyFile(dataDir: string, office: NodeId): RecoveryKeyFile {
  return {
    read() {
      const seed = keptRootSeed(dataDir);
      const signer = seed && identityOfSeed(seed);
      if (seed === undefined || signer?.id !== office) return undefined;
      return { seed, signer, sealTo: (owner) => seal(seed, owner) };
    },
    wipe: () => dropRootKey(dataDir),
  };
}
