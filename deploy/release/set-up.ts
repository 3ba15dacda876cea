// "npm run tool -- set-up-releases": prepares the repository for publishing. See HELP below.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { type Addresses, filesWith, savedAddresses } from "./addresses.ts";
import { describeFailure } from "./failure.ts";
import { type Gpg, importKey, KEY_FILE, privateKey, SOURCES, sourcesText, withGpg } from "./key.ts";

process.chdir(fileURLToPath(new URL("../..", import.meta.url)));

const HELP = `Usage: npm run tool -- set-up-releases URL --maintainer "NAME <EMAIL>" [options]

Prepares this repository for publishing releases. The command:
  - creates your signing key, if you don't have one yet
  - writes the release address and your public key to ${SOURCES}
  - fills in your addresses in the documentation, the installer and the Debian package
  - puts the one-line install command into the README and the getting-started guide

To change an address later, run the command again with only that address. It keeps your signing
key and the other addresses.

Arguments and options:
  URL                          The address at which you will publish the releases.
  --maintainer "NAME <EMAIL>"  The public contact for the package and for security reports.
  --repository URL             The address that people clone. If you publish on GitHub Pages,
                               the default is the matching repository on GitHub.
  --allow-http                 Accept addresses without HTTPS, such as a server on your network.
  -h, --help                   Show this help.

Example:
  npm run tool -- set-up-releases https://example.github.io/watercooler \\
    --maintainer "Ana Silva <ana@example.com>"`;

const OPTIONS = {
  maintainer: { type: "string" },
  repository: { type: "string" },
  "allow-http": { type: "boolean" },
  help: { type: "boolean", short: "h" },
} as const;

type Options = ReturnType<typeof readArguments>["values"];

const usageError = (message: string) =>
  new Error(`${message}\nFor help, run: npm run tool -- set-up-releases --help`);

function readArguments() {
  try {
    return parseArgs({ options: OPTIONS, allowPositionals: true });
  } catch (error) {
    throw usageError(`${describeFailure(error).split(/\.\s/)[0]}.`);
  }
}

/** Checks an address from the command line, and returns it without a trailing slash. */
function checkedUrl(given: string | undefined, options: Options) {
  if (given === undefined) return undefined;

  // The address becomes part of a shell script, so only harmless characters are allowed.
  const url = given.replace(/\/+$/, "");
  if (!/^https?:\/\/[\w.:/[\]~-]+$/.test(url) || !URL.canParse(url)) {
    throw usageError(`"${given}" isn't a plain web address, such as https://example.com/project.`);
  }
  if (url.startsWith("http:") && !options["allow-http"]) {
    throw usageError(
      `${url} doesn't use HTTPS, so others on the network could change the installer while a Pi ` +
        "downloads it. Use an address that starts with https://, or add --allow-http.",
    );
  }
  return url;
}

/** Returns the repository that a GitHub Pages address belongs to, or undefined for other sites. */
function repositoryOnGitHub(releases: string) {
  const [, account, name] = /^https:\/\/([\w-]+)\.github\.io(?:\/([\w.-]+))?/.exec(releases) ?? [];
  if (account === undefined) return undefined;
  return `https://github.com/${account}/${name ?? `${account}.github.io`}`;
}

function chooseRepository(releases: string, saved: Addresses | undefined) {
  // A repository that was derived from the release address moves with that address.
  const wasDerived = saved === undefined || saved.repository === repositoryOnGitHub(saved.releases);
  if (!wasDerived) return saved.repository;
  return repositoryOnGitHub(releases) ?? saved?.repository;
}

/** Combines the command line with the addresses from the last run. */
function chooseAddresses(options: Options, [url, ...extra]: readonly string[]): Addresses {
  if (extra.length > 0) {
    throw usageError(`"${extra[0]}" was unexpected. Put the maintainer in quotation marks.`);
  }

  const saved = savedAddresses();
  const releases = checkedUrl(url, options) ?? saved?.releases;
  if (releases === undefined) {
    throw usageError("Specify the address at which you will publish the releases.");
  }

  const maintainer = options.maintainer?.trim() ?? saved?.maintainer ?? "";
  if (!/^[^<>\n]*[^<>\s] <[^<>@\s]+@[^<>@\s]+\.[^<>@\s]+>$/.test(maintainer)) {
    throw usageError('Specify a name and an email address: --maintainer "Ana <ana@example.com>"');
  }

  const repository = checkedUrl(options.repository, options) ?? chooseRepository(releases, saved);
  if (repository === undefined) {
    throw usageError("Specify the address that people clone, with --repository URL.");
  }
  if (repository === releases) {
    throw usageError("The releases and the repository need different addresses.");
  }
  return { releases, repository, maintainer };
}

/** The key never expires, because the Pis would refuse all updates from that day on. */
function createKey(gpg: Gpg) {
  const kind = ["ed25519", "sign", "never"];
  gpg(["--passphrase", "", "--quick-generate-key", "Watercooler packages", ...kind]);
  mkdirSync(dirname(KEY_FILE), { recursive: true, mode: 0o700 });
  writeFileSync(KEY_FILE, gpg(["--armor", "--export-secret-keys"]), { mode: 0o600 });
  console.log(
    `Created your private signing key in ${KEY_FILE}.\n` +
      "Keep it secret, and back it up. The Pis only accept updates that are signed with it.\n",
  );
}

function setUp(addresses: Addresses) {
  // Everything that can fail happens before the first file of the repository is written.
  const files = filesWith(addresses);
  const sources = withGpg((gpg) => {
    if (privateKey() === undefined && !existsSync(SOURCES)) createKey(gpg);
    else importKey(gpg);
    return sourcesText(gpg, addresses.releases);
  });

  const previous = savedAddresses();
  const changed = [...files, [SOURCES, sources] as const].filter(
    ([path, text]) => !existsSync(path) || readFileSync(path, "utf8") !== text,
  );
  for (const [path, text] of changed) writeFileSync(path, text);

  console.log(`Releases:    ${addresses.releases}`);
  console.log(`Repository:  ${addresses.repository}`);
  console.log(`Maintainer:  ${addresses.maintainer}\n`);
  if (changed.length === 0) {
    console.log("All files already have these addresses, so nothing was changed.");
    return;
  }

  console.log(`Updated these files:\n${changed.map(([path]) => `  ${path}\n`).join("")}`);
  console.log(
    "Commit them, then publish a release as described in docs/internals/releases.md.\n" +
      "The installer only works once a release is available at that address.",
  );
  if (previous !== undefined && previous.releases !== addresses.releases) {
    console.log(
      `\nInstalled Pis still look for updates at ${previous.releases}.\n` +
        "Publish the next release there too, so that they learn the new address.",
    );
  }
}

try {
  const { values, positionals } = readArguments();
  if (values.help) console.log(HELP);
  else setUp(chooseAddresses(values, positionals));
} catch (error) {
  console.error(`Releases could not be set up. ${describeFailure(error)}`);
  process.exit(1);
}
