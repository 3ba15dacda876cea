import { seal } from "#api/client/sealing";
import type { NodeId } from "#base/id";
import type { RecoveryKeyFile } from "#feature/feature";
import { identityOfSeed } from "#trust/keys/identity";
import { dropRootKey, keptRootSeed } from "#trust/keys/root-key-file";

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
