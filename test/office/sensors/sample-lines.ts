// Lines as devices print them, each with the readings or the explanation that it must give.

import type { LineOptions } from "#base/readings/lines/read-line";

export type Readings = Readonly<Record<string, number>>;
type Sample = readonly [line: string, expected: Readings | RegExp, options?: LineOptions];

const WARM = { temperature: 21.5 };
const AIR = { ...WARM, humidity: 44 };
const PROBES = '{"DS18B20-1":{"Temperature":39.2},"DS18B20-2":{"Temperature":70.7},"TempUnit":"F"}';
/** The first of three probes has failed, so Tasmota has numbered the other two anew. */
const RENUMBERED = JSON.stringify({
  "DS18B20-1": { Id: "0000048EC42B", Temperature: 21.5 },
  "DS18B20-2": { Id: "0000048EC43C", Temperature: 12 },
  TempUnit: "C",
});

/** These are sent as "label: value", and as the heading and the cell of a CSV file. */
export const SPELLINGS: readonly (readonly [label: string, value: string, Readings])[] = [
  ["Temp", "21,5", WARM],
  ["Temperatura", "21.5 ºC", WARM],
  ["Temperature(°F)", "70.7", WARM],
  ["temperature", "70.7 *F", WARM],
  ["temp_K", "294.65", WARM],
  ["Relative humidity", "44 %", { humidity: 44 }],
  ["Humidity", "101.7 %", { humidity: 100 }],
  ["Light", "-0.3 lx", { light: 0 }],
  ["CO₂ [ppm]", "760", { co2: 760 }],
  ["Pressure", "100900 Pa", { pressure: 1009 }],
  ["PM2.5", "12 µg/m³", { pm25: 12 }],
  ["PM10", "20 ug/m3", { pm10: 20 }],
  ["Radon (Bq/m³)", "85", { radon: 85 }],
  ["PIR", "on", { motion: 1 }],
  ["Door", "open", { contact: 0 }],
  ["window_open", "true", { contact: 0 }],
];

