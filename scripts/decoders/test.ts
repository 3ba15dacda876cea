// "npm run tool -- test-decoders [FILE]": gives the same packets to our Bluetooth decoders and to
// those from PyPI, then a million broken packets to ours. With FILE, it compares only the packets
// in that file: one on each line, in the JSON that `generated` makes.
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { decodeAdvertisement } from "#firmware-bridge/bluetooth/formats/all";
import { fuzzDecoders, generatePackets } from "#test/firmware-bridge/bluetooth/packets";
import { createEnvironment } from "../home-assistant/install.ts";

const PACKETS_PER_FORMAT = 10_000;
const BROKEN_PACKETS = 1_000_000;
const file = process.argv[2];
const SEED = Number(process.env.SEED ?? 1);

/** Bytes in hexadecimal, by UUID or company. */
type Pairs = readonly (readonly [number, string])[];

/** A packet as reference.py reads it. */
interface Packet {
  readonly format: string;
  readonly address: string;
  readonly name: string | undefined;
  readonly service: Pairs;
  readonly company: Pairs;
  readonly key: string | undefined;
}

/** The values of one kind. Null stands for a sensor's error code. */
type Values = readonly (number | null)[];
type ValuesByKind = Record<string, Values>;

interface Difference {
  readonly format: string;
  readonly model: string | undefined;
  readonly kind: string;
  readonly ours: Values;
  readonly theirs: Values;
  readonly all: ValuesByKind;
  readonly withoutOpenings: Values | undefined;
  readonly packet: Packet;
}

const beside = (path: string) => new URL(path, import.meta.url);

const isErrorCode = (values: Values) => values.length === 1 && values[0] === null;
const isClose = (ours: Values, theirs: Values, tolerance: number) =>
  ours.length === theirs.length &&
  ours.every((value, at) => {
    const other = theirs[at] ?? null;
    if (value === null || other === null) return value === other;
    return Math.abs(value - other) <= tolerance + 1e-6;
  });

/**
 * The known kinds of difference, as in docs/internals/bluetooth-formats.md. `ours` and `theirs` are
 * the values of one kind. `all` has all values of the reference.
 */
const EXPLANATIONS: Record<string, (difference: Difference) => boolean | undefined> = {
  // Generated packets are all from supported models.
  "a model that we don't support": ({ model }) => model === undefined && file !== undefined,
  "the reference rounds": ({ format, kind, ours, theirs }) => {
    const isTemperature = kind === "temperature";
    const tolerance: Record<string, number> = {
      ruuvi: 0.005,
      aranet: isTemperature ? 0.05 : 0,
      bthome: isTemperature ? 0.05 : 0,
    };
    return isClose(ours, theirs, tolerance[format] ?? 0);
  },
  "a battery above 100 %": ({ kind, ours, theirs, packet }) =>
    kind === "battery" &&
    ours.length === 0 &&
    ((theirs[0] ?? 0) > 100 ||
      (packet.format === "qingping" && packet.service[0]?.[1].includes("0201ff"))),
  "BTHome: a second battery": ({ format, kind, ours, theirs }) =>
    format === "bthome" && kind === "battery" && theirs.length > 1 && ours[0] === theirs[0],
  "BTHome: a spare pin": ({ format, kind, ours, withoutOpenings }) =>
    format === "bthome" &&
    kind === "contact" &&
    withoutOpenings &&
    isClose(ours, withoutOpenings, 0),
  "Aranet4: the highest bit of the temperature": ({ format, kind, ours, theirs }) =>
    format === "aranet" && kind === "temperature" && isErrorCode(ours) && (theirs[0] ?? 0) > 1_600,
  "Qingping: 0xffff": ({ format, ours, theirs }) =>
    format === "qingping" && isErrorCode(ours) && [65_535, 6_553.5].includes(theirs[0] ?? 0),
  "Qingping: an unknown state of a door": ({ format, kind, ours }) =>
    format === "qingping" && kind === "contact" && isErrorCode(ours),
  "RuuviTag: battery in percent": ({ model, kind, theirs }) =>
    model === "RuuviTag" && kind === "battery" && theirs.length === 0,
  "RuuviTag: a missing sensor": ({ model, kind, ours, theirs }) =>
    model === "RuuviTag" && kind !== "temperature" && ours.length === 0 && isErrorCode(theirs),
  "Ruuvi Air: light": ({ model, kind, ours }) =>
    model === "Ruuvi Air" && kind === "light" && ours.length === 0,
  "SwitchBot: 0 °C with 0 %": ({ format, ours, all }) =>
    format === "switchbot" && isErrorCode(ours) && Object.keys(all).length === 0,
  "SwitchBot: CO2 above the range": ({ format, kind, ours, theirs }) =>
    format === "switchbot" && kind === "co2" && isErrorCode(ours) && theirs.length === 0,
  "ThermoPro: 0xffffff": ({ format, ours, theirs }) =>
    format === "thermopro" && isErrorCode(ours) && theirs.length === 0,
};

