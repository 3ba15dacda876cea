// Builds advertisements from the specifications, for the tests and for scripts/decoders.
import { createCipheriv } from "node:crypto";
import { type Random, randomInt, SeededRandom } from "#base/random";
import { isName } from "#base/readings/reading";
import type { Advertisement } from "#firmware-bridge/bluetooth/advertisement";
import { decodeAdvertisement } from "#firmware-bridge/bluetooth/formats/all";
import { changeBytes } from "../../system/fuzz/mutate-bytes.ts";

const ADDRESS = "a4:c1:38:f0:0d:12";
export const KEY = Buffer.from("00112233445566778899aabbccddeeff", "hex");

/** Data in hexadecimal, by UUID or company. Spaces are ignored. */
type Fields = Readonly<Record<number, string>>;
interface Content {
  readonly name?: string | undefined;
  readonly service?: Fields;
  readonly company?: Fields;
}

const bytesOf = (hex: string) => Buffer.from(hex.replaceAll(" ", ""), "hex");

export function advertisement({ name, service = {}, company = {} }: Content): Advertisement {
  const toMap = (fields: Fields) =>
    new Map(Object.entries(fields).map(([id, hex]) => [Number(id), bytesOf(hex)]));
  return { address: ADDRESS, name, serviceData: toMap(service), manufacturerData: toMap(company) };
}

/** For senders that put values in the place of the company's id. */
export function withoutId(hex: string): Fields {
  const bytes = bytesOf(hex);
  return { [bytes.readUInt16LE()]: bytes.subarray(2).toString("hex") };
}

/** The service data of an encrypted BTHome packet. All arguments are hexadecimal. */
export function encryptBthome(header: string, objects: string, counter: string): string {
  const nonce = bytesOf(`${ADDRESS.replaceAll(":", "")} d2fc ${header} ${counter}`);
  const cipher = createCipheriv("aes-128-ccm", KEY, nonce, { authTagLength: 4 });
  const secret = Buffer.concat([cipher.update(bytesOf(objects)), cipher.final()]);
  return `${header}${secret.toString("hex")}${counter}${cipher.getAuthTag().toString("hex")}`;
}

/** The ids of BTHome's objects, by the length of their data. */
const BTHOME_IDS: Fields = {
  1: `00 01 09 0f 10 11 15 16 17 18 19 1a 1b 1c 1d 1e 1f 20 21 22 23 24 25 26 27 28 29 2a 2b 2c 2d
      2e 2f 3a 46 57 58 59 60 64 65`,
  2: "02 03 06 07 08 0c 0d 0e 12 13 14 3c 3d 3f 40 41 43 44 45 47 48 49 4a 51 52 56 5a 5d 5e 5f 61 f0",
  3: "04 05 0a 0b 42 4b f2",
  4: "3e 4c 4d 4e 4f 50 55 5b 5c 62 63 f1",
};
const BTHOME_OBJECTS = Object.entries(BTHOME_IDS)
  .flatMap(([length, ids]) => ids.split(/\s+/).map((id) => id + "..".repeat(Number(length))))
  .concat("3b00..", "3b01....", "5302 4869", "5403......");
const QINGPING_MODELS = "01 04 07 09 0c 0e 0f 10 12 15 16 18 1e 24 26 33 4f 52 5d 62".split(" ");
const QINGPING_OBJECTS = "01:4 02:1 04:1 07:2 08:4 09:4 0f:1 11:1 12:4 13:2 15:2 18:2 19:1"
  .split(" ")
  .map((object) => object.replace(/:(\d)/, (_, size) => `0${size}${"..".repeat(Number(size))}`));
const GOVEE_NAMES = ["00", "01", "02", "03", "04", "05", "10", "74", "77"]
  .map((number) => `GVH51${number}_0D12`)
  .concat("GV5179_0D12");
const BEACON = `4c000215${Buffer.from("INTELLI_ROCKS_HW").toString("hex")}5075f2ff0c`;

function oneOf<T>(random: Random, items: readonly T[]): T {
  return items[randomInt(random, items.length)] as T;
}

/** Replaces each ".." by a byte. Error codes and limits are more frequent than by chance. */
function fill(random: Random, template: string): string {
  const edgeShare = oneOf(random, [0, 0.3, 0.9]);
  return template.replaceAll("..", () =>
    random.next() < edgeShare
      ? oneOf(random, ["00", "00", "01", "02", "7f", "80", "ff", "ff"])
      : randomInt(random, 256).toString(16).padStart(2, "0"),
  );
}

function someOf(random: Random, objects: readonly string[]): string[] {
  return Array.from({ length: 1 + randomInt(random, 5) }, () => oneOf(random, objects));
}

function bthomeObjects(random: Random): string {
  return fill(random, someOf(random, BTHOME_OBJECTS).sort().join(""));
}