export const SAMPLES: readonly Sample[] = [
  ...SPELLINGS.map(([label, value, expected]): Sample => [`${label}: ${value}`, expected]),
  ['{"kind":"temperature","value":21.5}', WARM],
  ['{"kind":"Temp","value":"70.7","unit":"F"}', WARM],
  ['{"co2":760,"temperature":"21.5","humidity":"44.0"}', { ...AIR, co2: 760 }],
  ['{"temperature":21.5,"humidity":nan,"voltage":3000,"count":7}', WARM],
  ['{"PM1.0":3,"pm1_0":3,"PM10":20}', { pm10: 20 }],
  ['{"id":0,"tC":21.5,"tF":70.7}', WARM],
  ['{"temperature":{"value":70.7,"unit":"F"}}', WARM],
  [
    '{"SHT3X":{"Temperature":32,"DewPoint":9},"ESP32":{"Temperature":99},"TempUnit":"F"}',
    { temperature: 0 },
  ],
  ["CO2(ppm):760\tTemperature(C):21.5\tHumidity(%RH):44.0", { ...AIR, co2: 760 }],
  ["Humidity: 44.00%  Temperature: 21.50°C 70.70°F  Heat index: 20.9°C 69.6°F", AIR],
  ["Temp = 70.7 deg F Hum = 44 % Dew point = 48 F", AIR],
  ["Temp: 70.7 F, Hum: nan %", WARM],
  ["temperature 21.5 humidity 44", AIR],
  ['{"temp":21.5,"light":512,"noise":-8.6}', WARM],
  ["light 300", { light: 300 }],
  ["Pressure: 1009 mb, 29.80 inHg", { pressure: 1009 }],
  ["T=21.5C H=44%", AIR],
  ["21.5", WARM, { kind: "temperature" }],
  ["Temp: 70.7, Pressure: 100900", { ...WARM, pressure: 1009 }, { unit: "F, Pa" }],
  ["Temp: 21.5 C", WARM, { unit: "F" }],
  [PROBES, WARM, { field: "DS18B20-2" }],
  [RENUMBERED, WARM, { field: "0000048EC42B.Temperature" }],
  [RENUMBERED, WARM, { field: "0000048ec42b" }],
  ['{"DS18B20":{"Id":"0000048EC42B","Temperature":21.5}}', WARM, { field: "0000048EC42B" }],
  ['{"probes":[{"id":"b","temp":12},{"id":"a","temp":21.5}]}', WARM, { field: "probes.a.temp" }],
  ["Probe: 21.5", WARM, { field: "probe", kind: "temperature" }],
  ['{"Time":"1970-01-01T00:07:10","temp":21.5,"TotalStartTime":"2025-03-01T10:00:00"}', WARM],
  ['{"temp":21.5,"ts":1200000000,"boot":{"time":"2025-03-01 10:00"}}', WARM],
  ['{"temp":21.5,"error":null,"err":0,"fault":false,"errors":"","wifi":{"error":3}}', WARM],
  ["Temp: 21,500 C, Pressure: 1,009 hPa", { ...WARM, pressure: 1009 }],
  ['[{"kind":"temperature","value":21.5},{"humidity":44}]', AIR],
  ['{"kind":"temperature","value":21.5,"rssi":-60,"battery":3,"up":45000,"fw":"1.2.3"}', WARM],
  ['{"kind":"leak","value":true,"rssi":-60}', { leak: 1 }],
  ['{"leak":true,"temperature":}', { leak: 1 }],
  ['{"leak1":false,"leak2":true}', { leak: 1 }],
  ['{"leak1":false,"leak2":false}', { leak: 0 }],
  ["Leak: WET!", { leak: 1 }],
  ["Failed to read from DHT sensor! Leak: 1", { leak: 1 }],

  ["Failed to read from DHT sensor! Temp: 0", /the error "Failed to read/],
  ['{"kind":"temperature","value":35,"unti":"F"}', /"unti" is invalid/],
  ['{"kind":"temperature","value":5,"att":"2025-12-01T09:00:00Z"}', /"att" is invalid/],
  ["Light: 1,200 lx", /thousands or decimals/],
  ['{"temperature":0,"error":"sensor timeout"}', /the error "sensor timeout"/],
  ['{"kind":"temperature","value":0,"errors":["crc"]}', /the error "crc"/],
  ...["time", "date", "datetime", "created_at", "last_seen"].map(
    (key): Sample => [`{"temperature":5,"${key}":"2025-12-01 09:00:00"}`, /the current time/],
  ),
  ["2025-12-01 09:00:00 Temp: 5 C", /the current time/],
  ["Temp: 5 C, Time: 1.12.2025 09:00", /the current time/],
  ["Temp: 68", /"68" has no unit/],
  ["Light = 53", /might not be in lx/],
  ["Temp: 68°", /has no unit/],
  ["68", /has no unit/, { kind: "temperature" }],
  ['{"pressure":100900}', /might not be in hPa/],
  ['{"t":12}', /has no unit/],
  ['{"kind":"co2","value":600,"unit":"furlong"}', /"furlong" isn't supported/],
  ["21.5", /doesn't say what was measured/],
  [PROBES, /None of the labels \(DS18B20-1.Temperature, DS18B20-2/],
  ['{"DS18B20":{"Temperature":4},"SHT3X":{"Temperature":null}}', /several temperature values/],
  [PROBES, /no field called "air"/, { field: "air" }],
  [RENUMBERED, /no probe with the Id "0000048EC41A"/, { field: "0000048EC41A.Temperature" }],
  [RENUMBERED, /None of the labels \(0000048EC42B.Temperature, 0000048EC43C/],
  ['{"tC":21.5,"tF":40}', /several temperature values/],
  ["Outside: temp=3 hum=80", /None of the labels/],
  ["Dew point (°C): 8.7", /None of the labels/],
  ["Temp,Hum: 21,44", /None of the labels/],
  ["Door: 1", /whether the door or window is open/],
  ['"temperature": 35,', /isn't valid JSON/],
  ["Failed to read from the sensor!", /No readings were found/],
];
