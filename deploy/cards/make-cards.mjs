// @ts-check
// Creates the files for the boot partition of many SD cards, so that each Pi joins your office with
// its name and room at the first start.
//
//   node make-cards.mjs cards.csv --join CODE --deb FILE.deb --ssh-key KEY.pub --out cards
//
// The first line of the table is "name,room". The room can be empty. The program needs only Node.js
// 20, which is why it is JavaScript. docs/getting-started.md explains every step.
import { randomUUID } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";

/** Host names (RFC 1123), in lower case as the names of Pis. */
const HOST_NAME = /^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?$/;
/** Room names, as in watercooler.yaml. */
const ROOM_NAME = /^[a-z0-9](?:[a-z0-9._-]{0,61}[a-z0-9])?$/;
/** User names, as Raspberry Pi OS accepts them at its first start. */
const USER_NAME = /^(?!root$|watercooler$)[a-z][a-z0-9-]{0,31}$/;
/** Eight groups of five letters and digits. */
const CODE = /^(?:[0-9a-z]{5}-){7}[0-9a-z]{5}$/i;
const COLUMNS = ["name", "room"];
const TOO_MANY_CELLS = "This row has more cells than the first line. Remove the extra cells.";
/** A larger table is probably the wrong file. A guess. */
const CARDS_MAX = 200;
/** Our files on the boot partition, as a running Raspberry Pi OS sees them. */
const ON_THE_PI = "/boot/firmware/watercooler";
const CONFIG = "/etc/watercooler/watercooler.yaml";
const WIFI_FALLBACK = "/etc/NetworkManager/system-connections/wifi-fallback.nmconnection";
/** Each line has a country code, coordinates and the name of a time zone, separated by tabs. */
const ZONE_TABLE = "/usr/share/zoneinfo/zone.tab";
const INSTALLER = join(dirname(fileURLToPath(import.meta.url)), "../install.sh");

const USAGE = `Usage: node make-cards.mjs TABLE.csv --join CODE --deb FILE --ssh-key FILE --out FOLDER

Creates the setup files for several SD cards, so that each Pi installs Watercooler and joins your
office when it first starts. TABLE.csv begins with the line "name,room", and has one row per Pi.

Options:
  --join CODE           A join code. To create one for N Pis, run:
                        watercooler pis add --uses N --expires 7d
  --deb FILE            The Watercooler package for arm64.
  --ssh-key FILE        Your public SSH key. The Pis have no password, so you need it to log in.
  --out FOLDER          The folder in which to create one subfolder for each SD card.
  --peer HOST:PORT      The address of a Pi in your office, if the new Pis are on another network.
                        You can repeat this option.
  --user NAME           The user that you log in as (default: pi).
  --time-zone ZONE      Your office's time zone, such as Europe/Berlin (default: the time zone of
                        this computer).
  --wifi NAME           The name of your Wi-Fi network. You don't need it if the Pis use Ethernet.
  --wifi-password FILE  A file that contains the Wi-Fi password.
  --country CC          The two-letter code of the country where you use the Wi-Fi, such as PT.
  -h, --help            Show this help.`;

/**
 * @typedef {ReturnType<typeof read>["values"]} Options
 * @typedef {{ name: string, room: string }} Card
 * @typedef {{ name: string, password: string, country: string }} Wifi
 */

/**
 * The settings that are the same on all cards.
 * @typedef {object} Shared
 * @property {string} code
 * @property {string} deb
 * @property {string[]} peers
 * @property {string} user
 * @property {string} key
 * @property {string} timeZone
 * @property {Wifi | undefined} wifi
 */

/** A mistake of the user. The message is one line that says what to do. */
class Mistake extends Error {}

