// Qingping's own format. The layout is described in Bluetooth-Devices/qingping-ble.
import type { Measurement } from "../../sensors/polled-sensor.ts";
import { type BluetoothFormat, dataOf, servicePatterns } from "./format.ts";

const UUID = 0xfdcd;
/** The first byte has flags. These are the usual combinations. */
const HEADERS = [0x08, 0x0a, 0x48, 0x88, 0xc8];
const EVENT_FLAG = 0x40;
/** Flags, model and address come before the objects. */
const OBJECTS_AT = 8;
const BATTERY = 0x02;
const DOOR_MODEL = 0x04;
const MOTION_MODEL = 0x12;
const MODELS = new Map([
  [0x01, "CGG1"],
  [DOOR_MODEL, "Door/Window Sensor"],
  [0x07, "CGG1"],
  [0x09, "CGP1W"],
  [0x0c, "Alarm Clock"],
  [0x0e, "Air Monitor Lite"],
  [0x10, "Temp & RH Monitor Lite"],
  [MOTION_MODEL, "Motion & Light"],
  [0x15, "Temp & RH Pro E"],
  [0x16, "Temp & RH M"],
  [0x18, "Temp & RH Monitor Pro"],
  [0x1e, "Clock Lite"],
  [0x24, "Air Monitor Lite"],
  [0x26, "Temp & RH Barometer Pro S"],
  [0x33, "CO2 Monitor"],
  [0x4f, "Temp & RH M"],
  [0x52, "Indoor Environment Monitor"],
  [0x5d, "CO2 Monitor"],
  [0x62, "Indoor Environment Monitor"],
]);

export const qingping: BluetoothFormat = {
  name: "qingping",
  patterns: servicePatterns(UUID, HEADERS),
  decode({ serviceData }) {
    const data = dataOf(serviceData, UUID);
    const [header = 0, modelId = 0] = data;
    const model = MODELS.get(modelId);
    if (model === undefined || data.length < OBJECTS_AT) return undefined;

    const values: Measurement[] = [];
    let battery: number | undefined;
    // Each object is: id, length, data.
    for (let at = OBJECTS_AT; at + 2 < data.length; ) {
      const id = data.readUInt8(at);
      const end = at + 2 + data.readUInt8(at + 1);
      if (end > data.length) break;
      const object = data.subarray(at + 2, end);
      if (id === BATTERY && object.length === 1) battery = object[0];
      values.push(...readObject(header, id, object));
      at = end;
    }
    return {
      model: `Qingping ${model}`,
      values,
      battery,
      sendsOnlyChanges: modelId === DOOR_MODEL || modelId === MOTION_MODEL,
      // No pattern matches other flags, so only an active scan hears them.
      needsScanResponse: !HEADERS.includes(header),
    };
  },
};

function readObject(header: number, id: number, data: Buffer): Measurement[] {
  const is = (wantedId: number, length: number) => id === wantedId && data.length === length;
  const word = (at: number) => {
    const number = data.readUInt16LE(at);
    return number === 0xffff ? Number.NaN : number;
  };
  if (is(0x01, 4)) {
    return [
      { kind: "temperature", value: data.readInt16LE(0) / 10 },
      { kind: "humidity", value: word(2) / 10 },
    ];
  }
  // 0 is open, 1 is closed, and 2 is left open.
  if (is(0x04, 1)) return [{ kind: "contact", value: Number(data[0] !== 0 && data[0] !== 2) }];
  if (is(0x07, 2)) return [{ kind: "pressure", value: word(0) / 10 }];
  if (is(0x08, 4)) {
    const motion: Measurement = { kind: "motion", value: Number(data[0] !== 0) };
    // In an event, the other bytes are not the light (Bluetooth-Devices/qingping-ble#84).
    if (header & EVENT_FLAG) return [motion];
    return [motion, { kind: "light", value: data.readUIntLE(1, 3) }];
  }
  if (is(0x09, 4)) return [{ kind: "light", value: data.readUInt32LE(0) }];
  if (is(0x12, 4)) return [{ kind: "pm25", value: word(0) }];
  if (is(0x13, 2)) return [{ kind: "co2", value: word(0) }];
  if (is(0x15, 2)) return [{ kind: "voc", value: word(0) }];
  if (is(0x19, 1)) return [{ kind: "sound", value: data.readUInt8(0) }];
  return [];
}
