import type { Kind, KindWords, Unit, UnitWords } from "./kind.ts";

export const ENGLISH_KINDS: Readonly<Record<Kind, KindWords>> = {
  temperature: { title: "Temperature", name: "temperature" },
  humidity: { title: "Humidity", name: "humidity" },
  pressure: { title: "Pressure", name: "air pressure" },
  co2: { title: "CO₂", name: "CO2" },
  pm25: { title: "Fine dust", name: "fine dust" },
  voc: { title: "VOC index", name: "VOC index" },
  sound: { title: "Sound", name: "sound" },
  light: { title: "Light", name: "light" },
  motion: { title: "Motion", name: "motion" },
  contact: { title: "Door or window", name: "contact" },
  voltage: { title: "Voltage", name: "voltage" },
  count: { title: "People counted", name: "count" },
  power: { title: "Power", name: "power" },
  energy: { title: "Energy", name: "energy" },
  relay: { title: "Switched on", name: "relay" },
  booked: { title: "Booked", name: "booking" },
  heating: { title: "Heating", name: "heating" },
  cooling: { title: "Cooling", name: "cooling" },
  failure: { title: "Failure", name: "failure" },
};

export const ENGLISH_UNITS: Readonly<Record<Unit, UnitWords>> = {
  degC: ["degree", "degrees"],
  percent: ["percent", "percent"],
  hPa: ["hectopascal", "hectopascals"],
  ppm: ["ppm", "ppm"],
  "ug/m3": ["microgram per cubic metre", "micrograms per cubic metre"],
  dB: ["decibel", "decibels"],
  lx: ["lux", "lux"],
  boolean: ["", ""],
  V: ["volt", "volts"],
  W: ["watt", "watts"],
  kWh: ["kilowatt hour", "kilowatt hours"],
  "1": ["", ""],
};
