// BlueZ only reports the packets that match one of our patterns, so a model that has a decoder but
// no pattern is never heard. The two sets of rules below are those of BlueZ's src/shared/ad.c.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import test from "node:test";
import { decodeAdvertisement, PATTERNS } from "#firmware-bridge/bluetooth/formats/all";
import { advertisement, encryptBthome, KEY } from "./packets.ts";

const NAME = 0x09;
const SERVICE = 0x16;
const MANUFACTURER = 0xff;

/** One field of an advertisement. Its data begins with the UUID or company id, if it has one. */
interface Field {
  readonly type: number;
  readonly data: Buffer;
}
type Packet = readonly Field[];

const bytesOf = (hex: string) => Buffer.from(hex.replaceAll(" ", ""), "hex");
const name = (text: string) => ({ type: NAME, data: Buffer.from(text) });
const service = (hex: string) => ({ type: SERVICE, data: bytesOf(hex) });
const company = (hex: string) => ({ type: MANUFACTURER, data: bytesOf(hex) });

/** For each version of BlueZ, the data that it compares with a pattern of the given type. */
const COMPARED_DATA: Readonly<Record<string, (packet: Packet, type: number) => Buffer[]>> = {
  // Each field replaces an earlier one of its type.
  "5.66": (packet, type) => dataOfType(packet, type).slice(-1),
  // Names are kept apart and never compared, and service data has lost its UUID.
  "5.82": (packet, type) => {
    if (type === NAME) return [];
    return dataOfType(packet, type).map((data) => (type === SERVICE ? data.subarray(2) : data));
  },
};

function dataOfType(packet: Packet, type: number): Buffer[] {
  return packet.filter((field) => field.type === type).map(({ data }) => data);
}

function isReported(packet: Packet, version: string): boolean {
  const compared = COMPARED_DATA[version] ?? assert.fail(version);
  return PATTERNS.some(({ type, start, bytes }) =>
    compared(packet, type).some((data) => data.subarray(start, start + bytes.length).equals(bytes)),
  );
}

function decode(packet: Packet, key?: Uint8Array) {
  const byId = (type: number) =>
    Object.fromEntries(
      dataOfType(packet, type).map((data) => [data.readUInt16LE(), data.toString("hex", 2)]),
    );
  const name = dataOfType(packet, NAME)[0]?.toString();
  const content = { name, service: byId(SERVICE), company: byId(MANUFACTURER) };
  return decodeAdvertisement(advertisement(content), key);
}

const BEACON = company(`4c00 0215 ${Buffer.from("INTELLI_ROCKS_HW").toString("hex")} 5075f2ff0c`);
const CLIMATE = "0104 d700 c801";

const bthome = (header: string, objects: string) => [[service(`d2fc ${header} ${objects}`)]];
const switchbot = (letter: string, more = "") => [
  company(`6909 d2680000001f 0b03 05952d ${more}`),
  service(`3dfd ${letter} 005a`),
];
const govee = (text: string, data = "0100 0101 0349a0 5a") => [
  [name(text), company(data)],
  [name(text), company(data), BEACON],
];
/** Public captures have each of these first bytes. The rest names the model and its values. */
const qingping = (modelIds: readonly string[], objects = CLIMATE) =>
  ["08", "0a", "48", "88", "c8"].flatMap((header) =>
    modelIds.map((id) => [service(`cdfd ${header} ${id} 120df0342d58 ${objects}`)]),
  );
const thermopro = (model: string, ending = "022c") => [
  [name(`${model} (0D12)`), company(`c2 d700 2d ${ending}`)],
];
/** Public captures end with 0x06 or 0x08, whatever the model. */
const inkbird = (text: string, humidity: string) =>
  ["06", "08"].map((last) => [name(text), company(`6608 ${humidity} 00 1234 5a ${last}`)]);

/**
 * The packets of each model, by the manual's names for formats and models. They have the layouts of
 * public captures, with values of our own. Linux joins a scan response to its advertisement.
 */
