// "npm run tool -- test-updates [WORD]": builds one Debian package, then runs the tests in
// test/system/updates, which install it in containers with real apt and systemd. It needs root.
// PACKAGE=FILE takes a package that is already built.
import { resolve } from "node:path";
import type { ContainerFiles } from "#test/system/updates/container";
import { testPackage } from "../virtual-pi/packages.ts";
import { orExit, prepareWith, runTests } from "../virtual-pi/tools.ts";
import { downloads } from "./downloads.ts";
import { startRelay } from "./relay.ts";
import { containerRoot } from "./root.ts";

const TOOLS = {
  "ansible-playbook": "ansible-core",
  "systemd-nspawn": "systemd-container",
  "dpkg-scanpackages": "dpkg-dev",
  "g++": "g++",
  gpg: "gnupg",
  ip: "iproute2",
  mmdebstrap: "mmdebstrap",
  openssl: "openssl",
  xz: "xz-utils",
};
/**
 * The tests get a network without any card, so no container has a way out. Their mounts and
 * processes end with them, also after a crash.
 */
const ISOLATED = [
  ...["setpriv", "--pdeathsig=KILL"],
  ...["unshare", "--net", "--mount-proc", "--pid", "--kill-child"],
  // The first process must collect the orphans of a power cut. A shell does, Node.js does not.
  ...["sh", "-c", '"$@"; exit', "sh"],
];

if (process.getuid?.() !== 0) {
  console.error("Containers need root. Run this command with sudo.");
  process.exit(1);
}

const { cache, debian, work } = prepareWith(TOOLS);

function make() {
  const root = containerRoot(cache, debian);
  const built = process.env.PACKAGE ?? testPackage({ cache, work, arch: "amd64", version: "1.0" });
  const internet = { folder: downloads({ cache, work }), ...startRelay({ root, work }) };
  const files: ContainerFiles = { root, work, internet, built: resolve(built) };
  return { CONTAINER_FILES: JSON.stringify(files) };
}

// unshare ignores these signals, but ends when this process ends.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
runTests("updates", orExit(make), ISOLATED);
