// The files that every container starts with.
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { chmodSync, renameSync, rmSync } from "node:fs";
import { join } from "node:path";
import { once, tidy } from "../virtual-pi/kernel.ts";

/** Most containers can't download anything. They have what our package needs, but no build tools. */
const PACKAGES = [
  ...["systemd", "systemd-sysv", "udev", "dbus", "iproute2", "procps"],
  ...["libatomic1", "libstdc++6"],
  ...["ca-certificates", "curl", "sudo", "unattended-upgrades"],
  ...["gpiod", "i2c-tools", "v4l-utils", "bluez", "iw"],
].join();

/** A folder with Debian. Containers only read it. */
export function containerRoot(cache: string, suite: string): string {
  const key = createHash("sha256").update(PACKAGES).digest("hex").slice(0, 12);
  const prefix = `debian-${suite}-`;
  const root = once(join(cache, prefix + key), (folder) => {
    console.log(`Creating a folder with Debian ${suite} ...`);
    chmodSync(folder, 0o755);
    const args = ["--variant=minbase", `--include=${PACKAGES}`, "--quiet", suite, folder];
    execFileSync("mmdebstrap", args, { stdio: "pipe" });

    // Debian's servers are out of reach, until a test connects the container to the relay.
    renameSync(join(folder, "etc/apt/sources.list"), join(folder, "etc/apt/sources.list.disabled"));

    // These files describe the machine that made the folder.
    for (const path of ["resolv.conf", "hostname", "machine-id"]) {
      rmSync(join(folder, "etc", path), { force: true });
    }
  });
  tidy(root, prefix);
  return root;
}
