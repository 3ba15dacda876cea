import assert from "node:assert/strict";
import test from "node:test";
import type { Advertisement } from "#firmware-bridge/bluetooth/advertisement";
import { decodeAdvertisement } from "#firmware-bridge/bluetooth/formats/all";
import {
  advertisement,
  encryptBthome,
  fuzzDecoders,
  generatePackets,
  KEY,
  withoutId,
} from "./packets.ts";

const bthome = (hex: string) => advertisement({ service: { 64722: hex } });
const qingping = (hex: string) => advertisement({ service: { 64973: hex } });
const company = (id: number, hex: string, name?: string) =>
  advertisement({ name, company: { [id]: hex } });
const switchbot = (service: string, values: string) =>
  advertisement({ service: { 64829: service }, company: { 2409: `a4c138f00d12 0000 ${values}` } });

/** Decodes an advertisement into one line, such as "temperature 21.5, battery 90". */
function read(ad: Advertisement, key?: Uint8Array): string | undefined {
  const decoded = decodeAdvertisement(ad, key);
  if (decoded === undefined) return undefined;
  const { values, battery, problem } = decoded;
  const texts = values.map(({ kind, part, value }) => `${part ? `${part}.` : ""}${kind} ${value}`);
  return [...texts, battery !== undefined && `battery ${battery}`, problem]
    .filter(Boolean)
    .join(", ");
}

test("BTHome values are scaled, and unsupported objects are skipped", () => {
  assert.equal(
    read(bthome("40 0007 015a 02dafd 03d011 04cd8b01 0cb80b 122003 53024869 5c18fcffff")),
    "temperature -5.5, humidity 45.6, pressure 1013.25, co2 800, power -10, battery 90",
  );
});

test("several BTHome objects of one kind become separate parts", () => {
  assert.equal(read(bthome("40 026608 45c800")), "temperature 21.5, 2.temperature 20");
});

test("an open BTHome door or window is read as contact 0, and occupancy as motion", () => {
  for (const id of ["11", "1a", "2d"]) {
    assert.equal(read(bthome(`44 ${id}01`)), "contact 0");
    assert.equal(read(bthome(`44 ${id}00`)), "contact 1");
  }
  for (const id of ["21", "23", "25"]) assert.equal(read(bthome(`44 ${id}01`)), "motion 1");
  assert.equal(decodeAdvertisement(bthome("44 2d01"))?.sendsOnlyChanges, true);
  assert.equal(decodeAdvertisement(bthome("40 2d01"))?.sendsOnlyChanges, false);
});

test("the spare pin of a BTHome thermometer isn't mistaken for an open window", () => {
  assert.equal(read(bthome("40 0007 0cb80b 1001 1101")), "");
  assert.equal(read(bthome("40 0007 1101 3e00000000")), "");
});

test("BTHome decoding stops at an unknown or truncated object", () => {
  assert.equal(read(bthome("40 026608 30 2101")), "temperature 21.5");
  assert.equal(read(bthome("40 026608 03d0")), "temperature 21.5");
});

test("an encrypted BTHome packet needs the right key and sender address", () => {
  const ad = bthome(encryptBthome("41", "026608", "05010000"));
  assert.equal(read(ad, KEY), "temperature 21.5");
  assert.equal(decodeAdvertisement(ad, KEY)?.counter, 261);
  assert.equal(read(ad), "needs-key");
  assert.equal(read(ad, new Uint8Array(16)), "wrong-key");
  assert.equal(read(ad, new Uint8Array(3)), "wrong-key");
  assert.equal(read({ ...ad, address: "a4:c1:38:f0:0d:13" }, KEY), "wrong-key");
});

test("unencrypted packets of every format are refused if a key is set", () => {
  for (const { ad, key } of generatePackets(3, 1)) {
    if (key === undefined) assert.equal(read(ad, KEY), "plain-refused");
  }
});

test("an Aranet4's values are decoded, unless it is calibrating or its integrations are off", () => {
  const aranet = (values: string) =>
    company(0x0702, `21130401000c0f01 ${values} 2d 5a 013c00100007`);
  assert.equal(
    read(aranet("2003 ae01 9427")),
    "co2 800, temperature 21.5, pressure 1013.2, humidity 45, battery 90",
  );
  assert.equal(
    read(aranet("0180 0140 0180")),
    "co2 NaN, temperature NaN, pressure NaN, humidity 45, battery 90",
  );
  assert.equal(read(company(0x0702, "01130401000c0f")), "integrations-off");
});

test("SwitchBot values are decoded, and error codes become NaN", () => {
  assert.equal(
    read(switchbot("77 00 5a", "05 05 2d 00")),
    "temperature -5.5, humidity 45, battery 90",
  );
  assert.equal(read(switchbot("54 00 5a", "00 00 00")), "temperature NaN, humidity NaN");
  const climate = "temperature 21.5, humidity 45";
  assert.equal(
    read(switchbot("35 00 5a", "05 95 2d 0000 0320 00")),
    `${climate}, co2 800, battery 90`,
  );
  assert.equal(
    read(switchbot("35 00 5a", "05 95 2d 0000 9c40 00")),
    `${climate}, co2 NaN, battery 90`,
  );
});

test("Govee values are decoded, and error codes become NaN", () => {
  const climate = "temperature 21.5, humidity 45.6";
  const failed = "temperature NaN, humidity NaN";
  assert.equal(read(company(0xec88, "00 0349a0 5a 00")), `${climate}, battery 90`);
  assert.equal(
    read(company(0xec88, "00 80d8a0 5a 00")),
    "temperature -5.5, humidity 45.6, battery 90",
  );
  assert.equal(read(company(0xec88, "00 49dc68 5a 00")), `${failed}, battery 90`);
  assert.equal(read(company(0xec88, "00 6608 d011 5a 02")), `${climate}, battery 90`);
  assert.equal(read(company(1, "0101 0349a0 da", "GVH5104_0D12")), `${failed}, battery 90`);
  assert.equal(read(company(1, "0101 0349a0 0320 00", "GV51400D12")), `${climate}, co2 800`);
});