/** Returns the path of a Python that has the reference decoders. */
function installReferences() {
  const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache");
  const folder = join(cache, "watercooler-decoders");
  const python = join(folder, "bin", "python");
  if (!existsSync(python)) {
    console.log(`Installing the reference decoders in ${folder} ...`);
    rmSync(folder, { recursive: true, force: true });
    createEnvironment(folder);
  }
  const requirements = fileURLToPath(beside("requirements.txt"));
  const install = ["install", "--quiet", "--root-user-action=ignore", "-r", requirements];
  execFileSync(python, ["-m", "pip", ...install], { stdio: "inherit" });
  return python;
}

function generated(): Packet[] {
  const toHex = (bytes: Uint8Array) => Buffer.from(bytes).toString("hex");
  const toPairs = (fields: ReadonlyMap<number, Uint8Array>): Pairs =>
    [...fields].map(([id, data]) => [id, toHex(data)]);
  return Array.from(generatePackets(PACKETS_PER_FORMAT, SEED), ({ format, ad, key }) => ({
    format,
    address: ad.address,
    name: ad.name,
    service: toPairs(ad.serviceData),
    company: toPairs(ad.manufacturerData),
    key: key && toHex(key),
  }));
}

function decodeWithOurs({ address, name, service, company, key }: Packet) {
  const toMap = (pairs: Pairs) => new Map(pairs.map(([id, hex]) => [id, Buffer.from(hex, "hex")]));
  const ad = { address, name, serviceData: toMap(service), manufacturerData: toMap(company) };
  const {
    model,
    values = [],
    battery,
  } = decodeAdvertisement(ad, key ? Buffer.from(key, "hex") : undefined) ?? {};
  const found: ValuesByKind = battery === undefined ? {} : { battery: [battery] };
  for (const { kind, value } of values) {
    found[kind] = [...(found[kind] ?? []), Number.isNaN(value) ? null : value];
  }
  return { model, found };
}

/** Returns "equal" or the kind of difference for each kind of value, and prints unexplained ones. */
function compare(packet: Packet, { withoutOpenings, ...all }: ValuesByKind) {
  const { model, found } = decodeWithOurs(packet);
  return Object.keys({ ...found, ...all }).map((kind) => {
    const ours = found[kind] ?? [];
    const theirs = all[kind] ?? [];
    if (isClose(ours, theirs, 0)) return "equal";
    const difference = {
      format: packet.format,
      model,
      kind,
      ours,
      theirs,
      all,
      withoutOpenings,
      packet,
    };
    const known = Object.keys(EXPLANATIONS).find((name) => EXPLANATIONS[name]?.(difference));
    if (known === undefined) unexplained.push(difference);
    return known ?? "UNEXPLAINED";
  });
}

const parseLines = <T>(text: string): T[] =>
  text
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
const packets = file === undefined ? generated() : parseLines<Packet>(readFileSync(file, "utf8"));
const answers = execFileSync(installReferences(), [fileURLToPath(beside("reference.py"))], {
  input: packets.map((packet) => JSON.stringify(packet)).join("\n"),
  encoding: "utf8",
  maxBuffer: 2 ** 28,
});

const unexplained: Difference[] = [];
const counts = new Map<string, number>();
for (const [at, answer] of parseLines<ValuesByKind>(answers).entries()) {
  const packet = packets[at];
  if (packet === undefined) throw new Error("The reference gave more answers than packets.");

  for (const result of compare(packet, answer)) {
    const line = `${packet.format.padEnd(11)}${result}`;
    counts.set(line, (counts.get(line) ?? 0) + 1);
  }
}
console.log(`Compared the values of ${packets.length} packets:`);
for (const [line, count] of [...counts].sort())
  console.log(`${String(count).padStart(7)}  ${line}`);
for (const difference of unexplained.slice(0, 20)) console.error(JSON.stringify(difference));
if (unexplained.length > 0) process.exit(1);

if (file === undefined) {
  fuzzDecoders(BROKEN_PACKETS, SEED);
  console.log(`${BROKEN_PACKETS} random and changed packets broke no decoder.`);
}