const MODELS: Readonly<Record<string, Readonly<Record<string, readonly Packet[]>>>> = {
  "BTHome v2": {
    "Shelly BLU H&T": bthome("44", "0007 015a 2e2d 45d700"),
    "Shelly BLU Door/Window": bthome("44", "0007 015a 05102700 2d01 3f0000"),
    "Shelly BLU Motion": bthome("44", "0007 015a 05102700 2101"),
    "thermometers with the pvvx firmware": bthome("40", "0007 015a 026608 03d011"),
  },
  Aranet: { Aranet4: [[company("0207 21130401000c0f01 2003 ae01 9427 2d 5a 013c00100007")]] },
  SwitchBot: {
    Meter: [switchbot("54"), [company("5900 d2680000001f"), service("000d 54005a 05952d")]],
    "Meter Plus": [switchbot("69")],
    "Meter Pro": [switchbot("34", "0005")],
    "Meter Pro CO2": [switchbot("35", "0037 0320 00")],
    "Indoor/Outdoor Meter": [switchbot("77", "00")],
  },
  Govee: {
    H5072: govee("GVH5072_0D12", "88ec 00 0349a0 5a 00"),
    H5074: govee("Govee_H5074_0D12", "88ec 00 6608 d011 5a 02"),
    H5075: govee("GVH5075_0D12", "88ec 00 0349a0 5a 00"),
    ...Object.fromEntries(
      [5100, 5101, 5102, 5103, 5104, 5105, 5110, 5174, 5177].map((number) => [
        `H${number}`,
        govee(`GVH${number}_0D12`),
      ]),
    ),
    H5140: govee("GV51400D12", "0100 0101 0349a0 0320 00"),
    H5179: govee("GV5179_0D12"),
  },
  Ruuvi: {
    RuuviTag: [[company("9904 05 10cc 4740 c87d 000000000000 8980 000000 a4c138f00d12")]],
    "Ruuvi Air": [[company("9904 06 10cc 4740 c87d 0070 0320 32 00 ff ff 00 40 f00d12")]],
  },
  Qingping: {
    CGG1: qingping(["01", "07", "16"]),
    CGG3: qingping(["4f"]),
    CGDK2: qingping(["10"]),
    CGF1W: qingping(["15"]),
    CGM1: qingping(["0f"]),
    CGP1W: qingping(["09"]),
    CGP23W: qingping(["18", "26"]),
    CGC1: qingping(["1e"]),
    CGD1: qingping(["0c"]),
    CGDN1: qingping(["0e", "24"]),
    CGP22C: qingping(["33", "5d"]),
    CGR1PC: qingping(["3a", "52", "62"]),
    CGH1: qingping(["04"], "0401 01"),
    CGPR1: qingping(["12"], "0804 01 2c0100"),
  },
  "pvvx and ATC": {
    "thermometers with the pvvx firmware": ["38c1a4", "342d58"].map((maker) => [
      service(`1a18 120df0 ${maker} 6608 a811 b80b 5a 01 04`),
    ]),
    "thermometers with the ATC firmware": ["a4c138", "582d34"].map((maker) => [
      service(`1a18 ${maker} f00d12 00d7 2d 5a 0bb8 01`),
    ]),
  },
  ThermoPro: {
    TP357: thermopro("TP357"),
    TP357S: thermopro("TP357S", "220b01"),
    TP358: thermopro("TP358"),
    TP359: thermopro("TP359"),
    TP393: thermopro("TP393"),
  },
  Inkbird: {
    "IBS-TH1": inkbird("sps", "a811"),
    "IBS-TH2": [...inkbird("sps", "a811"), ...inkbird("tps", "0000")],
  },
};

test("this file has packets of exactly the models that the manual lists", () => {
  const page = new URL("../../../docs/internals/bluetooth-formats.md", import.meta.url);
  const table = /^\| Format \|.*\n.*\n((?:\|.*\n)+)/m.exec(readFileSync(page, "utf8"))?.[1] ?? "";
  const listed = table
    .trim()
    .split("\n")
    .flatMap((row) => {
      const [, format, models = ""] = row.split("|").map((cell) => cell.trim());
      return models === "None" ? [] : models.split(", ").map((model) => `${format}: ${model}`);
    });
  const tested = Object.entries(MODELS).flatMap(([format, models]) =>
    Object.keys(models).map((model) => `${format}: ${model}`),
  );

  const toSet = (models: readonly string[]) => new Set(models.map((model) => model.toLowerCase()));
  assert.deepEqual(toSet(tested), toSet(listed));
});

for (const version of Object.keys(COMPARED_DATA)) {
  test(`BlueZ ${version} reports the packets of every supported model`, () => {
    const isRead = (packet: Packet) =>
      isReported(packet, version) && (decode(packet)?.values.length ?? 0) > 0;
    const unread = Object.values(MODELS)
      .flatMap((models) => Object.entries(models))
      .filter(([, packets]) => !packets.every(isRead))
      .map(([model]) => model);
    assert.deepEqual(unread, []);
  });

  test(`BlueZ ${version} reports encrypted BTHome packets, and Xiaomi's stock firmware`, () => {
    for (const header of ["41", "45"]) {
      const packet = [service(`d2fc ${encryptBthome(header, "026608", "05010000")}`)];
      assert.ok(isReported(packet, version) && decode(packet, KEY)?.isEncrypted, header);
    }
    assert.ok(isReported([service("95fe 3058 5b05 01 120df038c1a4 08")], version));
  });

  test(`BlueZ ${version} doesn't report an ordinary phone`, () => {
    assert.ok(!isReported([name("iPhone"), company("4c00 1005 031c 0a0b0c")], version));
  });
}
