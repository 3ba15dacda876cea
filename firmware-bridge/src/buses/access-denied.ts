// Turns permission errors on device files, such as `/dev/i2c-1`, into advice for the user.

import { readFileSync, statSync } from "node:fs";
import { diagnose } from "#base/problems/diagnoses";
import type { Diagnosis } from "#base/problems/diagnosis";

/** The group that owns a kind of device file on most systems. */
type UsualGroup = "dialout" | "gpio" | "i2c" | "video";

const GROUP_READ_WRITE = 0o060;

export function isDenied(detail: string): boolean {
  return /EACCES|EPERM|Permission denied|Operation not permitted/i.test(detail);
}

/**
 * Explains why access to a device was denied, and what to do. `detail` is the kernel's error.
 * EACCES means that we aren't in the file's group. EPERM means that the service or container only
 * allows certain devices, and this isn't one of them.
 */
export function deniedAdvice(path: string, detail: string, usualGroup: UsualGroup): Diagnosis {
  if (/EPERM|Operation not permitted/i.test(detail)) {
    return diagnose("access-not-in-service", { path });
  }

  const group = groupOf(path);
  if (group?.isUseless) {
    const command = `sudo chgrp ${usualGroup} ${path} && sudo chmod g+rw ${path}`;
    return diagnose("access-only-root", { path, command });
  }
  return diagnose("access-needs-group", { path, group: group?.name ?? usualGroup });
}

/**
 * Returns the group that owns a file, or undefined if the file doesn't exist. `isUseless` means
 * that joining the group isn't the solution, because we are already a member, it is root's group,
 * or it can't read and write the file.
 */
function groupOf(path: string): { readonly name: string; readonly isUseless: boolean } | undefined {
  try {
    const { gid, mode } = statSync(path);
    const line = readFileSync("/etc/group", "utf8")
      .split("\n")
      .find((entry) => entry.split(":")[2] === String(gid));
    const isMember = process.getgroups?.().includes(gid) === true;
    const isUseless = isMember || gid === 0 || (mode & GROUP_READ_WRITE) !== GROUP_READ_WRITE;
    return { name: line?.split(":")[0] ?? String(gid), isUseless };
  } catch {
    return undefined;
  }
}
