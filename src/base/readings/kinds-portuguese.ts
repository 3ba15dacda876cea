import type { Kind, KindWords, Unit, UnitWords } from "./kind.ts";

export const PORTUGUESE_KINDS: Readonly<Record<Kind, KindWords>> = {
  temperature: { title: "Temperatura", name: "temperatura" },
  humidity: { title: "Humidade", name: "humidade" },
  pressure: { title: "Pressão", name: "pressão do ar" },
  co2: { title: "CO₂", name: "CO2" },
  pm25: { title: "Partículas finas", name: "partículas finas" },
  voc: { title: "Índice de COV", name: "índice de COV" },
  sound: { title: "Som", name: "som" },
  light: { title: "Luz", name: "luz" },
  motion: { title: "Movimento", name: "movimento" },
  contact: { title: "Porta ou janela", name: "contacto" },
  voltage: { title: "Tensão", name: "tensão" },
  count: { title: "Pessoas contadas", name: "contagem" },
  power: { title: "Potência", name: "potência" },
  energy: { title: "Energia", name: "energia" },
  relay: { title: "Ligado", name: "relé" },
  booked: { title: "Reservada", name: "reserva" },
  heating: { title: "Aquecimento", name: "aquecimento" },
  cooling: { title: "Arrefecimento", name: "arrefecimento" },
  failure: { title: "Falha", name: "falha" },
};

export const PORTUGUESE_UNITS: Readonly<Record<Unit, UnitWords>> = {
  degC: ["grau", "graus"],
  percent: ["por cento", "por cento"],
  hPa: ["hectopascal", "hectopascais"],
  ppm: ["ppm", "ppm"],
  "ug/m3": ["micrograma por metro cúbico", "microgramas por metro cúbico"],
  dB: ["decibel", "decibéis"],
  lx: ["lux", "lux"],
  boolean: ["", ""],
  V: ["volt", "volts"],
  W: ["watt", "watts"],
  kWh: ["quilowatt-hora", "quilowatts-hora"],
  "1": ["", ""],
};
