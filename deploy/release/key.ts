// The owner's signing key, and the file that tells the installer about it.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";

/** The private key. The variable RELEASE_KEY can have its content instead. */
export const KEY_FILE = join(
  process.env.XDG_CONFIG_HOME ?? join(homedir(), ".config"),
  "watercooler/release-key.asc",
);
/** The address of the releases and the public key, in apt's format. The owner commits it. */
export const SOURCES = "deploy/watercooler.sources";
/** The package's pin limits this component to itself. A repository can't rename its component. */
export const COMPONENT = "watercooler";

/** Calls gpg with these arguments and this standard input, and returns its output. */
export type Gpg = (args: readonly string[], input?: string) => string;

/** The text of the private key, or undefined if there is none. */
export const privateKey = () =>
  process.env.RELEASE_KEY || (existsSync(KEY_FILE) ? readFileSync(KEY_FILE, "utf8") : undefined);

/** Runs `use` with a function that calls gpg with a temporary, empty keyring. */
export function withGpg<T>(use: (gpg: Gpg) => T): T {
  if (spawnSync("gpg", ["--version"]).error !== undefined) {
    throw new Error("GnuPG isn't installed. On Debian, run: sudo apt install gnupg");
  }

  const home = mkdtempSync(join(tmpdir(), "wc-gpg-"));
  const env = { ...process.env, GNUPGHOME: home };
  const options = { env, encoding: "utf8", stdio: "pipe" } as const;
  const gpg: Gpg = (args, input = "") =>
    execFileSync("gpg", ["--batch", "--yes", "--quiet", ...args], { ...options, input });
  try {
    return use(gpg);
  } finally {
    // The agent would go on running.
    execFileSync("gpgconf", ["--kill", "all"], options);
    rmSync(home, { recursive: true, force: true });
  }
}

/** The content of SOURCES. The fingerprint is written out, because a Pi may have no gpg. */
export function sourcesText(gpg: Gpg, url: string): string {
  const key = gpg(["--armor", "--export"]).trim().split("\n");
  return [
    `# Fingerprint: ${fingerprint(gpg)}`,
    "Types: deb",
    `URIs: ${url}`,
    "Suites: stable",
    `Components: ${COMPONENT}`,
    "Signed-By:",
    ...key.map((line) => ` ${line || "."}`),
    "",
  ].join("\n");
}

function fingerprint(gpg: Gpg) {
  const [, found] = /^fpr:+(\w+):/m.exec(gpg(["--with-colons", "--list-keys"])) ?? [];
  if (found === undefined) throw new Error("GnuPG can't find the fingerprint of your signing key.");
  return found;
}

/** Gives the private key to gpg. Throws if it is missing, or is not the one in SOURCES. */
export function importKey(gpg: Gpg): void {
  const key = privateKey();
  const remedy =
    `Restore your backup of the key to ${KEY_FILE}, or put it in the environment variable or ` +
    `GitHub secret RELEASE_KEY. If you have lost the key, delete ${SOURCES} and set up releases ` +
    'again. You will then have to run "install.sh --replace-key" on every Pi.';
  if (key === undefined) throw new Error(`Your private signing key is missing. ${remedy}`);
  gpg(["--import"], key);
  if (!existsSync(SOURCES)) return;
  const [, trusted] = /^# Fingerprint: (\w+)$/m.exec(readFileSync(SOURCES, "utf8")) ?? [];
  if (trusted === fingerprint(gpg)) return;
  throw new Error(
    `The Pis trust the key ${trusted}, but your key is ${fingerprint(gpg)}. ${remedy}`,
  );
}
