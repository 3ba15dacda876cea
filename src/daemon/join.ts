// Makes this Pi a member of an office on behalf of the join command. It can join an existing office
// or create a new one, and can leave its current office to do so.

import { existsSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { err, ok, type Result } from "#base/result";
import type { Config } from "#config/config";
import { STORE_FILE } from "#mesh/store/header";
import { acquireLock } from "#mesh/store/lock";
import {
  askToJoin,
  type EnterPorts,
  makeOffice,
  saveMembership,
} from "#trust/joining/enter-office";
import { type Entering, type JoinIntent, readJoinIntent } from "#trust/joining/seek-office";
import { setupCodeFile } from "#trust/keys/setup-code-file";
import { isCodeOf } from "#trust/members/join-code";
import { checkDataFormat, membershipPath, readMembership } from "#trust/members/membership-file";
import { asOwner, namesIn } from "./backup/data-files.ts";
import { finishRestore } from "./backup/finish-restore.ts";
import { openIdentity } from "./open-data.ts";

const KEY_FILES = ["identity.pem", "identity.crt"];

export interface JoinOptions {
  /** A join code, or undefined to create a new office. */
  readonly code: string | undefined;
  /** The address of a Pi in that office, or undefined to look for one on the local network. */
  readonly address: string | undefined;
  /**
   * Applies if the Pi already belongs to an office. With "leave", it starts over as a new Pi. With
   * "refuse", joining fails. With "stay", joining succeeds without changing anything, unless the
   * code is for another office.
   */
  readonly ifMember: "leave" | "refuse" | "stay";
}

export interface Joined {
  readonly office: string;
}

/** Joins or creates an office, and returns its ID. Files are written as the data folder's owner. */
export function joinOffice(
  config: Config,
  options: JoinOptions,
  ports: EnterPorts,
): Promise<Result<Joined>> {
  return asOwner(config.dataDir, () => changeOffice(config, options, ports));
}

async function changeOffice(
  config: Config,
  { code, address, ifMember }: JoinOptions,
  ports: EnterPorts,
): Promise<Result<Joined>> {
  const { dataDir } = config;
  // The intent is the parsed join code, together with the address to contact.
  const intent = code === undefined ? ok(undefined) : readJoinIntent(code, address);
  if (!intent.ok) return intent;

  const format = checkDataFormat(dataDir);
  if (!format.ok) return format;

  // If restoring a backup was interrupted, finish that first, because it can change the membership.
  const restored = finishRestore(dataDir);
  const membership = restored.ok ? readMembership(dataDir) : restored;
  if (!membership.ok) return membership;

  // The ID of the mesh is also the ID of the office.
  const office = membership.value?.mesh;
  const isSameOffice =
    office !== undefined && intent.value !== undefined && isCodeOf(office, intent.value.code);
  if (office !== undefined && ifMember === "stay") {
    if (isSameOffice || code === undefined) return ok({ office });
    return err(
      'This Pi already belongs to another office. To move it, run "watercooler join CODE --leave".',
    );
  }
  if (office !== undefined && ifMember === "refuse") {
    return err(
      isSameOffice
        ? "This Pi already belongs to that office. To rejoin as a new Pi, add --leave."
        : "This Pi already belongs to another office. To leave that office, add --leave.",
    );
  }

  try {
    if (office === undefined) return await enter(config, intent.value, ports);
    return await leaveAndEnter(config, intent.value, ports);
  } catch (error) {
    return err(`Can't write to ${dataDir}: ${(error as Error).message}`);
  }
}

/** Joins the office that `intent` describes. Without an intent, it creates a new office. */
async function enter(
  config: Config,
  intent: JoinIntent | undefined,
  ports: EnterPorts,
): Promise<Result<Joined>> {
  const identity = await openIdentity(config);
  if (!identity.ok) return identity;

  const entering: Entering = { config, ...identity.value };
  const admission = intent && (await askToJoin(entering, intent, ports));
  if (admission?.ok === false) return admission;

  // Another process may have saved a membership while we were waiting.
  if (existsSync(membershipPath(config.dataDir))) {
    return err("This Pi has joined an office in the meantime. To leave that office, add --leave.");
  }

  const { mesh } = admission
    ? saveMembership(config.dataDir, admission.value, ports.log)
    : makeOffice(entering, ports.log);
  return ok({ office: mesh });
}

/**
 * Joins with a new key in a temporary folder, and only then replaces the Pi's identity and state.
 * If joining fails, the Pi therefore stays in its old office.
 */
async function leaveAndEnter(
  config: Config,
  intent: JoinIntent | undefined,
  ports: EnterPorts,
): Promise<Result<Joined>> {
  const { dataDir } = config;
  const lock = acquireLock(join(dataDir, STORE_FILE));
  if (!lock.ok)
    return err(
      lock.error.isHeld
        ? "Watercooler is running on this Pi. Stop it and try again."
        : lock.error.message,
    );

  const tempDir = join(dataDir, "joining");
  try {
    rmSync(tempDir, { recursive: true, force: true });
    const joined = await enter({ ...config, dataDir: tempDir }, intent, ports);
    if (!joined.ok) return joined;

    // Delete the old membership first, and move the new one in last. A power cut in between then
    // leaves the Pi in no office, instead of in an office with the wrong key or data.
    rmSync(membershipPath(dataDir));
    setupCodeFile(dataDir).delete();
    for (const name of [...KEY_FILES, STORE_FILE, `${STORE_FILE}-wal`, `${STORE_FILE}-shm`]) {
      rmSync(join(dataDir, name), { force: true });
    }

    const names = namesIn(tempDir);
    const isMembership = (name: string) => join(tempDir, name) === membershipPath(tempDir);
    const otherNames = names.filter((name) => !isMembership(name));
    for (const name of [...otherNames, ...names.filter(isMembership)]) {
      renameSync(join(tempDir, name), join(dataDir, name));
    }
    return joined;
  } finally {
    rmSync(tempDir, { recursive: true, force: true });
    lock.value.release();
  }
}