/** For each format, a function that makes a well-formed packet of a supported model. */
const GENERATORS: Readonly<Record<string, (random: Random) => Content>> = {
  bthome: (random) => ({
    service: { 64722: oneOf(random, ["40", "44"]) + bthomeObjects(random) },
  }),
  "bthome-encrypted": (random) => {
    const counter = fill(random, "........");
    const data = encryptBthome(oneOf(random, ["41", "45"]), bthomeObjects(random), counter);
    return { service: { 64722: data } };
  },
  aranet: (random) => {
    const withValues = `21 130401 000c0f01 .... .... .... .. .. 0${randomInt(random, 4)} 3c00 .... ..`;
    const template = random.next() < 0.9 ? withValues : "01 130401 000c0f";
    return {
      name: oneOf(random, ["Aranet4 0D12A", undefined]),
      company: { 1794: fill(random, template) },
    };
  },
  govee: (random) => {
    // Most random digits are beyond 100 °C.
    const digits = oneOf(random, ["03....", "0a....", "81....", "......"]);
    const beacon = oneOf(random, ["", BEACON]);
    const [name, id, template] = oneOf<[string | undefined, number, string]>(random, [
      [oneOf(random, ["GVH5072_0D12", "GVH5075_0D12", undefined]), 0xec88, `00 ${digits} .. 00`],
      [oneOf(random, ["Govee_H5074_0D12", undefined]), 0xec88, "00 .... .... .. 02"],
      [oneOf(random, GOVEE_NAMES), 1, `0101 ${digits} ..`],
      ["GV51400D12", 1, `0101 ${digits} .... ${oneOf(random, ["00", "00", ".."])}`],
    ]);
    return { name, company: { [id]: fill(random, template) + beacon } };
  },
  inkbird: (random) => {
    const humidity = oneOf(random, ["..11", "..26", "0000", "ffff", "...."]);
    const template = `.... ${humidity} 00 .... ${oneOf(random, ["5a", "07", ".."])} 08`;
    return { name: oneOf(random, ["sps", "tps"]), company: withoutId(fill(random, template)) };
  },
  pvvx: (random) => {
    const template = oneOf(random, [
      `120df038c1a4${"..".repeat(9)}`,
      `a4c138f00d12${"..".repeat(7)}`,
    ]);
    return { service: { 6170: fill(random, template) } };
  },
  qingping: (random) => {
    const header = oneOf(random, ["08", "0a", "48", "88", "8a", "c8"]);
    const objects = new Set(someOf(random, QINGPING_OBJECTS));
    // A motion sensor sends its light in one of two objects.
    if (objects.has("0804........")) objects.delete("0904........");
    const template = `${header} ${oneOf(random, QINGPING_MODELS)} 120df038c1a4 ${[...objects].join("")}`;
    return { service: { 64973: fill(random, template) } };
  },
  ruuvi: (random) => {
    const template = oneOf(random, [`05${"..".repeat(23)}`, `06${"..".repeat(19)}`]);
    return { company: { 1177: fill(random, template) } };
  },
  switchbot: (random) => {
    const climate = `0${randomInt(random, 10)} .. ..`;
    const [letters, service, company] = oneOf<[string[], string, string?]>(random, [
      [["54", "74", "69", "49"], `00 .. ${climate}`],
      [["54", "74", "69", "49"], `00 .. ${climate}`, climate],
      [["77", "57"], "00 ..", `${climate} 00`],
      [["34", "14"], "00 ..", `${climate} 0005`],
      [["35", "15"], "00 ..", `${climate} 0037 .... 00`],
    ]);
    const uuid = company === undefined ? oneOf(random, [0x0d00, 0xfd3d]) : 0xfd3d;
    return {
      service: { [uuid]: fill(random, oneOf(random, letters) + service) },
      company:
        company === undefined
          ? { 89: "a4c138f00d12" }
          : { 2409: fill(random, `a4c138f00d12 .... ${company}`) },
    };
  },
  thermopro: (random) => ({
    name: `${oneOf(random, ["TP357", "TP357S", "TP358", "TP359", "TP393"])} (0D12)`,
    company: withoutId(fill(random, `c2 .... .. .. ${oneOf(random, ["2c", "0b01"])}`)),
  }),
};

export interface Packet {
  readonly format: string;
  readonly ad: Advertisement;
  readonly key: Uint8Array | undefined;
}

/** Makes `count` packets of each format. The seed decides which. */
export function* generatePackets(count: number, seed: number): Generator<Packet> {
  const random = new SeededRandom(seed);
  for (let made = 0; made < count; made++) {
    for (const [generator, generate] of Object.entries(GENERATORS)) {
      const [format = "", encrypted] = generator.split("-");
      yield { format, ad: advertisement(generate(random)), key: encrypted ? KEY : undefined };
    }
  }
}

/** Decodes at least `count` changed and random packets. Throws if one breaks a decoder's promises. */
export function fuzzDecoders(count: number, seed: number): void {
  const random = new SeededRandom(seed);
  const noise = () => Uint8Array.from({ length: randomInt(random, 32) }, () => random.next() * 256);
  const change = (data: Uint8Array) =>
    random.next() < 0.2 ? noise() : changeBytes(Uint8Array.from(data), random, noise());
  const changeAll = (fields: ReadonlyMap<number, Uint8Array>) =>
    new Map([...fields].map(([id, data]) => [id, change(data).subarray(0, 255)]));

  for (const { ad, key } of generatePackets(count / Object.keys(GENERATORS).length, seed)) {
    const serviceData = changeAll(ad.serviceData);
    const changed = { ...ad, serviceData, manufacturerData: changeAll(ad.manufacturerData) };
    const { values = [], battery = 0 } = decodeAdvertisement(changed, key) ?? {};
    const isValid =
      values.every(({ value, part = "1" }) => Math.abs(value) !== Infinity && isName(part)) &&
      battery >= 0 &&
      battery <= 100;
    if (!isValid) throw new Error(`Bad result: ${JSON.stringify({ values, battery })}`);
  }
}