function main() {
  const { values, positionals } = read(process.argv.slice(2));
  if (values.help) return console.log(USAGE);
  const [table, ...more] = positionals;
  if (table === undefined || more.length > 0)
    throw new Mistake("Specify exactly one CSV file. See --help.");
  const code = required(values, "join");
  const deb = required(values, "deb");
  const keyFile = required(values, "ssh-key");
  const out = required(values, "out");
  if (!CODE.test(code)) {
    throw new Mistake(
      'The join code must have eight groups of five characters. Copy it from "watercooler pis add".',
    );
  }
  if (!/_arm64\.deb$/.test(deb) || !existsSync(deb)) {
    throw new Mistake(`"${deb}" is not a package for a Pi. Use the file that ends in _arm64.deb.`);
  }
  if (!USER_NAME.test(values.user)) {
    throw new Mistake(
      `"${values.user}" can't be the user name. Choose a lower-case name such as "pi".`,
    );
  }
  const cards = cardsOf(text(table), table);
  const shared = {
    code,
    deb,
    peers: values.peer ?? [],
    user: values.user,
    wifi: wifiOf(values),
    key: keyOf(keyFile),
    timeZone: timeZoneOf(values),
  };
  for (const card of cards) write(join(out, card.name), card, shared);
  console.log(
    `Created a folder for each Pi in ${out}. Write Raspberry Pi OS to each SD card, then copy ` +
      `the contents of that Pi's folder to the SD card's "bootfs" partition.`,
  );
  console.log(
    `The Pis will use the time zone ${shared.timeZone}. If your office is in another time zone, ` +
      "run this command again with --time-zone.",
  );
}

/**
 * @param {Options} values
 * @param {"join" | "deb" | "ssh-key" | "out"} name
 */
function required(values, name) {
  const value = values[name];
  if (value === undefined) throw new Mistake(`The option --${name} is required. See --help.`);
  return value;
}

/** @param {string[]} args */
function read(args) {
  const one = /** @type {const} */ ({ type: "string" });
  const options = /** @type {const} */ ({
    join: one,
    deb: one,
    out: one,
    peer: { type: "string", multiple: true },
    user: { ...one, default: "pi" },
    "ssh-key": one,
    "time-zone": one,
    wifi: one,
    "wifi-password": one,
    country: one,
    help: { type: "boolean", short: "h" },
  });
  try {
    return parseArgs({ args, options, allowPositionals: true });
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    throw new Mistake(`${message.split(/[.\n]/)[0]}. See --help.`);
  }
}

/** @param {string} path */
function text(path) {
  try {
    return readFileSync(path, "utf8").replace(/^\uFEFF/, "");
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    throw new Mistake(`${path} can't be read (${code}). Check that the path is correct.`);
  }
}

/**
 * Reads and checks the rows of the table.
 * @param {string} content
 * @param {string} path
 */
function cardsOf(content, path) {
  const rows = content.split(/\r?\n/).map((line, at) => ({ line: at + 1, cells: cellsOf(line) }));
  const [head, ...rest] = rows.filter(({ cells }) => cells.some((cell) => cell !== ""));
  const names = head?.cells ?? [];
  const unknown = names.filter((name) => !COLUMNS.includes(name));
  if (!names.includes("name") || unknown.length > 0) {
    throw new Mistake(`${path}: The first line must be "name,room".`);
  }
  /** @type {Map<string, number>} */
  const lineOf = new Map();
  const cards = rest.map(({ line, cells }) => {
    const { name = "", room } = Object.fromEntries(
      names.map((column, at) => [column, cells[at] ?? ""]),
    );
    const card = { name, room: room || name.replace(/-pi$/, "") };
    const problem =
      cells.length > names.length ? TOO_MANY_CELLS : problemOf(card, lineOf.get(name));
    if (problem !== undefined) throw new Mistake(`${path}:${line}: ${problem}`);
    lineOf.set(card.name, line);
    return card;
  });
  if (cards.length === 0) {
    throw new Mistake(`${path}: The file has no rows. Add one row for each Pi.`);
  }
  if (cards.length > CARDS_MAX) {
    throw new Mistake(`${path}: The file has more than ${CARDS_MAX} rows. Split it up.`);
  }
  return cards;
}

/**
 * @param {Card} card
 * @param {number | undefined} line An earlier line with the same name.
 */
function problemOf({ name, room }, line) {
  if (!HOST_NAME.test(name)) {
    return `"${name}" is not a valid host name. Use up to 63 lower-case letters, digits and dashes.`;
  }
  if (line !== undefined) {
    return `"${name}" is already used on line ${line}. Each Pi needs its own name.`;
  }
  if (ROOM_NAME.test(room)) return undefined;
  return `"${room}" is not a valid room name. Use lower-case letters, digits, dots, dashes and underscores.`;
}

