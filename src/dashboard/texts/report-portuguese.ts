import type { reportEnglish } from "./report-english.ts";

export const reportPortuguese: typeof reportEnglish = {
  titles: { week: "Relatório semanal", month: "Relatório mensal" },
  lengths: { week: "Semana", month: "Mês" },
  csv: "Transferir CSV",
  print: "Imprimir",
  preparing: "A preparar o relatório …",
  soFar: "até agora",
  week: "Utilização por dia da semana e hora",
  busiest: (when) => `Maior utilização: ${when}`,
  legend: { empty: "vazia", full: "sempre ocupada", gap: "sem dados" },
  room: "Sala",
  when: "Quando",
  columns: {
    use: "Utilização",
    temperature_mean_degc: "Temperatura",
    bad_air_h: "Ar viciado",
    too_warm_h: "Calor",
    too_cold_h: "Frio",
    heating_h: "Aquecer",
    cooling_h: "Arrefecer",
    energy_kwh: "Energia",
    booked_h: "Reservas",
    data: "Dados",
  },
  empty: (hours) => `${hours} vazia`,
  method: (co2, warm, cold) =>
    "A utilização conta no horário de trabalho. " +
    `O ar viciado (CO₂ acima de ${co2}), o calor (acima de ${warm}) e o frio ` +
    `(abaixo de ${cold}) contam também com a sala ocupada. ` +
    "O objetivo ou os conselhos de uma sala mudam os seus limites. " +
    "“Temperatura” é a média de dia e noite, com a mínima e a máxima por baixo. " +
    "“Vazia” é a parte sem ninguém na " +
    "sala. Várias salas têm a soma das horas e a média da utilização. “Dados” é a parte do tempo " +
    "com medições: uma falha nunca conta como sala vazia ou em ordem. Um traço é falta de dados.",
};
