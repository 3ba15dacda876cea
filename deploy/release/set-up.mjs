// "npm run tool -- set-up-releases URL": creates your signing key if you have none, and writes the
// address and the public key to deploy/watercooler.sources. Run it again to change the address.
//   --allow-http  accepts an address without HTTPS, such as a server in your own network
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { importKey, KEY_FILE, privateKey, SOURCES, sourcesText, withGpg } from "./key.mjs";

process.chdir(fileURLToPath(new URL("../..", import.meta.url)));

function address() {
  const options = { "allow-http": { type: "boolean" } };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const url = (positionals[0] ?? "").replace(/\/+$/, "");
  // The address becomes a part of a shell script.
  if (!/^https?:\/\/[\w.:/[\]~-]+$/.test(url)) {
    throw new Error("give the address of your releases, such as https://example.com/watercooler");
  }
  if (url.startsWith("http:") && !values["allow-http"]) {
    throw new Error(
      "without HTTPS, others in the network can change the installer while a Pi downloads it. " +
        "Use an address with https://, or add --allow-http.",
    );
  }
  return url;
}

/** The key never expires: the Pis would refuse all updates from that day on. */
function createKey(gpg) {
  const kind = ["ed25519", "sign", "never"];
  gpg(["--passphrase", "", "--quick-generate-key", "Watercooler packages", ...kind]);
  mkdirSync(dirname(KEY_FILE), { recursive: true, mode: 0o700 });
  writeFileSync(KEY_FILE, gpg(["--armor", "--export-secret-keys"]), { mode: 0o600 });
  console.log(`Created your private key: ${KEY_FILE}. Keep a copy, and keep it secret.`);
}

try {
  const url = address();
  withGpg((gpg) => {
    if (privateKey() === undefined && !existsSync(SOURCES)) createKey(gpg);
    else importKey(gpg);
    writeFileSync(SOURCES, sourcesText(gpg, url));
  });
  console.log(
    `Wrote ${SOURCES}. Commit it, then publish a release.\n` +
      `From that commit on, the installer takes the package from ${url}.`,
  );
} catch (error) {
  console.error(`Can't set up releases: ${error.stderr?.trim() || error.message}`);
  process.exit(1);
}