/**
 * Splits a line of CSV. Names contain no commas, so quotes are simply removed.
 * @param {string} line
 */
function cellsOf(line) {
  return line.split(/[,;\t]/).map((cell) => cell.trim().replace(/^"(.*)"$/, "$1"));
}

/** @param {Options} options */
function wifiOf({ wifi, "wifi-password": passwordFile, country = "" }) {
  if (wifi === undefined) return undefined;
  if (passwordFile === undefined)
    throw new Mistake("The option --wifi also needs --wifi-password FILE.");
  if (!/^[A-Z]{2}$/.test(country)) {
    throw new Mistake("The option --wifi also needs a country code, such as --country PT.");
  }
  if (!isCountry(country)) {
    throw new Mistake(
      `"${country}" is not an ISO 3166 country code. Use a code such as PT, or GB for the United Kingdom.`,
    );
  }
  const password = text(passwordFile).replace(/\r?\n$/, "");
  return { name: wifi, password, country };
}

/**
 * Whether a code is a country's. For any other code, such as UK, raspi-config leaves Wi-Fi off.
 * @param {string} code
 */
function isCountry(code) {
  return !existsSync(ZONE_TABLE) || text(ZONE_TABLE).includes(`\n${code}\t`);
}

/**
 * Returns the chosen time zone, or that of this computer. Node.js still uses some former names,
 * such as Asia/Calcutta, for which Debian 13 has no file. We therefore look for the zone's current
 * name in the system's own list.
 * @param {Options} options
 */
function timeZoneOf({ "time-zone": chosen }) {
  const zone = resolveZone(chosen);
  if (zone === undefined) {
    throw new Mistake("The time zone is unknown. Specify one like this: --time-zone Europe/Berlin");
  }

  const table = existsSync(ZONE_TABLE) ? text(ZONE_TABLE) : "";
  /** @type {string[]} */
  const names = table.match(/(?<=^\w\w\t\S+\t)\S+/gm) ?? [];
  if (names.includes(zone)) return zone;
  return names.find((name) => resolveZone(name) === zone) ?? zone;
}

/**
 * Returns the name that Node.js has for a time zone, or undefined for an unknown zone or offset.
 * @param {string | undefined} timeZone
 */
function resolveZone(timeZone) {
  try {
    const name = new Intl.DateTimeFormat("en", { timeZone }).resolvedOptions().timeZone;
    return /^[+-]|Unknown/.test(name) ? undefined : name;
  } catch {
    return undefined;
  }
}

/** @param {string} path */
function keyOf(path) {
  const key = text(path).trim();
  if (/^(?:ssh|ecdsa|sk-)\S* \S+/.test(key) && !key.includes("\n")) return key;
  throw new Mistake(`${path} is not a public SSH key. Use the file that ends in .pub.`);
}

/**
 * @param {string} folder
 * @param {Card} card
 * @param {Shared} shared
 */
function write(folder, card, shared) {
  const { deb } = shared;
  mkdirSync(join(folder, "watercooler"), { recursive: true });
  const files = {
    "meta-data": { "instance-id": `watercooler-${card.name}`, "local-hostname": card.name },
    "network-config": networkOf(shared),
  };
  for (const [name, document] of Object.entries(files)) {
    writeFileSync(join(folder, name), yaml(document));
  }
  writeFileSync(join(folder, "user-data"), `#cloud-config\n${yaml(userData(card, shared))}`);
  copyFileSync(deb, join(folder, "watercooler", basename(deb)));
  copyFileSync(INSTALLER, join(folder, "watercooler", "install.sh"));
  // The installer deletes this file. cloud-init would keep copies of a code in "user-data".
  writeFileSync(join(folder, "watercooler", "join-code"), `${shared.code.toUpperCase()}\n`);
}

/**
 * The tasks of cloud-init, which runs only at the first start.
 * @param {Card} card
 * @param {Shared} shared
 */
