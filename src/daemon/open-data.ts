// The first step of starting a node: loads its key, certificate, membership and database from the
// data folder, and creates any that are missing.

import { join } from "node:path";
import { builtFile } from "#base/built-file";
import { ok, type Result } from "#base/result";
import type { Config } from "#config/config";
import type { UpdaterFiles } from "#feature/feature";
import { STORE_FILE } from "#mesh/store/header";
import type { Copyable, Store } from "#mesh/store/port";
import { openOrUnavailable } from "#mesh/store/unavailable-store";
import { type EnterPorts, enterOffice } from "#trust/joining/enter-office";
import { loadOrMintCertificate } from "#trust/keys/certificate";
import { type Identity, loadOrCreateIdentity } from "#trust/keys/identity";
import { makeFolder } from "#trust/keys/make-folder";
import { checkDataFormat, type Membership } from "#trust/members/membership-file";
import { finishRestore } from "./backup/finish-restore.ts";
import { checkUpdate } from "./older-data/check.ts";

export interface NodeData {
  readonly identity: Identity;
  readonly certificatePem: string;
  readonly membership: Membership;
  readonly store: Store & Copyable;
}

/** Opens the data folder. A node that has no office yet first joins or creates one. */
export async function openData(
  config: Config,
  ports: EnterPorts & { readonly updater?: UpdaterFiles | undefined },
): Promise<Result<NodeData>> {
  const update = checkUpdate(ports.updater);
  const format = update.ok ? checkDataFormat(config.dataDir) : update;
  if (!format.ok) {
    // The data is from a version that is too old. This callback keeps systemd from restarting the
    // node.
    ports.refused?.();
    return format;
  }

  const opened = await openIdentity(config);
  if (!opened.ok) return opened;

  const { identity, certificatePem } = opened.value;
  const membership = await enterOffice({ config, identity, certificatePem }, ports);
  if (!membership.ok) return membership;

  // On a full or read-only disk, this returns a store that lets the node run from memory.
  const store = openOrUnavailable(join(config.dataDir, STORE_FILE), ports.log);
  if (!store.ok) return store;

  return ok({ identity, certificatePem, membership: membership.value, store: store.value });
}

/** Loads the node's key and certificate, or creates them. */
export async function openIdentity(
  config: Config,
): Promise<Result<Pick<NodeData, "identity" | "certificatePem">>> {
  const folder = makeFolder(config.dataDir);
  if (!folder.ok) return folder;

  // If the restore of a backup was interrupted, finish it before the key is read.
  const restored = finishRestore(config.dataDir);
  if (!restored.ok) return restored;

  const identity = loadOrCreateIdentity(config.dataDir);
  if (!identity.ok) return identity;

  const script = builtFile("mint-certificate.js");
  const certificate = await loadOrMintCertificate(config.dataDir, identity.value, script);
  if (!certificate.ok) return certificate;
  return ok({ identity: identity.value, certificatePem: certificate.value });
}
