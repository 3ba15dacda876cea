// Decodes the packets of Qingping sensors, as described in Bluetooth-Devices/qingping-ble.

import type { Measurement } from "../../sensors/polled-sensor.ts";
import { climate, type Decoder, dataOf } from "./format.ts";

export const QINGPING_UUID = 0xfdcd;
/** The common combinations of the flags in the first byte. */
export const QINGPING_HEADERS = [0x08, 0x0a, 0x48, 0x4a, 0x88, 0x8a, 0xc8, 0xca];
/** The bit in the first byte that marks a packet about an event, such as motion. */
const EVENT_FLAG = 0x40;
/** The measurements, or "objects", start after the flags, the model id and the address. */
const OBJECTS_OFFSET = 8;
const BATTERY = 0x02;
/** The models that only send when something changes, by their ids. */
const EVENT_MODELS: Readonly<Record<number, string>> = { 4: "door sensor", 18: "motion sensor" };
/** The model ids of thermometers, clocks and air monitors. */
const CLIMATE_MODELS = [1, 7, 9, 12, 14, 15, 16, 21, 22, 24, 30, 36, 38, 51, 58, 79, 82, 93, 98];

export const decodeQingping: Decoder = ({ serviceData }) => {
  const data = dataOf(serviceData, QINGPING_UUID);
  const [header = 0, modelId = 0] = data;
  const model = CLIMATE_MODELS.includes(modelId) ? "monitor" : EVENT_MODELS[modelId];
  if (model === undefined || data.length < OBJECTS_OFFSET) return undefined;

  const values: Measurement[] = [];
  let battery: number | undefined;
  // Each object consists of an id byte, a length byte and the data.
  for (let offset = OBJECTS_OFFSET; offset + 2 < data.length;) {
    const id = data.readUInt8(offset);
    const end = offset + 2 + data.readUInt8(offset + 1);
    if (end > data.length) break;

    const object = data.subarray(offset + 2, end);
    if (id === BATTERY && object.length === 1) battery = object[0];
    values.push(...readObject(header, id, object));
    offset = end;
  }

  return { model: `Qingping ${model}`, values, battery, sendsOnlyChanges: modelId in EVENT_MODELS };
};

/** Decodes one measurement object. Returns nothing if its id or its length is unexpected. */
function readObject(header: number, id: number, data: Buffer): Measurement[] {
  const matches = (wantedId: number, length: number) => id === wantedId && data.length === length;
  /** Reads a 16-bit number, or NaN if all of its bits are set. */
  const word = (offset: number) => {
    const number = data.readUInt16LE(offset);
    return number === 0xffff ? Number.NaN : number;
  };

  if (matches(0x01, 4)) return climate(data.readInt16LE(0) / 10, word(2) / 10);

  // The sensor sends 0 for open, 1 for closed and 2 for left open. Our contact is 1 when closed.
  if (matches(0x04, 1))
    return [{ kind: "contact", value: [0, 1, 0][data.readUInt8()] ?? Number.NaN }];
  if (matches(0x07, 2)) return [{ kind: "pressure", value: word(0) / 10 }];
  if (matches(0x08, 4)) {
    const motion: Measurement = { kind: "motion", value: Number(data[0] !== 0) };
    // In an event packet, the remaining bytes aren't a light level
    // (Bluetooth-Devices/qingping-ble#84).
    if (header & EVENT_FLAG) return [motion];
    return [motion, { kind: "light", value: data.readUIntLE(1, 3) }];
  }
  if (matches(0x09, 4)) return [{ kind: "light", value: data.readUInt32LE(0) }];
  if (matches(0x12, 4)) return [{ kind: "pm25", value: word(0) }];
  if (matches(0x13, 2)) return [{ kind: "co2", value: word(0) }];
  if (matches(0x15, 2)) return [{ kind: "voc", value: word(0) }];
  if (matches(0x19, 1)) return [{ kind: "sound", value: data.readUInt8(0) }];
  return [];
}