test("Ruuvi values are decoded, even if some sensors are missing or have failed", () => {
  const tag = (values: string) =>
    company(0x0499, `05 ${values} 000000000000 8980 000000 a4c138f00d12`);
  const climate = "temperature 21.5, humidity 45.6, pressure 1013.25";
  assert.equal(read(tag("10cc 4740 c87d")), `${climate}, battery 50`);
  assert.equal(read(tag("10cc ffff ffff")), "temperature 21.5, battery 50");
  assert.equal(read(tag("8000 ffff ffff")), "temperature NaN, battery 50");
  assert.equal(
    read(company(0x0499, "06 10cc 4740 c87d 0070 ffff 32 00 ff ff 00 40 f00d12")),
    `${climate}, pm25 11.2, co2 NaN, voc 101`,
  );
});

test("Qingping climate, door and motion sensors are decoded", () => {
  assert.equal(
    read(qingping("88 33 120df038c1a4 0104d700c801 02015a 13022003")),
    "temperature 21.5, humidity 45.6, co2 800, battery 90",
  );
  const door = (state: string) => read(qingping(`c8 04 120df038c1a4 0401${state}`));
  assert.deepEqual(["00", "01", "02"].map(door), ["contact 0", "contact 1", "contact 0"]);
  assert.equal(door("03"), "contact NaN");
  assert.equal(read(qingping("48 12 120df038c1a4 0804 01 330901")), "motion 1");
  assert.equal(read(qingping("08 12 120df038c1a4 0804 00 2c0100")), "motion 0, light 300");
});

test("plain pvvx and ATC packets are decoded, and encrypted ones ask for BTHome", () => {
  const pvvx = (hex: string) => read(advertisement({ service: { 6170: hex } }));
  assert.equal(
    pvvx("120df038c1a46608a811b80b5a0104"),
    "temperature 21.5, humidity 45.2, battery 90",
  );
  assert.equal(
    pvvx("a4c138f00d12 ffc9 2d 5a 0bb8 01"),
    "temperature -5.5, humidity 45, battery 90",
  );
  assert.equal(pvvx("01 0a0b0c0d0e0f 01020304"), "needs-bthome");
  assert.equal(pvvx("6608"), undefined);
});

const byName = (name: string, ...packets: string[]) =>
  read(advertisement({ name, company: Object.assign({}, ...packets.map(withoutId)) }));

test("a ThermoPro is recognised by name, as its company ID holds part of the temperature", () => {
  assert.equal(
    byName("TP357 (0D12)", "c2d7002d022c"),
    "temperature 21.5, humidity 45, battery 100",
  );
  assert.equal(
    byName("TP357S (0D12)", "c2ffffff000b01"),
    "temperature NaN, humidity NaN, battery 1",
  );
  assert.equal(byName("TP960 (0D12)", "c2d7002d022c"), undefined, "a meat probe");
});

test("an Inkbird is recognised by name, as its company ID holds the temperature", () => {
  assert.equal(byName("sps", "6608a8110000005a08"), "temperature 21.5, humidity 45.2, battery 90");
  assert.equal(byName("tps", "660800000000005a08"), "temperature 21.5, battery 90");
  assert.equal(byName("sps", "0000ffff0000005a08"), "", "a garbled packet");
  assert.match(byName("sps", "6608ba270000005a08") ?? "", /humidity 101.7/, "saturated air");
  // A temperature of 17.94 °C has the same bytes as Aranet's company ID.
  assert.match(byName("sps", "0207a8110000005a08") ?? "", /^temperature 17.94/);
});

test("no temperature is used if BlueZ has collected several of them as company IDs", () => {
  assert.equal(byName("sps", "6608a8110000005a08", "0807a8110000005a08"), "");
  assert.equal(byName("TP357 (0D12)", "c2d7002d022c", "c2b4002d022c"), "");
});

test("a Xiaomi thermometer with stock firmware is recognised, but a watch is not", () => {
  const stock = { 65173: "3058 5b05 01 120df038c1a4 08" };
  assert.equal(read(advertisement({ service: stock })), "needs-bthome");
  assert.equal(
    read(advertisement({ service: { 65173: "3058 5701 01 120df038c1a4 08" } })),
    undefined,
  );

  const flashed = { ...stock, 6170: "120df038c1a46608a811b80b5a0104" };
  assert.match(read(advertisement({ service: flashed })) ?? "", /^temperature 21.5/);
});

test("phones and other senders are unknown", () => {
  const others = [
    advertisement({}),
    company(0x004c, "1005 031c 0a0b0c", "iPhone"),
    advertisement({ service: { 65183: "40 026608" } }),
    company(1, "0101 0349a0 5a", "Nokia"),
    company(1, "0101 0349a0 5a"),
    company(0x0702, "01130401000c0f", "Aranet2 0D12A"),
    bthome("20 026608"),
    // A SwitchBot lock, and any SwitchBot without its scan response.
    switchbot("6f 00 5a", "05 95 2d"),
    company(0x0969, "a4c138f00d12 0000 05 95 2d"),
  ];
  for (const ad of others) assert.equal(read(ad), undefined);
});

test("random and mutated packets don't crash any decoder", () => fuzzDecoders(1_000, 1));