function userData({ name, room }, { peers, user, key, deb, wifi, timeZone }) {
  const mesh = peers.length > 0 && { mesh: { peers } };
  const config = { node: { name, room }, data: "/var/lib/watercooler", ...mesh };
  return {
    hostname: name,
    timezone: timeZone,
    manage_etc_hosts: true,
    // Without a user, the first start waits for a keyboard. Unlike "users", this key changes the
    // system's default user, who keeps groups such as gpio.
    user: {
      name: user,
      shell: "/bin/bash",
      sudo: "ALL=(ALL) NOPASSWD:ALL",
      lock_passwd: true,
      ssh_authorized_keys: [key],
    },
    ssh_pwauth: false,
    write_files: [
      { path: CONFIG, permissions: "0640", content: yaml(config) },
      ...(wifi === undefined ? [] : [wifiFallbackOf(wifi)]),
    ],
    runcmd: [
      // Raspberry Pi OS comes with SSH off. It starts first, in case the installation hangs.
      ["systemctl", "enable", "--now", "ssh"],
      ...(wifi === undefined ? [] : turnOnWifi(wifi)),
      ["sh", `${ON_THE_PI}/install.sh`, `${ON_THE_PI}/${basename(deb)}`],
    ],
  };
}

/**
 * Returns the commands that turn Wi-Fi on. Raspberry Pi OS comes with Wi-Fi off, and raspi-config
 * turns it on when it sets the country. We then wait for a connection, because the installer may
 * have to download packages.
 * @param {Wifi} wifi
 */
function turnOnWifi({ country }) {
  return [
    ["raspi-config", "nonint", "do_wifi_country", country],
    ["nm-online", "--quiet", "--timeout", "60"],
  ];
}

/**
 * Returns a second copy of the Wi-Fi connection, as a keyfile (see nm-settings-keyfile(5)).
 *
 * Raspberry Pi OS keeps the connection from "network-config" in /etc/netplan, where a power cut can
 * leave it empty (raspberrypi/trixie-feedback#99). NetworkManager then uses this copy.
 * @param {Wifi} wifi
 */
function wifiFallbackOf({ name, password }) {
  const content = `[connection]
id=wifi-fallback
uuid=${randomUUID()}
type=wifi
autoconnect-priority=-1

[wifi]
ssid=${Buffer.from(name).join(";")};

[wifi-security]
key-mgmt=wpa-psk
psk=${password.replaceAll("\\", "\\\\").replaceAll(" ", "\\s")}
`;
  // NetworkManager ignores a keyfile that other users can read.
  return { path: WIFI_FALLBACK, permissions: "0600", content };
}

/** @param {Shared} shared */
function networkOf({ wifi }) {
  const common = { dhcp4: true, optional: true };
  return {
    network: {
      version: 2,
      ethernets: { eth0: common },
      ...(wifi !== undefined && {
        wifis: {
          wlan0: {
            ...common,
            "regulatory-domain": wifi.country,
            "access-points": { [wifi.name]: { password: wifi.password } },
          },
        },
      }),
    },
  };
}

/**
 * Writes YAML. Values are written as JSON, which is valid YAML.
 * @param {object} value
 * @returns {string}
 */
function yaml(value, indent = "") {
  if (Array.isArray(value)) {
    return value.map((one) => `${indent}- ${leafOr(one, `${indent}  `).trimStart()}`).join("");
  }
  const lines = Object.entries(value).map(([key, one]) => {
    const plain = /^[a-z][\w-]*$/.test(key) ? key : JSON.stringify(key);
    const isBranch = typeof one === "object" && one !== null;
    return `${indent}${plain}:${isBranch ? "\n" : " "}${leafOr(one, `${indent}  `)}`;
  });
  return lines.join("");
}

/**
 * @param {unknown} value
 * @param {string} indent
 */
function leafOr(value, indent) {
  if (typeof value === "object" && value !== null) return yaml(value, indent);
  return `${JSON.stringify(value)}\n`;
}

try {
  main();
} catch (error) {
  if (!(error instanceof Mistake)) throw error;
  console.error(`make-cards: ${error.message}`);
  process.exitCode = 1;
}
